package scoring

import (
	"context"
	"fmt"
	"math"
	"slices"

	"caucus/ml"
	"caucus/ml/train"
	"caucus/node/api"
	"caucus/node/input"
	"caucus/node/scoring/collect"
	"caucus/node/scoring/validation"
	"caucus/node/team"
	"caucus/node/vote"
)

const maxTableRows = 3000 // members are scored on at most this many rows of this node's table; more would add little

// onTable collects votes on this node's training table. Members with the same table give their out-of-fold predictions. For
// a member with other rows, the local copy of its model predicts, or else it may get a sample of them.
func (e *Evaluator) onTable(ctx context.Context, v *team.View) ([]validation.Row, error) {
	var inTable []int
	switch {
	case v.Self.HasFolds():
		inTable = e.HeldOut.Rows()
	case !needsTable(v):
		return nil, nil
	default:
		baseline, err := e.outOfFold(ctx, v, e.baselineModel(v))
		if err != nil {
			return nil, err
		}
		inTable = e.HeldOut.SortByKey(baseline.Rows)
	}
	inTable = inTable[:min(len(inTable), maxTableRows)]
	sample := e.sampleFor(ctx, v)
	if sample != nil {
		inTable = slices.Compact(e.HeldOut.SortByKey(slices.Concat(inTable, sample)))
	}
	q := collect.Query{Name: "table", Rows: e.tableRows(v, inTable), Keys: e.HeldOut.Keys(inTable)}
	q.HeldOut = func(ctx context.Context, m *team.Member) ([]ml.Prediction, error) {
		return e.HeldOut.Of(ctx, m, inTable)
	}
	q.VoteSources = func(m *team.Member) []*team.Member {
		switch {
		case m.HasOurFolds() && m.LentInUse != nil && m.LentInUse.Table.HeldOut != nil:
			return []*team.Member{m}
		case m.HasOurFolds():
			return []*team.Member{m.VotingWith(nil)}
		case m.HasLentModel() && validation.OriginOnTrainingRows(m) == vote.OtherRows:
			return []*team.Member{m.VotingWith(m.Lent)}
		}
		return nil
	}
	votes := e.votes.Ask(ctx, v, q)
	isSampled, err := e.askSample(ctx, v, sample, inTable, votes)
	if err != nil {
		return nil, err
	}
	for j, m := range v.Voters {
		for k := 0; k < len(votes) && m.CanVote(); k++ {
			votes[k][j].Origin = validation.OriginOf(m, votes[k][j].Origin, true)
		}
	}
	rows := e.ownRows(v, q.Rows, inTable, votes)
	for k := range rows {
		rows[k].IsSampled = isSampled[rows[k].TableRow]
	}
	return rows, nil
}

// needsTable reports whether the validation needs out-of-fold predictions for this node's table now: for a regression's prediction
// interval, or to compute the weight of a teammate. If this node's model has none, a built-in model is cross-validated instead.
func needsTable(v *team.View) bool {
	isEvaluated := func(m *team.Member) bool {
		return m.CanVote() && (m.Match < team.SameOrder || !v.Self.IsCrossValidating())
	}
	return v.Self.Number != nil || slices.ContainsFunc(v.Voters[1:], isEvaluated)
}

