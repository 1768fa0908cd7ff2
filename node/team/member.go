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

// A Member is a node of the team, with its card and the model that answers for it.
type Member struct {
	cluster.Member
	*Profile         // nil while its card is not known
	OtherTask string // why the member cannot vote with this node; empty if it can

	Doubt           compare.Doubt // set if its labels or numbers seem to mean something different
	weight.Factors                // the factors of its weight that don't depend on the row
	Match           Match         // how closely its training table matches this node's
	TableID, PoolID int           // equal for members trained on the same table: see vote.Ballot

	Lent     *Copy // the lent copy of its model, possibly outdated; nil if this node has none
	Answerer       // set by AnsweredBy

	Classes      []string // the labels that its ballots index: the team's, or its own if it has another task
	LabelIndexes []int    // index in Classes of each label on its card
	Unseen       []int    // indexes of the Classes that it was not trained on
	CardPending  bool     // the member's current card has not arrived yet
	restarted    bool     // the member restarted after sending its card, so only its lent copy is known to match it
}

// An Answerer is the model that produces a member's votes.
type Answerer struct {
	Model     ml.Model      // a lent copy, this node's model, or a remote model; nil while none is known
	Copy      *Copy         // set if Model is a lent copy
	CopyTime  time.Time     // Copy.Time, or zero without a copy
	InProcess bool          // the model runs in this process, and needs no timeout
	timeout   time.Duration // the timeout that the member's card asks for; 0 means the default
	inExam    bool
	lookUp    LookUp // set only for this node
}

// A Copy is a snapshot of a member's model, lent to this node so that it can vote locally.
type Copy struct {
	Name    string    // the lender's name
	Version uint32    // version of the lender's card and model
	Time    time.Time // when the copy was last known to equal the lender's model
	File    []byte
	Model   ml.Model `json:"-"`
}

// Fits reports whether a model has the columns and the labels of a card.
func Fits(m ml.Model, card ml.Card) bool {
	own := m.Card().Canonical()
	return slices.Equal(ml.Names(own.Columns), ml.Names(card.Columns)) && slices.Equal(own.Labels, card.Labels)
}

// A Profile is a member's card, with what is needed to compare it with others.
type Profile struct {
	Card
	Names      question.Names // index of the column names
	Importance weight.Importance
	model      ml.Model // this node's model, or a remote one; nil if the card was invalid
	version    uint32
	keys       []string // ml.LabelKey of each label

	original *Profile // the profile before unit conversion, or nil: see inUnitOf
	factor   float64  // converts the model's numbers to the unit of this profile
}

// A Card describes a member's model and data to its teammates. Non-members see only the embedded ml.Card.
type Card struct {
	ml.Card
	Format int         `json:"format"`
	Groups *groups.Set `json:"summary,omitempty"`
	Lends  bool        `json:"lends,omitempty"` // teammates may fetch a copy of the model

	// Since format 4: teammates may use this member's vote, copy and ranges only for clients with their password.
	MembersOnly bool `json:"members_only,omitempty"`

	// Since format 5.
	Digest   string   `json:"digest,omitempty"`   // hash of the training table, comparable within one team
	Folds    string   `json:"folds,omitempty"`    // state of the held-out votes, such as FoldsReady
	Skew     float64  `json:"skew,omitempty"`     // class imbalance of the table: see weight.Skew
	Standard []string `json:"standard,omitempty"` // names of the standardised columns

	// Since format 6.
	Order string `json:"order,omitempty"` // hash of the target column alone, in file order
	Spare []int  `json:"spare,omitempty"` // sorted indexes of the columns that the model does not rely on

	KeepsTest bool   `json:"keeps_test,omitempty"` // the member keeps a hidden test, and so has a board
	HandsOut  string `json:"hands_out,omitempty"`  // hash of the table that it hands out to members

	// Since format 7.
	LeakCheck LeakCheck `json:"leak_check,omitzero"`

	// Credit scores each lent model on this member's rows, and the member's own model on held-out rows.
	Credit map[identity.ID]Credit `json:"credit,omitempty"`
}

// cardFormat is the current value of Card.Format. Release 0.1.0 sends no format and no groups, and 0.2.0 sends 2. Cards are
// redacted since format 4.
const cardFormat = 7

// NewProfile prepares a card, which may come from another node. model answers for the member.
func NewProfile(card Card, version uint32, model ml.Model) *Profile {
	if card.Groups.Check(card.Card) != nil {
		card.Groups = nil
	}
	maps.DeleteFunc(card.Credit, func(_ identity.ID, c Credit) bool { return !c.fits(card.Groups) })
	card.Card, card.Digest = card.Canonical(), card.Digest[:min(len(card.Digest), 32)]
	card.Order = card.Order[:min(len(card.Order), 32)]
	p := &Profile{Card: card, model: model, version: version, factor: 1, Names: question.NamesOf(card.Columns)}
	p.Importance = weight.ImportanceOf(card.Rounded()) // rounded, so that prediction intervals don't reveal exact ranges
	for _, label := range card.Labels {
		p.keys = append(p.keys, ml.LabelKey(label))
	}
	return p
}

// AnsweredBy returns a copy of m whose votes come from the lent copy c or, if c is nil, from the member itself.
func (m Member) AnsweredBy(c *Copy) *Member {
	switch m.Answerer = (Answerer{lookUp: m.lookUp}); {
	case m.Profile == nil:
		return &m
	case c != nil:
		m.Model, m.Copy, m.CopyTime = c.Model, c, c.Time
	case !m.restarted:
		m.Model = m.model
	}
	_, m.InProcess = m.Model.(*train.Model)
	m.timeout = time.Duration(min(max(m.PatienceS, 0), 60)) * time.Second
	return &m
}

// SharesTask reports whether the member is known to predict the same as this node.
func (m *Member) SharesTask() bool { return m.Profile != nil && m.OtherTask == "" }

// HasRestartedSince reports whether the member's node restarted after it had the given version. Versions start at a random
// number and count up, but may arrive out of order, so only a large jump in either direction means a restart.
func (m *Member) HasRestartedSince(version uint32) bool {
	return min(m.Version-version, version-m.Version) > 1000
}

// CanVote reports whether the member, or its copy, can vote now.
func (m *Member) CanVote() bool {
	return m.Model != nil && (m.Online || m.Copy != nil)
}

// Absence returns the outcome and the reason that a reply shows for a member that cannot vote.
func (m *Member) Absence() (outcome, reason string) {
	switch {
	case m.CardPending:
		return api.Error, "it has just come, and has not said yet what it predicts"
	case m.Online:
		return api.Error, "it did not say what it predicts"
	case m.Since.IsZero(): // the member left on purpose, perhaps before this node started
		return api.Offline, "only its copy is here"
	}
	return api.Offline, "since " + m.Since.Format("15:04")
}

// hasFewRows reports whether a built-in model was trained on too few rows to calibrate its probabilities.
func (p *Profile) hasFewRows() bool { return p.Rows > 0 && p.Rows < weight.MinRows && p.IsBuiltIn() }

// IsBuiltIn reports whether the model uses one of Caucus's algorithms, so that Caucus measured the scores on its card.
func (p *Profile) IsBuiltIn() bool { return !p.OwnCode && slices.Contains(train.Kinds(), p.Kind) }

// isConstant reports whether a column has one value in all the member's rows. The model ignores such a column, but it helps
// to tell which member's data a row resembles.
func (p *Profile) isConstant(column string) bool {
	return p.Groups != nil && slices.ContainsFunc(p.Groups.Same, func(c ml.Column) bool { return ml.ColumnKey(c.Name) == ml.ColumnKey(column) })
}
