//go:build full || simulate

package scenarios

import (
	"bytes"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"caucus/cluster/state"
	stored "caucus/cmd/caucus/settings"
	"caucus/internal/must"
	"caucus/node/api"
	"caucus/node/vote"
	"caucus/tests/simulation/laptop"
)

// export saves what a node lends, so that others can start with=PERSON.
// With the word "table", it runs "caucus export" on the person's table.
func (s *scenario) export(p *person, words []string) {
	exported, err := laptop.Call[api.Export](p.Laptop, "GET /export", nil)
	if len(words) > 0 {
		exported.File, err = s.exportTable(p)
	} else if p.Runs() && (err == nil) != p.lends() {
		s.broken("a copy is saved or refused against the settings", "%s: %v", p.Name, err)
	}
	if err == nil && p.hasTable() {
		must.WriteFile(s.t, p.mailPath(), exported.File)
		for _, other := range s.running() {
			if other.settings["with"] == p.Name {
				other.hasNewMail = true
			}
		}
	}
}

// exportTable runs "caucus export", which must keep back what the person's node with that table does.
func (s *scenario) exportTable(p *person) ([]byte, error) {
	s.file(p, "own")
	last := stored.ReadLast(state.Dir(filepath.Join(p.Home, "nodes", p.Name))).Effective
	isServed := last.Data == p.path("own")
	args := []string{p.path("own"), "--label=result", "--model=tree"}
	if !isServed || len(last.Drop) == 0 {
		args = append(args, "--drop="+secretColumns)
	}
	file, err := p.Export(p.Name, args...)
	switch hidesRows := fileName(filepath.Base(last.Data)) == "own" && last.HandOut && last.Test == ""; {
	case err == nil && hidesRows && p.unsure == nil:
		s.broken("an exported model has learnt hidden rows", "%s", p.Name)
	case err != nil && !p.contest.hasKeptATest && !p.isEdited:
		s.broken("a table is not exported", "%s: %v", p.Name, err)
	case bytes.Contains(append(unpack(file), file...), []byte(secretOf(p))):
		s.broken("a dropped column was exported", "%s", p.Name)
	}
	return file, err
}

func (p *person) mailPath() string { return filepath.Join(p.folder, p.Name+".caucus") }

// isTeammate reports whether a listed member is more than the person's mailed file.
func (p *person) isTeammate(m api.Member) bool {
	return m.Name != p.settings["with"] || m.State != api.Offline
}

// askedPath returns a file with the row that a calm asks about.
func (s *scenario) askedPath(p *person) string {
	must.WriteFile(s.t, p.path("asked"), "size,age,colour,ward\n48,44,red,\n50,30,blue,\n")
	return p.path("asked")
}

// fileSettings are typed only with a working disk, since the scenario reads them back from the state directory.
var fileSettings = []string{"answers", "id", "allow-guessing", "with"}

// addFileSettings adds the settings that a node has saved, and that the web UI does not show.
func (p *person) addFileSettings(now settings) settings {
	saved := stored.ReadLast(state.Dir(filepath.Join(p.Home, "nodes", p.Name))).Effective
	for _, name := range fileSettings {
		now[name], _, _ = strings.Cut(filepath.Base(saved.Text(stored.Key(name))), ".")
		now[name], _, _ = strings.Cut(now[name], "-") // an upload has a number, as in cy-2.caucus
	}
	return now
}

// lends reports whether teammates get a copy of the person's model or predictions.
func (p *person) lends() bool { return p.wantsToLend() && !p.isKeptByPolicy }

// wantsToLend reports whether the person's settings ask for a copy that can be made.
func (p *person) wantsToLend() bool {
	if p.settings["answers"] == "" {
		return p.settings.isOn("lend") && p.settings["model"] != "knn"
	}
	isClosed := p.settings.isOn("here") || p.settings.isOn("members-only")
	return p.settings.isOn("lend") && (!isClosed || p.settings.isOn("allow-guessing"))
}

// checkExportPolicy checks after a start that a model which is trained on rows of a hidden test leaves only after a yes, and
// that any other model leaves. After a yes, an edit or an earlier hand-out, either is right: then teammates must see
// what the node has decided.
func (s *scenario) checkExportPolicy(p *person) {
	if p.isKeptByPolicy = false; !p.wantsToLend() {
		return
	}
	_, err := laptop.Call[api.Export](p.Laptop, "GET /export", nil)
	if !p.Runs() {
		return
	}
	c, data, test := p.contest, fileName(p.settings["data"]), fileName(p.settings["test"])
	hasTestRows := data == "own" && (test == "a" || test == "b") && !p.settings.isOn("here")
	mayKeep := !p.settings.isOn("hand-out") && (hasTestRows || c.hasHandedOut[data] || c.isUnwatched && data != "")
	mustKeep := mayKeep && hasTestRows && !c.hasAgreed && s.file(p, "own").earlier == nil
	switch p.isKeptByPolicy = err != nil; {
	case p.isKeptByPolicy && !mayKeep:
		s.broken("a copy is saved or refused against the settings", "%s: %v", p.Name, err)
	case !p.isKeptByPolicy && mustKeep:
		s.broken("a lent model is trained on hidden rows", "%s has %v", p.Name, p.settings)
	}
}

