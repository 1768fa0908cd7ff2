package ledger

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"caucus/cluster/identity"
)

func keyOf(name string) *identity.Key {
	seed := sha256.Sum256([]byte(name))
	return identity.KeyFromSeed(seed[:])
}

// A branch is a chain with its token. All begin with the zero token.
type branch struct {
	chain Chain
	token identity.Token
}

func (b branch) rotate(author string, terms Terms) branch {
	next := identity.NewToken()
	return branch{append(slices.Clone(b.chain), Rotate(keyOf(author), b.token, next, terms)), next}
}

// remove takes one letter per member.
func (b branch) remove(author, removed, stays string) branch {
	terms := Terms{Number: b.chain.Head().Number + 1, Stays: map[identity.ID]string{}}
	terms.Removed = []identity.ID{keyOf(removed).ID()}
	for name := range strings.SplitSeq(stays, "") {
		terms.Stays[keyOf(name).ID()] = name
	}
	return b.rotate(author, terms)
}

func (b branch) merge(author string, other branch) branch {
	_, fork := Compare(b.chain, IDOf(b.token), other.chain)
	return b.rotate(author, fork.Merged())
}

func (b branch) judge(other branch) Verdict {
	verdict, _ := Compare(b.chain, IDOf(b.token), other.chain)
	return verdict
}

func TestCompare(t *testing.T) {
	var first branch
	withoutC := first.remove("a", "c", "abde")
	withoutD := first.remove("b", "d", "abce")
	byC := first.remove("c", "d", "abce")
	merged := withoutD.merge("b", withoutC)
	forged := Terms{Stays: byC.chain.Head().Stays, Covers: withoutC.chain.Tokens()}
	for name, c := range map[string]struct {
		ours, theirs branch
		want         Verdict
	}{
		"a sleeper follows several removals": {first, withoutC.remove("b", "d", "abe"), Follow},
		"an older chain changes nothing":     {withoutC.remove("b", "d", "abe"), withoutC, Keep},
		"equal chains agree":                 {withoutC, withoutC, Same},
		"another team is ignored":            {branch{token: identity.NewToken()}, withoutC, Unrelated},
		"a broken chain is ignored":          {first, branch{chain: slices.Concat(withoutC.chain, byC.chain)}, Unrelated},
		"concurrent removals merge":          {withoutC, withoutD, Merge},
		"the other branch follows a merge":   {withoutC, merged, Follow},
		"a removal that the merge lacks":     {withoutC.remove("a", "e", "abd"), merged, Merge},
		"a removed key is ignored":           {withoutC, byC, Keep},
		"a removed key's followers yield":    {byC, withoutC, Yield},
		"a removed key cannot merge":         {withoutC, byC.rotate("c", forged), Keep},
		"a new key with the old token":       {withoutC, first.remove("x", "d", "abex"), Keep},
		"a mutual removal splits":            {withoutC, first.remove("c", "a", "bcde"), Split},
	} {
		t.Run(name, func(t *testing.T) {
			if got := c.ours.judge(c.theirs); got != c.want {
				t.Errorf("got the verdict %d, want %d", got, c.want)
			}
		})
	}
	t.Run("no later removal ends a split, whatever a side sees of it", func(t *testing.T) {
		omitsA := first.remove("c", "d", "bce")
		for name, theirs := range map[string]branch{
			"of a third member":      omitsA.remove("b", "e", "bc"),
			"of the removed member":  omitsA.remove("b", "c", "be"),
			"of the remover":         omitsA.remove("b", "a", "bce"),
			"after a later lockout":  byC.remove("c", "a", "bce").remove("b", "e", "bc"),
			"after a new key's turn": first.remove("x", "d", "bex").remove("b", "e", "bx"),
		} {
			visible := branch{chain: theirs.chain.VisibleTo(keyOf("a").ID(), IDOf(first.token))}
			for _, ours := range []branch{withoutC, withoutC.remove("b", "d", "abe")} {
				got := []Verdict{ours.judge(theirs), theirs.judge(ours), ours.judge(visible)}
				if !slices.Equal(got, []Verdict{Split, Split, Split}) {
					t.Errorf("%s: got the verdicts %v", name, got)
				}
			}
		}
	})
	t.Run("one of two merges wins", func(t *testing.T) {
		other := withoutC.merge("e", withoutD)
		got := []Verdict{merged.judge(other), other.judge(merged)}
		if !slices.Contains(got, Keep) || !slices.Contains(got, Follow) {
			t.Error(got)
		}
	})
	t.Run("a merge keeps the keys on both lists, whatever a removed key adds", func(t *testing.T) {
		got := withoutC.merge("a", withoutD.remove("c", "e", "abc")).chain.Head().Stays
		if !reflect.DeepEqual(got, first.remove("a", "c", "abe").chain.Head().Stays) {
			t.Error(got)
		}
	})
}

