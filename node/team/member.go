package team

import (
	"maps"
	"slices"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/ml/groups"
	"caucus/ml/train"
	"caucus/node/api"
	"caucus/node/question"
	"caucus/node/team/compare"
	"caucus/node/vote/weight"
)

// A Member is somebody of the team, with what it predicts.
type Member struct {
	cluster.Member
	*Profile         // nil while its card is not known
	OtherTask string // why it does not vote here; else empty

	Doubt          compare.Doubt // that it means something else
	weight.Factors               // those that are the same for all rows
	Match          Match         // of its rows with those of this node
	Table, Pool    int           // as in vote.Ballot

	Lent     *Copy // of its model, perhaps of an older one; nil: there is none here
	Answerer       // see By

	Classes   []string // what the labels in its ballots mean: those of the team, unless it has another task
	Places    []int    // of its labels among them
	Unseen    []int    // the other labels
	Awaited   bool     // its card is on its way
	restarted bool     // so only its copy fits the card that is here
}

// An Answerer is what answers for a member.
type Answerer struct {
	Model    ml.Model      // a copy, the model of this node, or the way to another one; nil while none is known
	Copy     *Copy         // if the model is one
	CopyTime time.Time     // of that copy; else zero
	Instant  bool          // the model runs in this node, and needs no time limit
	wish     time.Duration // how long its card asks to wait; 0: as for all
	inExam   bool
	lookUp   LookUp // only of this node
}

// A Copy is the model of a member, as it was at some time.
type Copy struct {
	Name    string    // of the member
	Version uint32    // of its card and its model
	Time    time.Time // when the model was the same as that of its owner, the last time
	File    []byte
	Model   ml.Model `json:"-"`
}

// Fits reports whether a model has the columns and the labels of a card.
func Fits(m ml.Model, card ml.Card) bool {
	own := m.Card().Usual()
	return slices.Equal(ml.Names(own.Columns), ml.Names(card.Columns)) && slices.Equal(own.Labels, card.Labels)
}

// A Profile is a member's card, with what is needed to compare it with others.
type Profile struct {
	Card
	Names   question.Names // of its columns
	Needs   weight.Needs
	model   ml.Model // the own one, or the way to a member; nil if its card was refused
	version uint32
	keys    []string // ml.LabelKey of each label

	original *Profile // if this one is in another unit: see inUnitOf
	factor   float64  // from the numbers of its model to those of its card
}

// A Card is what members tell each other. Outsiders see only the ml.Card.
type Card struct {
	ml.Card
	Format int         `json:"format"`
	Groups *groups.Set `json:"summary,omitempty"`
	Lends  bool        `json:"lends,omitempty"` // teammates may fetch a copy of the model

	// Since format 4: its vote, its copy and its ranges serve only who has the password of the node that is asked.
	MembersOnly bool `json:"members_only,omitempty"`

	// Since format 5.
	Digest   string   `json:"digest,omitempty"`   // the same for members of one team that have the same table
	Folds    string   `json:"folds,omitempty"`    // see FoldsReady
	Skew     float64  `json:"skew,omitempty"`     // of the labels in its table: see weigh.Skew
	Standard []string `json:"standard,omitempty"` // its columns that have the mean 0 and the standard deviation 1

	// Since format 6.
	Order string `json:"order,omitempty"` // as Digest, but only of the answers, in the order of the file
	Spare []int  `json:"spare,omitempty"` // the places of the columns that its model does not rely on, sorted

	KeepsTest bool   `json:"keeps_test,omitempty"` // and so has a board
	HandsOut  string `json:"hands_out,omitempty"`  // a digest of the table that members get

	// Since format 7.
	LeakCheck LeakCheck `json:"leak_check,omitzero"`

	// How right the lent models are on the rows of this member, and its own on rows that it has not seen.
	Credit map[identity.ID]Credit `json:"credit,omitempty"`
}

// cardFormat is the newest format of cards. Those of 0.1.0 have none and no groups, those of 0.2.0 have 2.
// Since 4 they are told cards: see ml.Card.Told.
const cardFormat = 7

// NewProfile prepares a card, which may come from another node. model answers for the member.
func NewProfile(card Card, version uint32, model ml.Model) *Profile {
	if card.Groups.Check(card.Card) != nil {
		card.Groups = nil
	}
	maps.DeleteFunc(card.Credit, func(_ identity.ID, c Credit) bool { return !c.fits(card.Groups) })
	card.Card, card.Digest = card.Usual(), card.Digest[:min(len(card.Digest), 32)]
	card.Order = card.Order[:min(len(card.Order), 32)]
	p := &Profile{Card: card, model: model, version: version, factor: 1, Names: question.NamesOf(card.Columns)}
	p.Needs = weight.NeedsOf(card.Rounded()) // an interval must not tell the exact range
	for _, label := range card.Labels {
		p.keys = append(p.keys, ml.LabelKey(label))
	}
	return p
}

// By returns the member with a copy that votes for it. With nil, it is asked itself.
func (m Member) By(c *Copy) *Member {
	switch m.Answerer = (Answerer{lookUp: m.lookUp}); {
	case m.Profile == nil:
		return &m
	case c != nil:
		m.Model, m.Copy, m.CopyTime = c.Model, c, c.Time
	case !m.restarted:
		m.Model = m.model
	}
	_, m.Instant = m.Model.(*train.Model)
	m.wish = time.Duration(min(max(m.PatienceS, 0), 60)) * time.Second
	return &m
}

// SharesTask reports whether the member is known to predict the same as this node.
func (m *Member) SharesTask() bool { return m.Profile != nil && m.OtherTask == "" }

// HasRestartedSince reports whether the member's node has started again. Versions begin at random and count up, but news
// of one may come after that of a later one.
func (m *Member) HasRestartedSince(version uint32) bool {
	return min(m.Version-version, version-m.Version) > 1000
}

// CanVote reports whether the member, or its copy, can vote now.
func (m *Member) CanVote() bool {
	return m.Model != nil && (m.Online || m.Copy != nil)
}

// Absence says why a member cannot vote. Here a reply calls it offline.
func (m *Member) Absence() (outcome, reason string) {
	switch {
	case m.Awaited:
		return api.Error, "it has just come, and has not said yet what it predicts"
	case m.Online:
		return api.Error, "it did not say what it predicts"
	case m.Since.IsZero(): // it said goodbye, perhaps before this node started
		return api.Offline, "only its copy is here"
	}
	return api.Offline, "since " + m.Since.Format("15:04")
}

// hasFewRows reports whether a model of our kinds has learnt from too few rows to measure how sure it may be.
func (p *Profile) hasFewRows() bool { return p.Rows > 0 && p.Rows < weight.LeastRows && p.IsBuiltIn() }

// IsBuiltIn reports whether the model is of one of our kinds. Then Caucus has measured the figures on its card.
func (p *Profile) IsBuiltIn() bool { return !p.OwnCode && slices.Contains(train.Kinds(), p.Kind) }

// isSame reports whether a column was the same in all rows of the member. Its model does not use the column, but that
// says whose rows these are.
func (p *Profile) isSame(column string) bool {
	return p.Groups != nil && slices.ContainsFunc(p.Groups.Same, func(c ml.Column) bool { return ml.ColumnKey(c.Name) == ml.ColumnKey(column) })
}