// hearEnd notes that a node has heard that the lent models which an owner signed before a time are void.
func (p *person) hearEnd(owner *person, until time.Time) {
	if p.deadUntil == nil {
		p.deadUntil = map[*person]time.Time{}
	}
	if until = until.Truncate(time.Second); until.After(p.deadUntil[owner]) && !p.isFull && !p.mayCrash {
		p.deadUntil[owner] = until
	}
}

// checkNoCopyIsBack checks, after each step, that a node has no lent model that it knows to be taken back or replaced.
func (s *scenario) checkNoCopyIsBack(p *person) {
	if !p.Runs() || len(p.deadUntil) == 0 {
		return
	}
	team, _ := get[api.Members](s, p, "/members")
	for owner, until := range p.deadUntil {
		if lent := copyOf(team, owner); !lent.IsZero() && lent.Before(until) && p.settings["with"] != owner.Name {
			s.broken("a copy has come back", "%s has that of %s from %v, and knows of %v", p.Name, owner.Name, lent, until)
		}
	}
}

// copyOf returns when an owner signed the lent model that votes in a team, or the zero time.
func copyOf(team api.Members, owner *person) time.Time {
	if i := slices.IndexFunc(team.Members, func(m api.Member) bool { return m.Name == owner.Name }); i >= 0 {
		return team.Members[i].Copy
	}
	return time.Time{}
}

// checkPassedOn checks, after a calm minute, that a node has the lent models of absent owners that its teammates have, or names
// these owners as missing. It also notes what the node has heard by now.
func (s *scenario) checkPassedOn(p *person, teams map[*person]api.Members) {
	together := online(teams[p])
	for _, owner := range s.people {
		own := copyOf(teams[p], owner)
		switch {
		case owner == p || p.settings["with"] == owner.Name:
			continue
		case slices.Contains(together, owner.Name) && !owner.lends():
			p.hearEnd(owner, time.Now())
		default:
			p.hearEnd(owner, own)
		}
		for _, name := range together {
			mate := s.person(name)
			theirs := copyOf(teams[mate], owner)
			if slices.Contains(together, owner.Name) || mate.settings["with"] == owner.Name || s.hasMoved || !theirs.After(own) {
				continue
			}
			if answer, ok := s.consensus(p, "red", false); ok && own.IsZero() && !p.settings.isOn("here") && !slices.Contains(answer.Missing, owner.Name) {
				s.broken("a copy is not passed on, and nobody says so", "%s has that of %s, and %s answers %+v", name, owner.Name, p.Name, answer)
			}
		}
	}
}

// expectCopies is the step "ana has bo cy": exactly these absent members vote on her node.
func (s *scenario) expectCopies(p *person, names []string) {
	answer, _ := s.consensus(p, "red", false)
	team, _ := s.members(p)
	var got []string
	for _, vote := range answer.Votes {
		if vote.Outcome == api.OK && !slices.Contains(online(team), vote.Name) {
			got = append(got, vote.Name)
		}
	}
	if !slices.Equal(got, names) {
		s.broken("other copies vote than the scenario says", "%s has %v, and not %v: %+v", p.Name, got, names, answer)
	}
}

// expectRanked is the step "ana ranks bo cy": exactly these teammates are ranked by their out-of-fold predictions.
func (s *scenario) expectRanked(p *person, names []string) {
	scoreboard, _ := get[api.Evaluation](s, p, "/evaluate")
	var got []string
	for _, m := range scoreboard.Members {
		if m.Name != p.Name && m.Rank > 0 && m.Origin == vote.HeldOut.String() {
			got = append(got, m.Name)
		}
	}
	if slices.Sort(got); !slices.Equal(got, names) {
		s.broken("other members are ranked than the scenario says", "%s ranks %v, and not %v", p.Name, got, names)
	}
}

func TestRowsAreMatchedByIDOnlyAmongConsentingMembers(t *testing.T) {
	play(t, `
		all have numbers ids
		ana types data=shared model=tree id=id
		bo types data=shared model=linear id=id lend=true join=ana
		cy types data=own model=linear id=id join=ana
		bo edits delete
		bo types
		all calm
		ana ranks bo
		bo stops
		ana types
		all calm
		ana ranks bo
		bo types here=true
		all calm
		ana ranks
		bo types allow-guessing=true
		all calm
		ana ranks bo`)
}

