// Package heldout evaluates models on their own training rows, using out-of-fold ("held-out") votes. For that, members
// must know which rows they have in common:
//
//	by position  Members with the same table number its rows alike, and ask for votes without sending a row: ask.go
//	by content   A member that is sent test rows or labelled rows looks them up in its table: lookup.go
//	by id        Members with --id get each other's votes keyed by id, and use the rows in common: by_id.go
//	sealed       A copy carries its owner's votes, encrypted with a hash of the table: seal.go
//
// Members publish a digest of their row hashes, salted with the team's token. Whoever proves the same hashes gets the
// out-of-fold predictions in hash order. Tables under 20 rows have no digest, since it could be guessed. Large tables
// hold out the rows with the smallest hashes, so all choose the same ones. A node always requests the same 3,000
// positions, since requesting one more would identify that row.
//
// A second digest covers only the target in file order, or its ups and downs in regression. It only aligns rows, so
// the model cards must agree too. The folds are refitted without features that the requester lacks, because a
// regression on the votes would reveal them.
//
// Rows of a test file are looked up by content. A partial match gets no vote and is not named, which would reveal the
// missing cell. New rows can equal old ones by chance, so matches count only if they are more frequent than within
// the table.
package heldout

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/rowmatch"
	"caucus/ml/table"
	"caucus/ml/train"
	"caucus/node/input"
	"caucus/node/team"
	"caucus/node/vote/weight"
)

// ExternalVotes holds the out-of-fold votes of an external model, such as one fitted in a notebook.
type ExternalVotes struct {
	Votes    []ml.Prediction `json:"votes"`    // one per training row; nil if there are none
	Reported bool            `json:"reported"` // the model's owner supplied the votes; Caucus did not compute them
	Facts    *ml.Facts       `json:"facts"`    // model diagnostics; set only if the recall of a rare label is below one half

	Consecutive bool `json:"consecutive"` // the folds were those of train.FindTimeOrder

	Checked bool   `json:"checked"` // the notebook has checked for leakage
	Leak    string `json:"leak"`    // the leakage that it found; see team.LeakCheck

	IsUnfit bool `json:"unfit"` // see team.LeakCheck; there are no votes then
}

// Config holds the arguments of Start. If Table is nil, the other fields are ignored.
type Config struct {
	Table *dataset.Dataset                // the training data of this node's model; nil if unknown
	Given <-chan ExternalVotes            // delivers the votes of an external model; may be nil
	Sent  func(to identity.ID, votes int) // reports how many out-of-fold predictions a member got for rows that it sent; see lookUp

	RowIDs *team.RowIDs // nil unless rows are matched by id
}

// Votes has the out-of-fold predictions of this node.
type Votes struct {
	Config
	team   *team.Team
	hashes team.TableHashes
	own    atomic.Pointer[byRow] // this node's votes; nil until they are available

	modelColumns []string // the names of the table's columns that the model has, too

	duplicates sync.Map // the results of countDuplicates

	refitting sync.Mutex
	refitted  map[string]*byRow // out-of-fold predictions recomputed without some columns, keyed by those columns; see votesFor

	// Lookup tables, built on first use because that takes a second for a large table.
	positions func() positions
	index     func() *index
	rowByID   func() map[string]int
	byHash    func() map[uint64]ml.Prediction
}

// New returns the out-of-fold predictions of a model that belongs to no running node. It returns nil without a table. minRows is the
// privacy threshold, ml.Card.Least.
func New(c Config, m ml.Model, minRows int) *Votes {
	if c.Table == nil {
		return nil
	}
	h, card := &Votes{Config: c, refitted: map[string]*byRow{}}, m.Card()
	names := input.NamesOf(card.Columns)
	h.modelColumns = slices.DeleteFunc(ml.Names(c.Table.Columns), func(name string) bool { return !names.Has(name) })
	h.positions = sync.OnceValue(func() positions { return newPositions(c.Table) })
	h.index = sync.OnceValue(func() *index { return newIndex(c.Table, card) })
	h.rowByID = sync.OnceValue(h.indexIDs)
	h.byHash = sync.OnceValue(h.votesByHash)
	if c.Table.Len() >= max(weight.MinRows, minRows) { // a smaller table could be guessed from its hash
		h.hashes = team.TableHashes{Cells: rowmatch.TableDigest(c.Table.Keys()), Order: rowmatch.OrderDigest(c.Table.Labels, c.Table.Y, c.Table.Numbers)}
	}
	if train.IsFittedOn(m, c.Table) {
		unseen, _ := train.CrossValPredict(context.Background(), c.Table, m, nil) // cannot fail: the result was cached in training
		h.own.Store(newByRow(unseen.Rows, unseen.Answers))
	}
	return h
}

