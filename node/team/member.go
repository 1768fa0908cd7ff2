package team

import (
	"maps"
	"slices"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/ml/centroids"
	"caucus/ml/train"
	"caucus/node/api"
	"caucus/node/input"
	"caucus/node/queue"
	"caucus/node/team/compare"
	"caucus/node/vote/weight"
)

// A Member is a node of the team, with its card and the model that answers for it.
type Member struct {
	cluster.Member
	*Profile         // nil while its card is not known
	OtherTask string // how its target, labels or columns conflict with this node's; empty if the two can vote together

	HasConflict bool // OtherTask is set although the task is the same: see excludeConflicts

	Mismatch        compare.Mismatch // set if its predictions seem to be coded unlike this node's, as with swapped labels
	weight.Factors                   // the factors of its weight that don't depend on the row
	Match           Match            // how closely its training table matches this node's
	HasOtherColumns bool             // it has this node's rows, and relies on a feature that they lack here
	SplitsPersons   bool             // it has this node's rows, but its folds ignore the persons that this node states
	BlankPersons    string           // a person column that its model may rely on, and that it blanks in this node's requests
	TableID, PoolID int              // equal for members trained on the same table: see vote.Ballot
	IsTrusted       bool             // --trust names it: its out-of-fold predictions count at face value, and it is not audited
	Entries

	Lent      *LentModel // the lent copy of its model, possibly outdated; nil if this node has none
	Predictor            // the model that votes for the member; set by VotingWith

	Classes           []string // label names for the indexes in its votes: the team's labels, or its own if OtherTask is set
	LabelIndexes      []int    // index in Classes of each label on its card
	Unseen            []int    // indexes of the Classes that it was not trained on
	CardPending       bool     // the member's current card has not arrived yet
	restarted         bool     // the model card predates the member's restart, so only the lent copy of its old model may vote
	HasOtherFeatures  bool     // its model would misread this node's rows, so only its lent predictions may vote
	unconfirmed       []string // see View.UnconfirmedClasses
	tableDigest       string   // Digest, or this node's if it has this node's rows
	HasNamesake       bool     // see findNamesakes
	hasUnfitLentModel bool     // Lent is nil because the copy has other columns or labels than the card

	unblankedCopy *LentModel // the lent model in use, if only that gets a person column from this node
	hasBlindNode  bool       // its node would vote without a person column that its lent predictions had, so only they vote

	queue *queue.Queue // set only for this node
}

// A Predictor is the model that produces a member's votes.
type Predictor struct {
	Model     ml.Model      // a lent copy, this node's model, or a remote model; nil while none is known
	LentInUse *LentModel    // set if Model is a lent copy
	LentAt    time.Time     // LentInUse.Time, or zero without a copy
	IsFast    bool          // the model needs no timeout: see ml.Properties
	IsSmall   bool          // one row needs no goroutine of its own: see ml.Properties
	timeout   time.Duration // the timeout that the member's card asks for; 0 means the default
	outOfFold bool
	lookUp    OutOfFoldFunc // swaps in out-of-fold predictions for training rows; set only for this node
}

// A Profile is a member's model card, plus values derived from it for comparing the member with others.
type Profile struct {
	Card
	Names      input.Names // finds a column by its name
	Importance weight.Importance
	model      ml.Model // this node's model, or a remote one; nil if the card was invalid
	version    uint32
	builtIn    bool     // caches IsBuiltIn, which is too slow to call for each vote
	keys       []string // ml.LabelKey of each label
	paces      *paces   // see Member.Pace
	personal   []int    // indexes of the features that identify persons

	constants map[string]bool // ml.ColumnKey of each of Groups.Same

	original *Profile // the profile before inUnitOf converted its target to this node's unit; nil if unconverted
	factor   float64  // multiplies the model's predictions to convert them to this node's unit
}

// A Card describes a member's model and data to its teammates. Non-members see only the embedded ml.Card.
type Card struct {
	ml.Card
	Groups *centroids.Set `json:"summary,omitempty"`
	Lends  bool           `json:"lends,omitempty"` // teammates may fetch a copy of the model

	// MembersOnly tells each teammate to hide this member's votes, lent model and column ranges from clients that lack that
	// teammate's password.
	MembersOnly bool `json:"members_only,omitempty"`

	Digest   string   `json:"digest,omitempty"`   // hash of the training table, comparable within one team
	Folds    string   `json:"folds,omitempty"`    // whether it has out-of-fold predictions, such as FoldsReady
	Skew     float64  `json:"skew,omitempty"`     // class imbalance of the table: see weight.ClassImbalance
	Standard []string `json:"standard,omitempty"` // names of the standardised columns
	Minor    []string `json:"minor,omitempty"`    // see compare.MinorClasses

	Signature compare.Signature `json:"signature,omitzero"` // of a wide table without column names

	Order string `json:"order,omitempty"` // hash of the target column alone, in file order
	Spare []int  `json:"spare,omitempty"` // sorted indexes of the columns that the model does not rely on

	KeepsTest bool   `json:"keeps_test,omitempty"` // the member owns a hidden test, and serves its leaderboard
	HandsOut  string `json:"hands_out,omitempty"`  // hash of the training table that it gives to members (--hand-out)

	Calibration Calibration `json:"calibration,omitzero"`

	LeakCheck   LeakCheck `json:"leak_check,omitzero"`
	LentAnswers int       `json:"lent_answers,omitempty"` // number of rows whose predictions it lends instead of its model
	Edition     Edition   `json:"edition,omitzero"`

	RowIDs *RowIDs `json:"row_ids,omitempty"` // nil without --id

	StatesPersons bool `json:"states_persons,omitempty"` // stated or recognised persons group its folds

	Identifying []string `json:"identifying,omitempty"` // ml.Persons.Features, which a copy of the model must not get from guests

	// PersonProof is the member's own PersonHashes.proof for Identifying. It tells a teammate whether its proof will be
	// accepted, and is of no use under another ID.
	PersonProof []byte `json:"person_proof,omitempty"`

	// Credit says how well each model predicts this member's training rows; the key is the ID of the model's owner. It covers
	// the models that teammates have lent to the member, and the member's own, which is scored out of fold.
	Credit map[identity.ID]Credit `json:"credit,omitempty"`
}