// Cy lends to Bo and Di, and Di stops while she holds the lent model. Each of the other scenarios goes on from here.
const cyHasLent = `
	bo types data=shared model=tree
	cy types data=shared model=linear lend=true join=bo
	di types data=shared model=tree join=bo
	all calm
	di stops
`

func TestLatestLendingStateWinsInAnyOrder(t *testing.T) {
	for name, c := range map[string]struct{ change, votes string }{
		"nothing new":      {"", "cy"},
		"a newer copy":     {"cy types model=tree", "cy"},
		"answers":          {"cy types model=knn answers=asked", "cy"},
		"no consent":       {"cy types answers=asked here=true", ""},
		"consent":          {"cy types answers=asked here=true allow-guessing=true", "cy"},
		"an end":           {"cy types lend=false", ""},
		"an end, and anew": {"cy types lend=false\nall calm\ncy types lend=true", "cy"},
		"leaving":          {"cy leaves", ""},
		"a removal":        {"bo removes cy", ""},
	} {
		start := cyHasLent + c.change + "\nall calm\ncy stops\n"
		fill := strings.NewReplacer("VOTES", c.votes).Replace
		t.Run(name+" comes first", func(t *testing.T) {
			play(t, start+fill(`
				ana types data=shared model=tree join=bo
				all calm
				bo stops
				ana types
				di types join=ana
				all calm
				ana has VOTES
				di has VOTES`))
		})
		t.Run(name+" comes last", func(t *testing.T) {
			play(t, start+fill(`
				bo stops
				di types
				ana types data=shared model=tree join=di
				all calm
				ana has cy
				di stops
				bo types
				ana types join=bo
				all calm
				ana has VOTES`))
		})
	}
}

func TestLentModelSurvivesRemovalOfAnotherMember(t *testing.T) {
	play(t, cyHasLent+`
		cy stops
		bo removes di
		bo types
		ana types data=shared model=tree join=bo
		all calm
		ana has cy
		ana removes cy
		all calm
		bo has`)
}

func TestLentModelStaysInItsTeam(t *testing.T) {
	play(t, cyHasLent+`
		cy stops
		ana types data=shared model=tree
		di types join=ana
		bo types join=ana
		all calm
		ana has`)
}

func TestExportedModelVotesOnceAndIsNotPassedOn(t *testing.T) {
	t.Run("from a node", func(t *testing.T) { playMail(t, "cy exports") })
	t.Run("from a table", func(t *testing.T) { playMail(t, "cy exports table") })
}

func playMail(t *testing.T, export string) {
	play(t, `
		cy types data=own model=tree lend=true
		`+export+`
		cy stops
		ana types data=own model=tree with=cy lend=true
		bo types data=own model=tree join=ana
		all calm
		ana has cy
		bo has
		cy types join=ana lend=false
		all calm
		ana has
		cy stops
		ana types
		ana has cy
		ana types with=none
		ana has
		ana clicks with=cy
		ana has cy
		ana clicks with=none
		ana has`)
}

func TestLentModelOfOnlineMemberOverridesItsExport(t *testing.T) {
	play(t, `
		bo types data=shared lend=true
		ed types data=shared join=bo
		bo exports table
		ed types with=bo`)
}

func TestLentModelTrainedOnTestRowsIsWithdrawn(t *testing.T) {
	play(t, `
		ana types data=own lend=true
		bo types data=own join=ana
		all calm
		ana types test=a
		all calm
		ana stops
		bo has
		ana types test=none
		all calm
		ana stops
		bo has ana`)
}

func TestLentPredictionsKeepWeightFromHiddenTest(t *testing.T) {
	play(t, `
		ana types data=own hand-out=true
		bo types data=own join=ana lend=true answers=asked
		all wait 3s
		bo stops
		all calm
		ana types`)
}

func TestTeacherPassesOnNoLentModelWithDroppedColumn(t *testing.T) {
	play(t, `
		ana types data=shared hand-out=true
		bo types join=ana lend=true
		all calm
		bo stops
		ana clicks drop=true
		cy types join=ana`)
}

func TestARestartReadsAnOverwrittenExport(t *testing.T) {
	play(t, `
		ana types data=own hand-out=true
		cy types join=ana lend=true
		all wait 2s
		cy exports table
		ana types with=cy
		cy exports
		cy is-killed
		all calm
		ana types
	`)
}

// di's tree fails on bo's centroids, which ana needs, but not on his rows. Muting it would last only until she restarts.
func TestFailureOnCentroidsDoesNotDisableLentModel(t *testing.T) {
	play(t, `
		ana types data=own
		bo types data=own join=ana
		cy types data=own drop=true join=ana model=linear
		di types data=own drop=true join=bo model=tree lend=true
		cy is-killed
		all calm
		ana types
		bo types
	`)
}