// Start publishes hashes of this node's training table, and serves its model's out-of-fold votes. It returns nil without a
// table.
func Start(t *team.Team, c Config) *Votes {
	self := t.CurrentView().Self
	h := New(c, self.Model, self.Least)
	if h == nil {
		if model, ok := self.Model.(ml.BuiltIn); ok {
			t.Update(func(f *team.Facts) { f.LookUp = lookUpInFile(model) })
		}
		return nil
	}
	h.team = t
	t.SetTable(h.hashes)
	if h.hashes.Cells != nil && c.Table.Persons == nil { // a notebook states its persons after the table was read
		t.SetPersons(c.Table.PersonHashes)
	}
	t.Cluster.Handle(topic, h.answer)
	t.Update(func(f *team.Facts) { f.LookUp = h.lookUp })
	if c.RowIDs != nil {
		t.Cluster.Handle(topicByID, h.answerByID)
		t.Update(func(f *team.Facts) { f.IsTrainingRow = h.isTrainingRow })
	}

	switch {
	case h.own.Load() != nil:
		t.SetFolds(team.FoldsReady)
	case c.Given != nil:
		t.SetFolds(team.FoldsSoon)
		t.Go(h.receive)
	}
	return h
}

func (h *Votes) receive(ctx context.Context) {
	var given ExternalVotes
	select {
	case given = <-h.Given:
	case <-ctx.Done():
		return
	}
	if given.Leak != "" || len(given.Votes) != h.Table.Len() {
		h.team.SetCheckedFolds("", team.LeakCheck{Leak: given.Leak, IsUnfit: given.IsUnfit})
		return
	}
	own := byRow{}
	for row, p := range given.Votes {
		if p.Abstain == "" {
			own[row] = p
		}
	}
	h.own.Store(&own)
	if given.Facts != nil && given.Facts.IsValid() {
		h.team.SetFacts(given.Facts)
	}
	if given.Consecutive {
		h.team.SetConsecutiveFolds()
	}
	if c := h.calibration(); c.IsValid() {
		h.team.SetCalibration(c)
	}
	switch {
	case given.Reported:
		h.team.SetFolds(team.FoldsReported)
	case given.Checked:
		cells := h.digestOfColumns(h.team.CurrentView().Self.ID, ml.Names(h.Table.Columns))
		h.team.SetCheckedFolds(team.FoldsReady, team.LeakCheck{Passed: true, Cells: cells, Loss: h.loss(own)})
	default:
		h.team.SetFolds(team.FoldsReady)
	}
}

// Rows returns the indexes of the rows that have an out-of-fold prediction, ordered by SortByKey. Call it only once the votes are
// ready.
func (h *Votes) Rows() []int { return h.SortByKey(slices.Collect(maps.Keys(*h.own.Load()))) }

// SortByKey sorts row indexes by the rows' hashes (see Keys). In a large table, each member cross-validates only the rows
// with the lowest hashes, so the rows on which all members have votes come first.
func (h *Votes) SortByKey(rows []int) []int {
	of := h.positions().of
	return slices.SortedFunc(slices.Values(rows), func(a, b int) int { return cmp.Compare(of[a], of[b]) })
}

// Keys returns hashes that identify the given rows of the table, however the file is sorted.
func (h *Votes) Keys(rows []int) []uint64 { return table.Pick(h.positions().keys, rows) }

// byRow maps a row index to its out-of-fold prediction.
type byRow map[int]ml.Prediction

func newByRow(rows []int, votes []ml.Prediction) *byRow {
	all := byRow{}
	for k, row := range rows {
		all[row] = votes[k]
	}
	return &all
}

// of returns the vote for a row, or an abstention if there is none. votes may be nil.
func (votes *byRow) of(row int) ml.Prediction {
	if votes != nil {
		if p, ok := (*votes)[row]; ok {
			p.HeldOut, p.Trained = true, false
			return p
		}
	}
	return ml.Prediction{Abstain: "it was trained on this row", Trained: true}
}
