package metrics

import (
	"cmp"
	"math"
	"slices"

	"caucus/internal/advice"
	"caucus/ml/metric"
	"caucus/node/api"
	"caucus/node/note"
)

const (
	// The ensemble usually is better than a member. So in classification, a lead of betterZ standard errors suffices if it
	// is at least betterGain, while "worse" takes worseZ. docs/reference/benchmarks.md has the measurements.
	betterZ    = 1
	betterGain = 0.01
	worseZ     = 2.5

	minVerdictRows = 20   // with fewer rows, even a perfect model may fail a test
	minAnswered    = 0.9  // a member with a smaller share of the rows is not ranked, since it may have skipped the hard ones
	minDifference  = 0.02 // an accuracy or a share of the weight that differs by less is not worth a line
)

// Scope says what the scores can support a verdict on. The zero value is for a whole team of other people's models.
type Scope struct {
	HasOwnModel bool // the first member is the user's model
	IsPartial   bool // a member that has weight in the ensemble was not scored
	HasAbsent   bool // a member is offline
}

// A judge gives every verdict on an Accumulator's lines, by one metric.
type judge struct {
	*Accumulator
	metric metric.Metric
	ranked []*scorer // the members that can be compared, the best first

	isUseless bool // see findUseless
}

func (b *Accumulator) newJudge() judge {
	j := judge{Accumulator: b}
	var predictions []metric.Predictions
	for _, m := range b.members {
		if m.rows > 0 && m.rows >= minAnswered*b.joint.rows {
			j.ranked = append(j.ranked, m)
			predictions = append(predictions, m.kept)
		}
	}
	j.metric = cmp.Or(b.Metric, metric.For(b.targets, predictions...))
	if j.metric == metric.BalancedAccuracy && len(b.ClassRows()) < 2 {
		j.metric = metric.Accuracy
	}
	j.isUseless = j.findUseless()
	gains := map[*scorer]float64{} // over the ensemble, which has predicted each member's rows
	for _, m := range j.ranked {
		gains[m] = j.lead(m, b.joint).Gain()
	}
	slices.SortStableFunc(j.ranked, func(x, y *scorer) int {
		return cmp.Or(cmp.Compare(gains[y], gains[x]), cmp.Compare(x.mean(), y.mean()))
	})
	return j
}

func (j judge) lead(a, b *scorer) metric.Lead { return j.metric.Compare(j.targets, a.kept, b.kept) }

// ensembleAgainst returns api.Better, api.Worse or api.Unknown for the ensemble against a member.
func (j judge) ensembleAgainst(member *scorer) string {
	switch lead := j.lead(j.joint, member); {
	case member.rows < minVerdictRows || !lead.Matters():
		return api.Unknown
	case lead.Z > 0 && j.isUseless: // cross-validation scores a useless model below chance, so even chance would beat it
		return api.Unknown
	case lead.IsSignificant(), !j.targets.IsNumber && lead.Z > betterZ && lead.Gain() >= betterGain:
		return api.Better
	case lead.Z < -worseZ:
		return api.Worse
	}
	return api.Unknown
}

// canJudgeOwn reports whether the user's model can be compared with the whole ensemble.
func (j judge) canJudgeOwn() bool {
	hasTeammate := slices.ContainsFunc(j.members[1:], func(m *scorer) bool { return m.rows >= minVerdictRows })
	return j.HasOwnModel && !j.IsPartial && hasTeammate && slices.Contains(j.ranked, j.members[0])
}

// Worth returns the verdict on the ensemble against the user's model, with the figures that the leaderboard has for the
// two. ok is false if they cannot be compared.
func (b *Accumulator) Worth() (w api.Worth, ok bool) {
	j := b.newJudge()
	if !j.canJudgeOwn() {
		return w, false
	}
	own, anyone := b.members[0], b.joint
	if b.anyone.rows > 0 {
		anyone = b.anyone
	}
	w = api.Worth{Verdict: j.ensembleAgainst(own), Rows: int(b.joint.rows), Number: b.targets.IsNumber}
	w.Alone = b.accuracyOrMAE(own)
	w.Together = b.accuracyOrMAE(b.joint)
	w.Anyone = b.accuracyOrMAE(anyone)
	w.Metric = j.metric
	w.MetricAlone = j.metric.Score(b.targets, own.kept)
	w.MetricTogether = j.metric.Score(b.targets, b.joint.kept)
	both := w.MetricAlone + w.MetricTogether
	return w, !math.IsNaN(both) && !math.IsInf(both, 0)
}