// NewProfile builds a profile from a model card, which may be untrusted input. model makes the member's predictions.
func NewProfile(card Card, version uint32, model ml.Model) *Profile {
	if card.Groups.Check(card.Card) != nil {
		card.Groups = nil
	}
	maps.DeleteFunc(card.Credit, func(_ identity.ID, c Credit) bool { return !c.fits(card.Groups) })
	card.Card, card.Digest = card.Canonical(), card.Digest[:min(len(card.Digest), 32)]
	if card.RowIDs != nil && card.RowIDs.Table.IsTooLarge() {
		card.RowIDs = nil
	}
	card.Order = card.Order[:min(len(card.Order), 32)]
	p := &Profile{Card: card, model: model, version: version, factor: 1, Names: input.NamesOf(card.Columns)}
	p.builtIn = p.IsBuiltIn()
	p.paces = &paces{}
	p.personal = card.personalFeatures()
	p.Importance = weight.ImportanceOf(card.Rounded()) // rounded, so that prediction intervals don't reveal exact ranges
	for _, label := range card.Labels {
		p.keys = append(p.keys, ml.LabelKey(label))
	}
	if card.Groups != nil {
		p.constants = map[string]bool{}
		for _, c := range card.Groups.Same {
			p.constants[ml.ColumnKey(c.Name)] = true
		}
	}
	return p
}

// VotingWith returns a copy of m whose votes come from the lent copy c or, if c is nil, from the member itself.
func (m Member) VotingWith(c *LentModel) *Member {
	switch m.Predictor = (Predictor{lookUp: m.lookUp}); {
	case m.Profile == nil:
		return &m
	case c != nil:
		m.Model, m.LentInUse, m.LentAt = c.Model, c, c.Time
	case !m.restarted && !m.hasBlindNode:
		m.Model = m.model
	}
	m.IsFast = ml.PropertiesOf(m.Model).Fast
	m.IsSmall = ml.PropertiesOf(m.Model).Small
	m.timeout = time.Duration(min(max(m.PatienceS, 0), 60)) * time.Second
	return &m
}

// SharesTask reports whether the member's model card has arrived, and describes the same prediction task as this node's.
func (m *Member) SharesTask() bool { return m.Profile != nil && m.OtherTask == "" }

// HasRestartedSince reports whether the member's node restarted after it had the given version. Versions start at a random
// number and count up, but may arrive out of order, so only a large jump in either direction means a restart.
func (m *Member) HasRestartedSince(version uint32) bool {
	return min(m.Version-version, version-m.Version) > 1000
}

// CanVote reports whether the member can vote now, either itself or through a lent copy of its model.
func (m *Member) CanVote() bool {
	return m.Model != nil && (m.Online || m.LentInUse != nil)
}

// Absence returns the outcome and the reason that a reply shows for a member that cannot vote.
func (m *Member) Absence() (outcome, reason string) {
	switch {
	case m.CardPending:
		return api.Error, "it has just joined, and its model card has not arrived yet"
	case m.Online:
		return api.Error, "it sent no model card"
	case m.Since.IsZero(): // the member left on purpose, perhaps before this node started
		return api.Offline, "only its lent model is here"
	}
	return api.Offline, "since " + api.TimeOrDay(m.Since)
}

// hasFewRows reports whether a built-in model was trained on too few rows to calibrate its probabilities.
func (p *Profile) hasFewRows() bool { return p.Rows > 0 && p.Rows < weight.MinRows && p.IsBuiltIn() }

// IsBuiltIn reports whether the model uses one of Caucus's algorithms, so that Caucus measured the scores on its card.
func (c *Card) IsBuiltIn() bool { return !c.OwnCode && slices.Contains(builtInKinds, c.Kind) }

var builtInKinds = train.Kinds()

// isConstant reports whether a column has one value in all the member's rows. The model ignores such a column, but it helps
// to tell which member's data a row resembles.
func (p *Profile) isConstant(column string) bool {
	return len(p.constants) > 0 && p.constants[ml.ColumnKey(column)]
}

// IsArriving reports whether m has just joined, and no card of it has arrived yet.
func (m *Member) IsArriving() bool { return m.CardPending && m.Profile == nil }

// Column returns the named input column of the member's model, or nil.
func (m *Member) Column(name string) *ml.Column {
	if m.Profile != nil {
		if j := m.Names.Find(name); j >= 0 {
			return &m.Columns[j]
		}
	}
	return nil
}
