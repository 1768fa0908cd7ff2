package team

import (
	"context"
	"crypto/hmac"
	"slices"

	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/node/queue"
)

// withoutPersons blanks the features that identify persons, unless this node's owner asks. A model that was trained
// elsewhere, or by an earlier release, may have memorised each person's target.
func (p *Profile) withoutPersons(ctx context.Context, rows []ml.Row) []ml.Row {
	if p.personal == nil || queue.IsOwner(ctx) {
		return rows
	}
	return blanks{indexes: p.personal}.apply(rows)
}

// PersonHashes is dataset.Dataset.PersonHashes: for each person column, a hash of all its values with their targets.
type PersonHashes map[string][]byte

// proof returns the HMAC by which a member proves that it knows the target of each person in the named columns. It returns
// nil if h lacks one of them.
func (h PersonHashes) proof(member identity.ID, columns []string) []byte {
	var key []byte
	for _, name := range columns {
		hash := h[ml.ColumnKey(name)]
		if hash == nil {
			return nil
		}
		key = append(key, hash...)
	}
	return proofOf(key, member)
}

// match reports whether h has the persons and targets of the table behind a member's card.
func (h PersonHashes) match(owner identity.ID, card *Card) bool {
	return len(card.PersonProof) > 0 && hmac.Equal(card.PersonProof, h.proof(owner, card.Identifying))
}

// SetPersons sets the hashes of this node's table, and publishes its own proof. Call it before the cluster starts.
func (t *Team) SetPersons(hashes PersonHashes) {
	t.Update(func(f *Facts) { f.personHashes = hashes })
	self := t.CurrentView().Self
	if proof := hashes.proof(self.ID, self.Identifying); proof != nil {
		t.changeCard(func(p *Profile) { p.PersonProof = proof })
	}
}

func (t *Team) personHashes() PersonHashes {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.facts.personHashes
}

// withoutUnprovenPersons blanks the features that identify persons in a teammate's request, unless the teammate proves to
// know each person's target already. A model may need such a feature, as for the title in a passenger's name.
func (t *Team) withoutUnprovenPersons(own *Profile, from identity.ID, q voteRequest) []ml.Row {
	if len(q.proof) > 0 && hmac.Equal(q.proof, t.personHashes().proof(from, own.Identifying)) {
		return q.rows
	}
	return blanks{indexes: own.personal}.apply(q.rows)
}

// proof returns this node's proof for the member, or nil if that would not accept it.
func (r *remote) proof() []byte {
	if r.card.PersonProof == nil {
		return nil
	}
	hashes := r.team.personHashes()
	if !hashes.match(r.id, &r.card) {
		return nil
	}
	return hashes.proof(r.team.CurrentView().Self.ID, r.card.Identifying)
}

// checkPersons sets BlankPersons, unblankedCopy or hasBlindNode, if m's node blanks a feature that its model may rely on.
// own has the hashes of this node's table.
func (m *Member) checkPersons(own PersonHashes) {
	_, isRemote := m.model.(peerModel)
	k := slices.IndexFunc(m.personal, func(j int) bool { return !m.Columns[j].Ignored })
	if !isRemote || k < 0 || own.match(m.ID, &m.Card) {
		return
	}
	switch {
	case m.LentInUse != nil && !m.LentInUse.IsPredictions():
		m.unblankedCopy = m.LentInUse
	case m.StatesPersons: // its folds hold out whole persons, whose ids tell a model about as much as a blank
	case m.LentInUse != nil:
		m.hasBlindNode = true
	default:
		m.BlankPersons = m.Columns[m.personal[k]].Name
	}
}

// predictByCopy replaces the predictions of m's node, which has blanked a person column, by those of its lent model, which
// votes in the ensemble. Only the node knows its training rows, so its flags stay.
func (m *Member) predictByCopy(ctx context.Context, rows []ml.Row, fromNode []ml.Prediction) ([]ml.Prediction, error) {
	predictions, err := m.VotingWith(m.unblankedCopy).Predict(ctx, rows, 0)
	for k := range predictions {
		predictions[k].Trained = fromNode[k].Trained
		predictions[k].KnowsPart = fromNode[k].KnowsPart
	}
	return predictions, err
}

// personalFeatures returns the indexes of the features that identify persons. The card of an earlier release does not
// name them, but has their values.
func (c *Card) personalFeatures() (indexes []int) {
	names := slices.Concat(c.Identifying, c.PersonNames())
	for j, column := range c.Columns {
		if slices.Contains(names, column.Name) {
			indexes = append(indexes, j)
		}
	}
	return indexes
}

// TakesPersons reports whether a member's model has a feature that identifies persons.
func (v *View) TakesPersons() bool {
	return slices.ContainsFunc(v.Members, func(m *Member) bool { return m.Profile != nil && m.personal != nil })
}
