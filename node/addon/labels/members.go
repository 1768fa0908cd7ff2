package labels

import (
	"encoding/json"
	"fmt"
	"hash/crc32"
	"maps"
	"slices"
	"strings"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/node/api"
	"caucus/node/api/shell"
	"caucus/node/scoring"
)

// An owner is another node that has labelled rows.
type owner struct {
	name      string
	announced cluster.LabelsDigest
	fetched   cluster.LabelsDigest // the announcement (count and checksum) for which the rows were last fetched
	cache     rowCache
	rows      []Row
}

const (
	maxOwners       = 256
	maxTrainingRows = 5000 // limit on the rows to fit weights on, summed over all owners
	teachersFile    = "teachers.json"
)

// digest returns the count and checksum that announce this node's labels. The caller must hold s.mu.
func (s *Store) digest() cluster.LabelsDigest {
	if len(s.shared) == 0 {
		return cluster.LabelsDigest{}
	}
	text, _ := json.Marshal(s.shared)
	return cluster.LabelsDigest{Rows: len(s.ownWhere(s.sharesTarget)), Hash: crc32.ChecksumIEEE(text)}
}

// RecordDigest records the count and checksum that another node announces for its labelled rows. It returns true if the
// rows have changed and this node uses them (--labels-from). The caller should then fetch them, and pass them to
// SetPeerRows.
func (s *Store) RecordDigest(id identity.ID, name string, digest cluster.LabelsDigest) (fetch bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	o := s.others[id]
	if o == nil {
		if len(s.others) == maxOwners {
			return false
		}
		o = &owner{cache: rowCache{}}
		s.others[id] = o
	}
	o.name, o.announced = name, digest
	s.teachers.Bind(name, id)
	return s.teachers.Has(id) && o.fetched != digest
}

// SetPeerRows stores, in memory only, the labelled rows fetched from another node. digest is the value that was passed
// to RecordDigest.
func (s *Store) SetPeerRows(id identity.ID, digest cluster.LabelsDigest, rows []Row) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if o := s.others[id]; o != nil && s.teachers.Has(id) {
		o.rows, o.fetched = distinct(rows, Row.Key), digest
		s.changed()
	}
}

// Forget drops the rows of the nodes for which isGone returns true.
func (s *Store) Forget(isGone func(identity.ID) bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for id := range s.others {
		if isGone(id) {
			delete(s.others, id)
			s.changed()
		}
	}
}

// TrainingRows returns the labelled rows to fit weights on: this node's, and those of the nodes in --labels-from, with an equal
// quota per node. Rows that cannot be part of one prediction request with the rest are left out. The caller
// must not send a row that IsLocal.
func (s *Store) TrainingRows() (ownRows, otherRows []scoring.LabelledRow) {
	s.mu.Lock()
	own, others := s.sampleByOwner()
	agreed := s.audience
	s.mu.Unlock()
	all := slices.Concat(others, own)
	if s.canAsk(all) {
		return s.forScoring(own, agreed), s.forScoring(others, agreed)
	}
	kept := askable(all, s.canAsk)
	isLeftOut := func(r Row) bool { return !kept[r.Key()] }
	own = slices.DeleteFunc(slices.Clone(own), isLeftOut)
	others = slices.DeleteFunc(others, isLeftOut)
	return s.forScoring(own, agreed), s.forScoring(others, agreed)
}

// forScoring marks as blank the persons, and the columns of a shared row that its consent did not name: members have
// its target.
func (s *Store) forScoring(rows []Row, agreed audience) []scoring.LabelledRow {
	isPerson := map[string]bool{}
	converted := make([]scoring.LabelledRow, len(rows))
	for i, r := range rows {
		converted[i] = scoring.LabelledRow{Features: r.Features, Originals: r.Originals(), Label: r.Label, IsLocal: r.IsLocal()}
		if r.IsLocal() || s.config.Here {
			continue
		}
		isShared := r.scope == teamScope && agreed.isCurrent
		for name := range r.Features {
			if _, isKnown := isPerson[name]; !isKnown {
				isPerson[name] = s.config.Persons.Has(name)
			}
			if isPerson[name] || isShared && !agreed.mayGet(name) {
				converted[i].Blank = append(converted[i].Blank, name)
			}
		}
		slices.Sort(converted[i].Blank)
	}
	return converted
}

func (s *Store) sampleByOwner() (own, others []Row) {
	var teachers [][]Row
	for _, id := range slices.Sorted(maps.Keys(s.others)) {
		if rows := s.others[id].rows; len(rows) > 0 {
			teachers = append(teachers, rows)
		}
	}
	quota := maxTrainingRows / (1 + len(teachers))
	for _, rows := range teachers {
		others = append(others, stableSample(rows, quota)...)
	}
	return stableSample(s.sample, quota), others
}

// Labels reports how many labelled rows each node has, and which nodes this one uses.
func (s *Store) Labels() api.Labels {
	s.mu.Lock()
	defer s.mu.Unlock()
	own, others := s.sampleByOwner()
	out := api.Labels{Node: s.folder.Name(), From: strings.Join(s.from, ", "), Given: map[string]int{}}
	out.Used = len(own) + len(others)
	if len(s.own) > 0 {
		out.Given[s.folder.Name()] = len(s.own)
	}
	if !s.config.Here {
		out.Withheld = len(s.ownWhere(func(row Packed) bool { return row.scope == localScope }))
		out.Shared = len(s.ownWhere(s.sharesTarget))
		out.Shareable = len(s.ownWhere(s.awaitsConsent))
	}
	maxLabels := 0
	for _, id := range slices.Sorted(maps.Keys(s.others)) {
		o := s.others[id]
		if o.announced.Rows == 0 {
			continue
		}
		name, flag := o.name, o.name
		if _, taken := out.Given[name]; taken || s.teachers.IsTaken(name, id) {
			name, flag = fmt.Sprintf("%s (%s)", name, id.Short()), string(id)
		}
		out.Given[name] = o.announced.Rows
		if out.Used == 0 && o.announced.Rows > maxLabels {
			maxLabels = o.announced.Rows
			out.Note = fmt.Sprintf("to fit weights on the %[2]d labelled rows of %[1]s, add --labels-from %[3]s", name, maxLabels, shell.Quote(flag))
		}
	}
	return out
}