// onMeans collects votes on this node's table without revealing its rows: each row is replaced by the mean of its cluster.
// It does nothing unless some voter m with needs[m] can be asked. Rate-limited members, such as language models, are
// skipped because requests cost money.
func (e *Evaluator) onMeans(ctx context.Context, v *team.View, needs map[*team.Member]bool) ([]validation.Row, error) {
	answerers := func(m *team.Member) []*team.Member {
		switch {
		case m.HasLentModel() && (needs[m] || validation.OriginOnTrainingRows(m) == vote.OtherRows):
			return []*team.Member{m.VotingWith(m.Lent)}
		case needs[m] && m.MaxRows == 0 && !m.TakesFile():
			return []*team.Member{m.VotingWith(nil)}
		}
		return nil
	}
	canBeAsked := func(m *team.Member) bool { return needs[m] && answerers(m) != nil }
	if e.groups == nil || !slices.ContainsFunc(v.Voters, canBeAsked) {
		return nil, nil
	}
	model, _ := v.Self.Model.(ml.BuiltIn)
	unseen, err := e.outOfFold(ctx, v, model)
	if err != nil {
		return nil, err
	}
	q := collect.Query{Name: "means", VoteSources: answerers}
	q.Rows = e.asQuestions(v, e.groupColumns, e.groups.Same, len(e.groups.Rows), e.meanOf)
	for _, mean := range q.Values {
		q.Keys = append(q.Keys, collect.Hash(mean))
	}
	byGroup := e.votes.Ask(team.WithContentKind(ctx, api.SentMadeUp), v, q)
	at := map[int]int{} // by table row, its index in unseen
	for k, row := range unseen.Rows {
		at[row] = k
	}
	inTable := e.HeldOut.SortByKey(unseen.Rows)[:min(len(unseen.Rows), maxTableRows)]
	rows := e.tableRows(v, inTable)
	votes := e.onLentMeans(ctx, v, needs, rows, inTable)
	for k, row := range inTable {
		for j, b := range byGroup[e.groupOf(row)] {
			if b.Abstain == "" {
				votes[k][j] = b
			}
		}
		if votes[k][0], err = e.ownBallot(v, unseen.Blurred[at[row]]); err != nil {
			return nil, err
		}
		for j := range votes[k] {
			votes[k][j].Origin = vote.Centroid
		}
	}
	means := e.ownRows(v, rows, inTable, votes)
	for k, row := range means {
		means[k].GroupMeanShift = unseen.Blurred[at[row.TableRow]].Number - unseen.Answers[at[row.TableRow]].Number
	}
	return means, nil
}

// onLentMeans collects votes for members that lent only their answers, in case they cannot be asked about this node's
// cluster means. Lent predictions include one for each of the lender's own cluster means; a row gets that of the nearest mean.
func (e *Evaluator) onLentMeans(ctx context.Context, v *team.View, needs map[*team.Member]bool, rows input.Rows, inTable []int) [][]vote.Ballot {
	q := collect.Query{Name: "lent means", Rows: rows, Keys: e.HeldOut.Keys(inTable)}
	q.VoteSources = func(m *team.Member) []*team.Member {
		if rough := m.ByNearestCentroid(); rough != nil && needs[m] {
			return []*team.Member{rough}
		}
		return nil
	}
	return e.votes.Ask(ctx, v, q)
}

func (e *Evaluator) meanOf(group int) ml.Row {
	return e.groups.MeanRow(e.groupColumns, group)
}

// groupOf returns the cluster that a training row belongs to, or the nearest cluster if it belongs to none.
func (e *Evaluator) groupOf(row int) int {
	if group := e.groups.ClusterOf(row); group >= 0 || e.groups == nil {
		return group
	}
	return e.groups.Nearest(e.groupColumns, e.Table.Row(row))
}

// ownRows pairs the votes on this node's table with the true targets, for scoring. It drops rows whose answer no model can
// give.
func (e *Evaluator) ownRows(v *team.View, asked input.Rows, inTable []int, votes [][]vote.Ballot) []validation.Row {
	answers := make([]string, len(inTable))
	for k, row := range inTable {
		answers[k] = e.Table.TargetText(row)
	}
	all := e.newRows(v, asked, answers, inTable, votes)
	for k, row := range inTable {
		all[k].Group = e.groupOf(row)
	}
	return slices.DeleteFunc(all, func(row validation.Row) bool { return math.IsNaN(row.Number) })
}

// baselineModel chooses the reference model that members are compared with. It returns this node's model if that is of kind
// train.Auto, or was not fitted on this table (a loaded model file, say). Otherwise it returns nil, for which outOfFold
// trains a new train.Auto model.
func (e *Evaluator) baselineModel(v *team.View) ml.BuiltIn {
	model, ok := v.Self.Model.(ml.BuiltIn)
	if ok && (model.Card().Kind == train.Auto || !train.IsFittedOn(model, e.Table)) {
		return model
	}
	return nil
}