func TestAFormerMemberSeesNothingAfterItsLockout(t *testing.T) {
	first := branch{}.remove("a", "c", "abde")
	third := first.remove("a", "d", "ab").remove("a", "f", "ab")
	all := third.rotate("a", Terms{
		Number:  4,
		Stays:   third.chain.Head().Stays,
		Removed: []identity.ID{keyOf("e").ID()},
		WasOut:  true,
	}).chain
	for name, c := range map[string]struct {
		chain  Chain
		key    string
		proved TokenID
		want   int
	}{
		"a listed member":                       {all, "b", "", 4},
		"removed by name":                       {all, "c", "", 1},
		"omitted, and later removed by name":    {all, "e", "", 2},
		"joined late, and removed by name":      {all, "f", "", 3},
		"joined late, and omitted":              {all, "g", IDOf(first.token), 2},
		"invited again, and then omitted":       {all, "c", IDOf(third.token), 4},
		"known only from a teammate":            {all, "g", "", 1},
		"locked out before the chain has begun": {all[1:], "g", IDOf(identity.Token{}), 0},
	} {
		t.Run(name, func(t *testing.T) {
			if got := c.chain.VisibleTo(keyOf(c.key).ID(), c.proved); len(got) != c.want {
				t.Errorf("it sees %d rotations, want %d", len(got), c.want)
			}
		})
	}
}

func TestARotationNeedsTheTokenThatItReplaces(t *testing.T) {
	terms := branch{}.remove("a", "c", "ab").chain.Head().Terms
	for token, isValid := range map[identity.Token]bool{{}: true, {1}: false} {
		text, _ := json.Marshal(token.Key().Sign(sign(keyOf("c"), rotationMagic, terms)))
		if err := json.Unmarshal(text, new(Rotation)); (err == nil) != isValid {
			t.Errorf("got %v, want valid: %t", err, isValid)
		}
	}
}

func TestAChainIsBounded(t *testing.T) {
	var b branch
	for range maxChainLength + 1 {
		b = b.remove("a", "c", "ab")
	}
	if trimmed := b.chain.Trimmed(); b.chain.IsValid() || !trimmed.IsValid() || trimmed.Head().Token != IDOf(b.token) {
		t.Errorf("%d rotations are left", len(trimmed))
	}
}

func TestDeparturesAreBoundedAndIndependentOfOrder(t *testing.T) {
	var records, forward, backward Departures
	for i := range 400 {
		key := keyOf(fmt.Sprint(i % 300))
		records = append(records, forward.Sign(key, Status{Member: key.ID(), IsBack: i >= 300}))
		forward, _ = forward.With(records[i])
	}
	for _, d := range slices.Backward(records) {
		backward, _ = backward.With(d)
	}
	if len(forward) != maxDepartures || !reflect.DeepEqual(forward, backward) {
		t.Errorf("%d and %d records differ", len(forward), len(backward))
	}
}

// FuzzRotation signs any terms, as a member could.
func FuzzRotation(f *testing.F) {
	ours := branch{}.remove("a", "c", "abd")
	seed, _ := json.Marshal(branch{}.remove("b", "d", "abc").chain.Head().Terms)
	f.Add(seed)
	f.Fuzz(func(_ *testing.T, terms []byte) {
		signed := identity.Token{}.Key().Sign(keyOf("b").Sign(append([]byte(rotationMagic), terms...)))
		text, _ := json.Marshal([][]byte{signed})
		var theirs branch
		if json.Unmarshal(text, &theirs.chain) == nil {
			ours.merge("a", theirs)
		}
	})
}