func (b *Accumulator) accuracyOrMAE(p *scorer) float64 {
	if b.targets.IsNumber {
		return p.mean()
	}
	return (p.rows - p.loss) / p.rows
}

// OnOwnModel has the sentence for each api.Worth.Verdict.
var OnOwnModel = map[string]*note.Kind{api.Better: note.Better, api.Worse: note.Worse, api.Unknown: note.CannotTell}

// verdict says whether any model is useful, which member is best, and whether the ensemble helps.
func (j judge) verdict() note.List {
	switch {
	case 2*j.unknown > j.rows:
		return note.List{note.WrongColumn.With()}
	case j.joint.rows == 0:
		return note.List{note.Nothing.With()}
	case len(j.ClassRows()) == 1 && (len(j.ranked) < 2 || j.HasOwnModel && j.members[0].loss == 0):
		return note.List{note.OneAnswer.With()}
	case j.isUseless && !j.HasAbsent:
		return slices.Concat(note.List{note.NoBetter.With()}, j.onBestMember(), j.onEnsemble(), j.adviseChoice())
	}
	return slices.Concat(j.onBestMember(), j.onEnsemble(), j.adviseChoice())
}

// findUseless reports whether no member or ensemble is clearly better than the baseline, on rows that could show that.
func (j judge) findUseless() bool {
	if j.joint.rows < minVerdictRows || slices.Min(j.targets.Values) == slices.Max(j.targets.Values) {
		return false
	}
	return !slices.ContainsFunc(j.lines(), func(p *scorer) bool {
		return metric.OverBaseline(j.targets, p.kept).IsSignificant()
	})
}

func (j judge) onBestMember() note.List {
	if len(j.ranked) < 2 || j.HasAbsent {
		return nil
	}
	best := j.ranked[0]
	isClose := func(m *scorer) bool {
		lead := j.lead(best, m)
		return !lead.IsSignificant() || !lead.Matters()
	}
	if slices.ContainsFunc(j.ranked[1:], isClose) {
		return note.List{note.NoBest.With("metric", j.metric)}
	}
	return note.List{note.Best.With("member", best.name, "metric", j.metric)}
}

// onEnsemble compares the ensemble with every member, and else with the user's model. So the sentences cannot disagree.
func (j judge) onEnsemble() (found note.List) {
	if j.IsPartial {
		return nil
	}
	verdicts := map[string][]*scorer{}
	for _, m := range j.ranked {
		verdict := j.ensembleAgainst(m)
		verdicts[verdict] = append(verdicts[verdict], m)
	}
	if len(j.ranked) > 1 && len(verdicts[api.Better]) == len(j.ranked) && !j.HasAbsent {
		return note.List{note.TeamIsBest.With()}
	}
	if beating := verdicts[api.Worse]; beating != nil {
		found = append(found, note.AloneIsBest.With("member", beating[0].name))
		if beating[0] == j.members[0] {
			return found
		}
	}
	if j.canJudgeOwn() {
		found = append(found, OnOwnModel[j.ensembleAgainst(j.members[0])].With())
	}
	return found
}

// showsAnyone reports whether the ensemble without self weight needs a line of its own.
func (j judge) showsAnyone() bool {
	if j.anyone.rows == 0 {
		return false
	}
	shown := minDifference
	if j.targets.IsNumber {
		shown *= j.joint.mean()
	}
	return math.Abs(j.anyone.mean()-j.joint.mean()) > shown || j.isClearlyBetter(j.anyone)
}

func (j judge) isClearlyBetter(ensemble *scorer) bool {
	lead := j.lead(ensemble, j.joint)
	return lead.IsSignificant() && lead.Matters()
}

// adviseChoice recommends --for me or --for anyone if that scores significantly better on these rows.
func (j judge) adviseChoice() note.List {
	if j.anyone.rows == 0 {
		return nil
	}
	audience, ensemble, fix := api.ForAnyone, j.anyone, advice.ForAnyone
	if j.lead(j.personal, j.anyone).Gain() > 0 {
		audience, ensemble, fix = api.ForMe, j.personal, advice.ForMe
	}
	if !j.isClearlyBetter(ensemble) {
		return nil
	}
	score := j.metric.Score(j.targets, ensemble.kept)
	return note.List{note.ChooseFor.With("for", audience, "metric", j.metric, "score", score).WithFix(fix)}
}