// baseline returns the baseline model's out-of-fold vote on each table row, keyed by row index.
func (e *Evaluator) baseline(ctx context.Context, v *team.View) (map[int]vote.Ballot, error) {
	unseen, err := e.outOfFold(ctx, v, e.baselineModel(v))
	votes := map[int]vote.Ballot{}
	for k := 0; k < len(unseen.Rows) && err == nil; k++ {
		votes[unseen.Rows[k]], err = e.ownBallot(v, unseen.Answers[k])
	}
	if err != nil {
		return nil, err
	}
	return votes, nil
}

// outOfFold is like scikit-learn's cross_val_predict on this node's table; a nil model means train.Auto. Each row is
// predicted twice: as it is (Answers), and replaced by the mean of its cluster (Blurred). The result is cached, since
// refitting is slow.
func (e *Evaluator) outOfFold(ctx context.Context, v *team.View, model ml.BuiltIn) (train.OutOfFold, error) {
	if model == nil && v.Self.Number != nil && !v.Self.HasFolds() {
		model = train.Untuned // its errors give the intervals of a model of unknown quality, so it should be modest
	}
	e.fitting.Lock()
	defer e.fitting.Unlock()
	if unseen, ok := e.refits[model]; ok {
		return unseen, nil
	}
	var blur func(int) ml.Row
	if e.groups != nil {
		blur = func(row int) ml.Row { return e.meanOf(e.groupOf(row)) }
	}
	unseen, err := train.CrossValPredict(ctx, e.Table, model, blur)
	if err == nil {
		e.refits[model] = unseen
	}
	return unseen, err
}

// ownBallot converts an out-of-fold prediction into this node's vote, mapping the table's labels to the team's.
func (e *Evaluator) ownBallot(v *team.View, p ml.Prediction) (own vote.Ballot, err error) {
	if v.Self.Number != nil {
		own, err = vote.NewNumber(p.Number, v.Self.Number.Most)
	} else {
		indexes := make([]int, len(e.Table.Labels))
		for l, label := range e.Table.Labels {
			if indexes[l] = ml.MatchLabel(v.Labels, v.Self.Label(label)); indexes[l] < 0 {
				return own, fmt.Errorf("your table has the class %.40q, which no model predicts", label)
			}
		}
		own, err = vote.New(p.Label, p.Probabilities, 0, indexes, len(v.Labels))
	}
	own.Unseen = v.Self.Unseen
	own.TableID = v.Self.TableID
	own.PoolID = v.Self.PoolID
	return own, err
}

func (e *Evaluator) tableRows(v *team.View, inTable []int) input.Rows {
	row := func(k int) ml.Row { return ml.WithDateTexts(e.Table.Cells(inTable[k]), e.Table.Columns) }
	return e.asQuestions(v, e.Table.Columns, e.Table.Constant, len(inTable), row)
}

// asQuestions returns n rows in the form in which a user would send them: with the constant columns added, and with the
// current column names of this node's model.
func (e *Evaluator) asQuestions(v *team.View, columns, constant []ml.Column, n int, row func(int) ml.Row) input.Rows {
	names := ml.Names(slices.Concat(columns, constant))
	findInitial := ml.NameFinder(ml.Names(e.initialCard.Columns))
	for j, name := range names {
		if !v.Self.Names.Has(name) && len(e.initialCard.Columns) == len(v.Self.Columns) && findInitial(name) >= 0 {
			names[j] = v.Self.Columns[findInitial(name)].Name
		}
	}
	var rest ml.Row
	for _, c := range constant {
		rest = append(rest, ml.Parse(c.Example()))
	}
	asked := input.Rows{Names: input.NewNames(names)}
	for i := range n {
		asked.Values = append(asked.Values, slices.Concat(row(i), rest))
	}
	return asked
}
