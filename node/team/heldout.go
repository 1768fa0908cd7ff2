package team

import (
	"slices"

	"caucus/cluster/identity"
	"caucus/ml"
)

// What a card says about the held-out votes of its member. If it has none, the card says nothing.
const (
	FoldsSoon     = "soon"     // the folds are being fitted
	FoldsReady    = "ready"    // they were fitted by Caucus
	FoldsReported = "reported" // the owner has given the votes
)

// HasFolds reports whether the member can be tested on rows that it has learnt from. p may be nil.
func (p *Profile) HasFolds() bool {
	return p != nil && (p.Folds == FoldsReady || p.Folds == FoldsReported)
}

// SetFolds tells the others whether the model of this node has held-out votes.
func (t *Team) SetFolds(folds string) { t.changeCard(func(p *Profile) { p.Folds = folds }) }

// A LeakCheck is what a notebook has found out about its own model.
type LeakCheck struct {
	Passed bool   `json:"passed,omitempty"` // it has looked for leaks, and found none
	Leak   string `json:"leak,omitempty"`   // LeakColumn or LeakFrozen. It has no held-out votes then
	Cells  string `json:"cells,omitempty"`  // a digest of the columns that it relies on: see heldout.Votes.HasCellsOf
}

// The ways in which answers reach a model, although their rows are held out.
const (
	LeakColumn = "column" // a column is computed from the answers of its own rows
	LeakFrozen = "frozen" // a clone keeps what the model has learnt
)

// SetCheckedFolds is SetFolds for a notebook. The others learn both at once.
func (t *Team) SetCheckedFolds(folds string, check LeakCheck) {
	t.changeCard(func(p *Profile) { p.Folds, p.LeakCheck = folds, check })
}

// SetFacts puts on the own card what held-out votes have shown, as far as that may be told.
func (t *Team) SetFacts(facts *ml.Facts) {
	t.heldOutFacts.Store(facts)
	t.changeCard(func(p *Profile) { p.Card.Card = t.WholeCard(p.model).Told(p.Least) })
}

// TableHashes are what the digests on the own card are made of. Each is nil if it could be guessed.
type TableHashes struct{ Cells, Order []byte }

// SetTable puts the digests of the own table on the card. Call it before the cluster starts.
func (t *Team) SetTable(hashes TableHashes) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.table = hashes
}

// renewDigests keeps the own digests true. They change with the token, when this node joins a team or somebody is
// removed. A member who had the same table still has it, though it may be away and cannot say so. It needs the lock.
func (t *Team) renewDigests() {
	if t.table.Cells == nil {
		return
	}
	self := t.Folder.Key().ID()
	token, _ := t.Folder.Token()
	old, cells, order := t.facts.Cards[self], token.Digest(t.table.Cells), ""
	if old.Digest == cells {
		return
	}
	if t.table.Order != nil {
		order = token.Digest(t.table.Order)
	}
	for id, p := range t.facts.Cards {
		renewed := *p
		if id == self || isSameDigest(p.Digest, old.Digest) {
			renewed.Digest = cells
		}
		if id == self || isSameDigest(p.Order, old.Order) {
			renewed.Order = order
		}
		t.facts.Cards[id] = &renewed
	}
	t.Cluster.ModelChanged()
}

// ownCard returns the card of this node. Its digests are those for the token of now, also before the view knows of that.
func (t *Team) ownCard() Card {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.renewDigests()
	return t.facts.Cards[t.Folder.Key().ID()].Card
}

// InExam returns the member as an exam asks it. It looks the rows up in its table: see LookUp. And if its model is down,
// that is an error and no abstention.
func (m Member) InExam() *Member {
	m.inExam = true
	if r, far := m.Model.(*remote); far {
		inExam := *r
		inExam.inExam, m.Model = true, &inExam
	}
	return &m
}

// A LookUp says in the own model's predictions for an exam what it knows of the rows, and puts in its held-out votes.
type LookUp func(asker identity.ID, rows []ml.Row, predictions []ml.Prediction)

// IsFitting reports whether the member is here, and will have held-out votes soon.
func (m *Member) IsFitting() bool { return m.Online && m.Profile != nil && m.Folds == FoldsSoon }

// AnyIsFitting reports whether that is so for any voter.
func (v *View) AnyIsFitting() bool { return slices.ContainsFunc(v.Voters, (*Member).IsFitting) }

// SharesTable reports whether a teammate has the table of this node, and held-out votes now or soon.
func (v *View) SharesTable() bool {
	return slices.ContainsFunc(v.Voters[1:], func(m *Member) bool { return m.Match >= SameOrder && m.Folds != "" })
}

// awaitsFolds reports whether held-out votes are on their way that will change the trust.
func (v *View) awaitsFolds() bool {
	return v.SharesTable() && slices.ContainsFunc(v.Voters, func(m *Member) bool { return m.IsFitting() && m.Match >= SameOrder })
}
