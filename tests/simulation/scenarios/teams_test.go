//go:build full || simulate

package scenarios

import (
	"cmp"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"caucus/cluster/identity"
	"caucus/node/api"
)

// A keptLoan is what the owner of a lent model has signed last, as a node keeps it.
type keptLoan struct {
	Team  string // a tag
	Model []byte // nil if the loan has ended
	Card  struct {
		MembersOnly bool `json:"members_only"`
	}
}

func keptLoanOf(p *person, id string) (loan keptLoan) {
	var signed [][]byte
	text, _ := os.ReadFile(filepath.Join(p.Home, "nodes", p.Name, "manifests", id)) // a missing file means no loan
	if json.Unmarshal(text, &signed) == nil {
		_, text, _ = identity.Verify(signed[len(signed)-1])
		_ = json.Unmarshal(text, &loan)
	}
	return loan
}

func tagOf(token string) string {
	parsed, _ := identity.ParseToken(token) // before the first start there is none
	return parsed.Digest([]byte("team"))
}

// tokenOfNextStart is storedToken, unless a crash has left a removal for the next start to complete.
func (p *person) tokenOfNextStart() string {
	var saved struct{ Next []byte }
	text, _ := os.ReadFile(filepath.Join(p.Home, "nodes", p.Name, "membership.json")) // a missing file means no removal
	if json.Unmarshal(text, &saved) != nil || saved.Next == nil {
		return p.storedToken()
	}
	return identity.Token(saved.Next).String()
}

// teamOf names a team by the tag of its first token.
func (s *scenario) teamOf(tag string) string { return cmp.Or(s.firstTags[tag], tag) }

// isBehind reports whether p has an earlier token of the other's team, which she may not know yet.
func (s *scenario) isBehind(p, other *person) bool {
	isSameTeam := s.teamOf(tagOf(p.storedToken())) == s.teamOf(tagOf(other.storedToken()))
	return isSameTeam && p.storedNumber() < other.storedNumber()
}

// checkCopiesAreOfTeam checks that each model copy on a node was lent to its team, or that the owner has come along.
func (s *scenario) checkCopiesAreOfTeam(p *person, team api.Members) {
	for _, m := range team.Members[1:] {
		loan := keptLoanOf(p, m.ID)
		if loan.Model == nil || p.mayHaveLostWrites {
			continue
		}
		teams := []string{s.teamOf(loan.Team), s.teamOf(tagOf(s.person(m.Name).storedToken()))}
		if !slices.Contains(teams, s.teamOf(tagOf(p.token()))) {
			s.broken("a copy of another team votes", "%s has that of %s", p.Name, m.Name)
		}
	}
}

func TestSwitchingTeamsCarriesNoLentModelAlong(t *testing.T) {
	for _, inviter := range []string{"ana", "di"} {
		t.Run(inviter, func(t *testing.T) {
			play(t, cyHasLent+`
				ana types data=shared model=tree
				di types join=ana
				bo clicks yes join=`+inviter)
		})
	}
}

func TestLentModelLeftInOldTeamIsDeletedOnRemoval(t *testing.T) {
	play(t, cyHasLent+`
		ana types data=shared model=tree
		cy types join=ana lend=false
		all calm
		bo has cy
		bo removes cy
		bo has`)
}

func TestExportDoesNotExposeMembersOnlyLentModel(t *testing.T) {
	play(t, `
		bo types data=shared model=tree
		cy types data=shared model=tree lend=true members-only=true join=bo
		all calm
		cy exports table
		cy stops
		ana types data=shared model=tree join=bo with=cy`)
}
