package team

import (
	"cmp"
	"slices"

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

// SameDigest reports whether two members say that they have the same table, cell for cell. Either may be nil.
func (p *Profile) SameDigest(other *Profile) bool {
	return p != nil && other != nil && p.Digest != "" && p.Digest == other.Digest
}

// SetFolds tells the others whether the model of this node has held-out votes.
func (t *Team) SetFolds(folds string) { t.changeCard(func(p *Profile) { p.Folds = folds }) }

// SetTable puts the digest of the table with this hash on the own card. Call it before the cluster starts.
func (t *Team) SetTable(hash []byte) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.tableHash = hash
}

// renewDigest keeps the own digest true. It changes with the token, when this node joins a team or somebody is removed.
// It needs the lock.
func (t *Team) renewDigest() {
	if t.tableHash == nil {
		return
	}
	self := t.Folder.Key().ID()
	token, _ := t.Folder.Token()
	if own, digest := *t.facts.Cards[self], token.Digest(t.tableHash); own.Digest != digest {
		own.Digest = digest
		t.facts.Cards[self] = &own
		t.Cluster.ModelChanged()
	}
}

// ownCard returns the card of this node. Its digest is that for the token of now, also before the view knows of that.
func (t *Team) ownCard() Card {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.renewDigest()
	return t.facts.Cards[t.Folder.Key().ID()].Card
}

// InExam returns the member as an exam asks it. For a row that it has learnt from, it gives its held-out vote if it has
// one. And if its model is down, that is an error and no abstention.
func (m Member) InExam() *Member {
	m.inExam = true
	if r, far := m.Model.(*remote); far {
		inExam := *r
		inExam.inExam, m.Model = true, &inExam
	}
	return &m
}

// A HoldOut replaces the predictions for rows that the own model has learnt from with its held-out votes.
type HoldOut func([]ml.Row, []ml.Prediction)

// numberTables gives members with the same rows the same Table, and those whom an exam can compare the same Pool.
func numberTables(team []*Member) {
	for i, m := range team {
		for j := 0; j < i && m.Profile != nil; j++ {
			other := team[j]
			if m.Table == 0 && (m.SameDigest(other.Profile) || other.Profile != nil && m.Groups.SameTable(other.Groups)) {
				other.Table = cmp.Or(other.Table, j+1)
				m.Table = other.Table
			}
			if m.Pool == 0 && m.SameDigest(other.Profile) && m.HasFolds() && other.HasFolds() {
				m.Pool, other.Pool = j+1, j+1
			}
		}
	}
}

// IsFitting reports whether the member is here, and will have held-out votes soon.
func (m *Member) IsFitting() bool { return m.Online && m.Profile != nil && m.Folds == FoldsSoon }

// AnyIsFitting reports whether that is so for any voter.
func (v *View) AnyIsFitting() bool { return slices.ContainsFunc(v.Voters, (*Member).IsFitting) }

// SharesTable reports whether a teammate has the table of this node, and held-out votes now or soon.
func (v *View) SharesTable() bool {
	return slices.ContainsFunc(v.Voters[1:], func(m *Member) bool { return m.SameDigest(v.Self.Profile) && m.Folds != "" })
}

// awaitsFolds reports whether held-out votes are on their way that will change the trust.
func (v *View) awaitsFolds() bool {
	return v.SharesTable() && slices.ContainsFunc(v.Voters, func(m *Member) bool { return m.IsFitting() && m.SameDigest(v.Self.Profile) })
}
