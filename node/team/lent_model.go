package team

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/ml/centroids"
	"caucus/ml/rowmatch"
)

// A LentModel is a snapshot of a teammate's model, or of its predictions for some rows (LentPredictions), which the
// teammate has lent to this node. It votes on this node in the teammate's place.
type LentModel struct {
	Name    string    // the lender's name
	Version uint32    // version of the lender's card and model
	Time    time.Time // when the copy was last known to equal the lender's model
	File    []byte
	Model   ml.Model `json:"-"`

	// These fields let a copy vote on a node that has never met its owner. A copy stored without a manifest lacks them.
	Profile *Profile  `json:"-"` // the card that came with the copy
	Table   LentTable `json:"-"`
	Mailed  bool      `json:"-"` // the user gave this node the copy as a file (--with)
}

// A LentTable says whether a copy was trained on the same table as this node. Comparing the hashes on the two cards
// would not work: they are keyed with the team's token, and the copy may have been made under another token.
type LentTable struct {
	SameCells, SameOrder bool
	HeldOut              func(row int) ml.Prediction // the out-of-fold vote for a row of this node's table; nil if the copy has none
}

// LentPredictions is a model that has stored predictions for some rows, and abstains on all others.
type LentPredictions interface {
	ml.Model
	CountUnknown(rows []ml.Row) int
	DifferingColumn(rows []ml.Row) string // names the column that keeps rows from being found, if that is known
	// WithIDs returns LentPredictions for exactly these rows, which also match by id. ok is false if the ids mean other
	// rows.
	WithIDs(rows []ml.Row, ids []string, lent rowmatch.Association) (_ ml.Model, ok bool)
	Needs(column int) bool                     // reports whether this column is part of the key for looking up a row
	ByNearestCentroid(*centroids.Set) ml.Model // gives the prediction for the nearest cluster mean, for evaluation; may be nil
}

// IsPredictions reports whether c holds LentPredictions instead of a model. c may be nil.
func (c *LentModel) IsPredictions() bool {
	if c == nil {
		return false
	}
	_, ok := c.Model.(LentPredictions)
	return ok
}

// HasLentModel reports whether this node has a copy of the member that can predict any row.
func (m *Member) HasLentModel() bool { return m.Lent != nil && !m.Lent.IsPredictions() }

// IsMailed reports whether the member is not online, and this node has its copy from a file (--with).
func (m *Member) IsMailed() bool { return !m.Online && m.Lent != nil && m.Lent.Mailed }

// ByNearestCentroid returns m with an approximate model, for a member that has lent only stored predictions: each row
// gets the member's prediction for the nearest cluster mean of its training rows. It returns nil if the copy has no
// such predictions.
func (m *Member) ByNearestCentroid() *Member {
	if !m.Lent.IsPredictions() || m.Lent.Profile == nil {
		return nil
	}
	rough := m.VotingWith(m.Lent)
	if rough.Model = m.Lent.Model.(LentPredictions).ByNearestCentroid(m.Lent.Profile.Groups); rough.Model == nil {
		return nil
	}
	return rough
}

// IsLender reports whether teammates may fetch a copy of the member's model, or of its predictions.
func (c *Card) IsLender() bool { return c.Lends || c.LentAnswers > 0 }

// An Edition is a version number that tells which of a node's cards is newer, even across restarts. It is zero for a node
// that has never lent anything, and for a copy without a manifest.
type Edition struct {
	Run    int64 `json:"run"`    // grows with each start; a node lends the same copy during a whole run
	Change int   `json:"change"` // grows with each change of the card
}

// After reports whether e is newer than other.
func (e Edition) After(other Edition) bool {
	return e.Run > other.Run || e.Run == other.Run && e.Change > other.Change
}

// NewEdition publishes this node's card anew, with the given Edition.Run.
func (t *Team) NewEdition(run int64) { t.changeCard(func(p *Profile) { p.Edition.Run = run }) }

// CardOf returns the last card that a member itself has sent, or nil. A View may show the card of its copy instead.
func (t *Team) CardOf(id identity.ID) *Card {
	t.mu.Lock()
	defer t.mu.Unlock()
	if p := t.facts.Cards[id]; p != nil && p.model != nil {
		return &p.Card
	}
	return nil
}

// IsKnownMember reports whether an id belongs to this node, to a teammate that is online or away, or to a mailed copy.
func (t *Team) IsKnownMember(id identity.ID) bool {
	v := t.CurrentView()
	m := v.Member(id)
	return m == v.Self || t.Cluster.IsKnownMember(id) || m != nil && m.Lent != nil && m.Lent.Mailed
}

// cardsWithLentModels returns the members' cards. An absent member gets the card of its copy, unless it has sent a
// newer one.
func (f Facts) cardsWithLentModels() map[identity.ID]*Profile {
	cards, self := maps.Clone(f.Cards), f.Cards[f.Self.ID]
	for id, c := range f.LentModels {
		sent := f.Cards[id]
		isOnline := slices.ContainsFunc(f.Others, func(m cluster.Member) bool { return m.ID == id && m.Online })
		if c.Profile == nil || sent != nil && (isOnline || !c.Mailed && sent.Edition.After(c.Profile.Edition)) {
			continue
		}
		p := *c.Profile
		if c.Table.SameCells {
			p.Digest = self.Digest
		}
		if c.Table.SameOrder {
			p.Order = self.Order
		}
		if sent == nil && (c.Table.SameOrder || p.RowIDs.Matches(self.RowIDs)) && c.Table.HeldOut == nil { // no out-of-fold votes from the copy or its owner
			p.Folds = ""
		}
		p.MembersOnly = p.MembersOnly || c.Mailed && sent != nil && sent.MembersOnly
		cards[id] = &p
	}
	return cards
}

// withLenders returns f.Others, plus the absent members that have lent this node a copy, sorted by name.
func (f Facts) withLenders() []cluster.Member {
	members := slices.Clone(f.Others)
	for id, c := range f.LentModels {
		if p := f.Cards[id]; p != nil && !slices.ContainsFunc(members, func(m cluster.Member) bool { return m.ID == id }) {
			members = append(members, cluster.Member{ID: id, Name: c.Name, Kind: p.Kind, Version: c.Version})
		}
	}
	slices.SortFunc(members, func(a, b cluster.Member) int { return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.ID, b.ID)) })
	return members
}

// chooseLentModel sets m.Lent to the copy c if c has the columns and labels of m's card p. It also sets m.LentInUse, so
// that c votes for m, unless m is online and may have a newer model.
func (m *Member) chooseLentModel(c *LentModel, p *Profile) {
	if c == nil || !c.Mailed && !p.IsLender() {
		return
	}
	if !ml.MatchesCard(c.Model, p.Card.Card) {
		m.hasUnfitLentModel = true
		return
	}
	m.Lent = c
	isCurrent := c.Version == p.version
	if c.Profile != nil {
		isCurrent = !c.Mailed && c.Profile.Edition.Run == p.Edition.Run
	}
	if !m.Online || isCurrent {
		m.LentInUse = c
	}
}
