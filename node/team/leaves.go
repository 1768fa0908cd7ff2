package team

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"caucus"
	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/node/api"
)

type aboutKey struct{}

// WithAbout says what the rows are that members are asked about: api.SentLabelled or api.SentMadeUp.
func WithAbout(ctx context.Context, what string) context.Context {
	return context.WithValue(ctx, aboutKey{}, what)
}

// About returns what WithAbout has said. Else the rows are those of a question.
func About(ctx context.Context) string {
	what, _ := ctx.Value(aboutKey{}).(string)
	return cmp.Or(what, api.SentQuestions)
}

// Honours reports whether a program with this version knows --members-only.
func Honours(program string) bool { return caucus.CompareVersions(program, "0.4.0") >= 0 }

// addOutside builds the view for strangers from the same facts.
func (v *View) addOutside(f Facts) {
	hidden := map[identity.ID]bool{}
	for id, p := range f.Cards {
		v.Guarded = v.Guarded || p.MembersOnly
		if p.MembersOnly && id != f.Self.ID {
			hidden[id] = true
		}
	}
	if v.Outside = v; len(hidden) == 0 {
		return
	}
	isHidden := func(m cluster.Member) bool { return hidden[m.ID] }
	f.Others = slices.DeleteFunc(slices.Clone(f.Others), isHidden)
	f.Away = slices.DeleteFunc(slices.Clone(f.Away), isHidden)
	f.Cards = maps.Clone(f.Cards) // without its card, a copy does not vote
	maps.DeleteFunc(f.Cards, func(id identity.ID, _ *Profile) bool { return hidden[id] })
	if hidden[f.Trust.Best] {
		f.Trust.Reason = "each vote counts as was learnt from labelled rows"
	}
	v.Outside = Build(f)
	v.Outside.Measured = v.Measured
}

// IsShutOut reports whether a member must get nothing that may come from one with --members-only.
func (v *View) IsShutOut(m *Member) bool {
	return v.Guarded && m.ID != v.Self.ID && !Honours(m.Program)
}

// AtHome returns m with what answers for it if rows must stay on this machine. If nothing can, it says why.
// All that asks with "here" asks here.
func (v *View) AtHome(m *Member) (_ *Member, whyNot string) {
	switch {
	case m.Profile != nil && m.Asks != "":
		return m, "it sends the rows to " + m.Asks
	case m.ID != v.Self.ID && m.Lent == nil:
		return m, "it has lent no copy"
	}
	return m.By(m.Lent), ""
}
