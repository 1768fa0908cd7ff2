package team

import (
	"crypto/hmac"
	"crypto/sha256"
	"slices"

	"caucus/cluster/identity"
	"caucus/ml"
)

// Values of Card.Folds: the state of a member's held-out (out-of-fold) votes. It is empty if the member has none.
const (
	FoldsSoon     = "soon"     // cross-validation is still running
	FoldsReady    = "ready"    // Caucus has computed the votes by cross-validation
	FoldsReported = "reported" // the model's owner has supplied the votes
)

// HasFolds reports whether the member has out-of-fold votes for its training rows. p may be nil.
func (p *Profile) HasFolds() bool {
	return p != nil && (p.Folds == FoldsReady || p.Folds == FoldsReported)
}

// SetFolds publishes on this node's card whether its model has out-of-fold predictions; folds is a value such as FoldsReady.
func (t *Team) SetFolds(folds string) { t.changeCard(func(p *Profile) { p.Folds = folds }) }

// A LeakCheck is the result of a notebook's check of its own model for target leakage, and against the baseline.
type LeakCheck struct {
	Passed bool   `json:"passed,omitempty"` // the check ran, and found no leakage
	Leak   string `json:"leak,omitempty"`   // LeakColumn or LeakFrozen; if set, the model has no out-of-fold predictions
	Cells  string `json:"cells,omitempty"`  // hash of the columns that the model relies on

	// IsUnfit means that the model fails on its own training rows, as if its scaler were missing.
	IsUnfit bool `json:"unfit,omitempty"`

	// Loss is the error rate or MAE of the out-of-fold predictions if Passed, with two digits. A stored card may lack it.
	Loss float64 `json:"loss,omitempty"`
}

// FailsSelfCheck reports whether m's model fails on its own training rows, and the user does not vouch for it.
func (m *Member) FailsSelfCheck() bool {
	return m.Profile != nil && m.LeakCheck.IsUnfit && !m.IsTrusted
}

// Values of LeakCheck.Leak: the ways in which the targets of held-out rows can leak into a model.
const (
	LeakColumn = "column" // a feature is computed from the target of its own row
	LeakFrozen = "frozen" // the estimator stays fitted after sklearn.clone, so every fold has seen all rows
)

// SetCheckedFolds is like SetFolds, and publishes a notebook's leakage check in the same update of the card.
func (t *Team) SetCheckedFolds(folds string, check LeakCheck) {
	t.changeCard(func(p *Profile) {
		p.Folds = folds
		p.LeakCheck = check
	})
}

// SetCalibration publishes the calibration of this node's external model.
func (t *Team) SetCalibration(c Calibration) { t.changeCard(func(p *Profile) { p.Calibration = c }) }

// SetFacts publishes the diagnostics from cross-validation on this node's model card, redacted for privacy.
func (t *Team) SetFacts(facts *ml.Facts) {
	t.heldOutFacts.Store(facts)
	t.changeCard(func(p *Profile) { p.Card.Card = t.UnredactedCard(p.model).Redacted(p.Least) })
}

// SetConsecutiveFolds publishes on this node's card that its external model was cross-validated in time order.
func (t *Team) SetConsecutiveFolds() {
	t.hasConsecutiveFolds.Store(true)
	t.changeCard(func(p *Profile) { p.ConsecutiveFolds = true })
}

// TableHashes let members find out that they have the same training table. Cells covers all rows in any order, and Order
// the target column in file order; see Card.Digest and Card.Order. A hash is nil if the data could be guessed from it.
type TableHashes struct {
	Cells, Order []byte
}

// Proof returns the HMAC by which asker proves that it has the same table, or only the same target column. It returns nil
// if that could be guessed, since the HMAC would then prove nothing.
func (h TableHashes) Proof(asker identity.ID, inOrder bool) []byte {
	if inOrder {
		return proofOf(h.Order, asker)
	}
	return proofOf(h.Cells, asker)
}

func proofOf(hash []byte, asker identity.ID) []byte {
	if hash == nil {
		return nil
	}
	mac := hmac.New(sha256.New, hash)
	mac.Write([]byte(asker))
	return mac.Sum(nil)
}

// Accepts reports whether proof is asker's Proof.
func (h TableHashes) Accepts(proof []byte, asker identity.ID, inOrder bool) bool {
	return len(proof) > 0 && hmac.Equal(proof, h.Proof(asker, inOrder))
}

// SetTable sets the hashes of this node's training table, for its card. Call it before the cluster starts.
func (t *Team) SetTable(hashes TableHashes) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.table = hashes
}

// renewDigests updates the table hashes on this node's model card. They are keyed with the team's secret token, which
// changes when this node joins a team or a member is removed. The stored cards of teammates with the same table are updated
// too, since those teammates may be offline. The caller must hold t.mu.
func (t *Team) renewDigests() {
	if t.table.Cells == nil {
		return
	}
	self := t.Folder.Key().ID()
	token, _ := t.Folder.Token()
	old := t.facts.Cards[self]
	cells := token.Digest(t.table.Cells)
	if old.Digest == cells {
		return
	}
	order := ""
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

// OwnCard returns this node's model card. Unlike the one in a View, its table hashes always use the team's current token.
func (t *Team) OwnCard() Card {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.renewDigests()
	return t.facts.Cards[t.Folder.Key().ID()].Card
}

// OutOfFold returns a copy of m for evaluation on rows with known targets. For rows that it was trained on, the copy
// gives out-of-fold predictions (see OutOfFoldFunc). If its model fails, it returns an error instead of abstaining.
func (m Member) OutOfFold() *Member {
	m.outOfFold = true
	if peer, ok := m.Model.(peerModel); ok {
		m.Model = peer.withOutOfFold()
	}
	return &m
}

// An OutOfFoldFunc keeps an evaluation fair: it flags the rows that this node's model was trained on, and replaces their
// predictions with out-of-fold ones.
type OutOfFoldFunc func(asker identity.ID, rows []ml.Row, predictions []ml.Prediction)

// IsCrossValidating reports whether the member is online and still computing its out-of-fold predictions.
func (m *Member) IsCrossValidating() bool {
	return m.Online && m.Profile != nil && m.Folds == FoldsSoon
}

// AnyIsCrossValidating reports whether any voter is still computing its out-of-fold predictions.
func (v *View) AnyIsCrossValidating() bool {
	return slices.ContainsFunc(v.Voters, (*Member).IsCrossValidating)
}

// SharesTable reports whether a teammate was trained on this node's table, and has or is computing out-of-fold predictions.
func (v *View) SharesTable() bool {
	return slices.ContainsFunc(v.Voters[1:], func(m *Member) bool { return m.Match >= SameOrder && m.Folds != "" })
}

// awaitsFolds reports whether a voter with this node's table is still cross-validating, so that the vote weights will
// change.
func (v *View) awaitsFolds() bool {
	isAwaited := func(m *Member) bool { return m.IsCrossValidating() && m.Match >= SameOrder }
	return v.SharesTable() && slices.ContainsFunc(v.Voters, isAwaited)
}
