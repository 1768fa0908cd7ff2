package team

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/vote"
)

type contentKindKey struct{}

// WithContentKind declares what kind of rows are sent with ctx, such as api.SentLabelled. The privacy check on outgoing
// messages (cluster.Gate) reads it.
func WithContentKind(ctx context.Context, what string) context.Context {
	return context.WithValue(ctx, contentKindKey{}, what)
}

// ContentKind returns the kind set by WithContentKind. The default is api.SentQuestions.
func ContentKind(ctx context.Context) string {
	what, _ := ctx.Value(contentKindKey{}).(string)
	return cmp.Or(what, api.SentQuestions)
}

// addPublicView sets v.Public, the view for clients without the password, which omits teammates with --members-only.
func (v *View) addPublicView(f Facts) {
	hidden := map[identity.ID]bool{}
	for id, p := range f.Cards {
		v.HasMembersOnly = v.HasMembersOnly || p.MembersOnly
		if p.MembersOnly && id != f.Self.ID {
			hidden[id] = true
		}
	}
	for _, m := range f.Away {
		if m.NeverMet && f.Cards[m.ID] == nil { // without its card, it may be for members only
			hidden[m.ID] = true
		}
	}
	if v.Public = v; len(hidden) == 0 {
		return
	}
	isHidden := func(m cluster.Member) bool { return hidden[m.ID] }
	f.Others = slices.DeleteFunc(slices.Clone(f.Others), isHidden)
	f.Away = slices.DeleteFunc(slices.Clone(f.Away), isHidden)
	f.Cards, f.LentModels = maps.Clone(f.Cards), maps.Clone(f.LentModels)
	maps.DeleteFunc(f.LentModels, func(id identity.ID, _ *LentModel) bool { return hidden[id] })
	maps.DeleteFunc(f.Cards, func(id identity.ID, _ *Profile) bool { return hidden[id] })
	f.isPublic = true
	f.MailedNotes = nil // they may name hidden members
	if hidden[f.Learned.Best] {
		f.Learned.Reason = "the weights were fitted on labelled rows"
	}
	v.Public = Build(f)
	v.Public.Measured = v.Measured
}

// LocalVoter returns a version of m that votes without rows leaving this machine, as --here demands: a teammate votes
// through the local copy of its model. If that is impossible, whyNot gives the reason.
func (v *View) LocalVoter(m *Member) (_ *Member, whyNot string) {
	switch {
	case m.Profile != nil && m.Asks != "" && m.Lent == nil:
		return m, "it sends the rows to " + m.Asks
	case m.hasUnfitLentModel:
		return m, "its node now has other features or classes than its lent model"
	case m.ID != v.Self.ID && m.Lent == nil:
		return m, "it has not lent its model"
	}
	return m.VotingWith(m.Lent), ""
}

// IsOnCard reports whether this node's model card has a column. Clients without the password are told of no other.
func (v *View) IsOnCard(column string) bool { return v.Schema.Names.Find(column) >= 0 }

// HasOtherTarget reports whether m predicts a column that this node does not, which Member.OtherTask then names.
func (v *View) HasOtherTarget(m *Member) bool {
	return m.Target != "" && v.Self.Target != "" && ml.ColumnKey(m.Target) != ml.ColumnKey(v.Self.Target)
}

// HideReasons replaces m's reasons for abstaining, for a client without the password, if they could be about a column that
// is not on this node's card. A reason is free text from another node, which cannot know what this node hides.
func (v *View) HideReasons(m *Member, ballots []vote.Ballot) {
	abstains := func(b vote.Ballot) bool { return b.Abstain != "" }
	isHidden := func(c ml.Column) bool { return !v.IsOnCard(c.Name) }
	if m.ID == v.Self.ID || !slices.ContainsFunc(ballots, abstains) {
		return
	}
	if m.IsImageModel() || !slices.ContainsFunc(m.Columns, isHidden) {
		return
	}
	for i := range ballots {
		if abstains(ballots[i]) {
			ballots[i].Abstain = "the reason is shown only with the password"
		}
	}
}
