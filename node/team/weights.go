package team

import (
	"cmp"
	"reflect"
	"slices"

	"gonum.org/v1/gonum/floats"

	"caucus/ml"
	"caucus/node/api"
	"caucus/node/input"
	"caucus/node/vote"
	"caucus/node/vote/weight"
)

// Weights is what the last validation found out about the voters, in the form that users see.
type Weights struct {
	api.Weights
	Fingerprint uint64 // View.Fingerprint at that validation
}

// MeanWeights returns the figures of GET /weights. Its weights are those that vote in this view, even if the last
// validation had other voters, or no rows to average over.
func (v *View) MeanWeights() api.Weights {
	out := v.weights.Weights
	out.Worth = v.EnsembleGain()

	hasCounts := slices.ContainsFunc(out.Members, func(m api.MemberWeight) bool { return m.Counts > 0 })
	var counts []float64
	if !hasCounts || v.weights.Fingerprint != v.Fingerprint {
		counts = v.sharesOfAnyRow()
	}
	learned := make([]float64, len(v.Voters))
	for j, m := range v.Voters {
		learned[j] = weight.Weigh(api.Learnt, vote.Ballot{}, m.Factors).Weight
	}
	if v.IsFixed() {
		out.Method = api.Auto
		out.Reason = api.FixedReason
	}
	out.Members = make([]api.MemberWeight, len(v.Voters))
	for j, m := range v.Voters {
		w := &out.Members[j]
		if i := slices.IndexFunc(v.weights.Members, func(w api.MemberWeight) bool { return w.Node == string(m.ID) }); i >= 0 {
			*w = v.weights.Members[i]
		}
		w.Node = string(m.ID)
		w.Name = m.Name
		w.Model = m.Kind
		w.Weight = learned[j] / cmp.Or(floats.Sum(learned), 1)
		w.IsMuted = v.Learned.IsMuted(m)
		w.CopyOf = v.CopyOf(m)
		if counts != nil {
			w.Counts = counts[j]
		}
	}
	return out
}

// LabelledScore returns how m did on the labelled rows in the last validation, or nil if it was not scored.
func (v *View) LabelledScore(m *Member) *api.LabelledScore {
	i := slices.IndexFunc(v.weights.Members, func(w api.MemberWeight) bool { return w.Node == string(m.ID) })
	if i < 0 || m.OtherTask != "" {
		return nil
	}
	w := v.weights.Members[i]
	measured := api.UpperBound{Correct: w.Correct, Counted: w.Counted, Error: w.Error}
	if w.Counted == 0 && w.AtMost != nil {
		measured = *w.AtMost
	}
	if measured.Counted == 0 {
		return nil
	}
	score := &api.LabelledScore{Rows: measured.Counted, IsBound: w.Counted == 0}
	if v.Self.Number != nil {
		score.Error = &measured.Error
		return score
	}
	score.Accuracy = new(float64(measured.Correct) / float64(measured.Counted))
	if !score.IsBound {
		low, high := ml.Wilson(*score.Accuracy, float64(score.Rows))
		score.Range = []float64{low, high}
	}
	return score
}

// sharesOfAnyRow returns each voter's share of a prediction for a row that is equally near to all training rows.
func (v *View) sharesOfAnyRow() []float64 {
	anywhere := input.Rows{Names: v.Self.Names, Values: []ml.Row{make(ml.Row, len(v.Self.Columns))}}
	similarity := v.Similarity().Locate(anywhere, nil)[0].Weights
	neutral := vote.Ballot{Probabilities: slices.Repeat([]float64{1 / float64(len(v.Labels))}, len(v.Labels))}
	votes := slices.Repeat([]vote.Ballot{{Abstain: "it cannot vote"}}, len(v.Voters))
	for j, m := range v.Voters {
		f := m.Factors
		f.Similarity = similarity[j]
		if j == 0 {
			f.OwnRowScore = 1
		}
		if m.CanVote() && !m.IsDown() {
			neutral.TableID = m.TableID
			neutral.PoolID = m.PoolID
			votes[j] = weight.Weigh(api.Auto, neutral, f)
		}
	}
	weight.ShareAmongCopies(votes)
	cast := weight.Combiner{Formula: v.Formula(), Method: api.Auto, For: v.For}.Combine(votes).Weights
	shares := make([]float64, len(votes))
	for j, b := range votes {
		if b.Abstain == "" {
			shares[j] = cast[0]
			cast = cast[1:]
		}
	}
	return shares
}

// CopyOf names another member that has the same model as m, or returns "". Of several copies, each names the next one.
func (v *View) CopyOf(m *Member) string {
	for _, other := range v.Members[slices.Index(v.Members, m)+1:] {
		if m.CopyID != 0 && other.CopyID == m.CopyID {
			return other.Name
		}
	}
	return ""
}

// MayBeCopyOf reports whether the cards of two members show the same model type and table. An app never does, since its
// card says neither.
func (m *Member) MayBeCopyOf(other *Member) bool {
	if !m.CanVote() || !other.CanVote() || m.Rows == 0 || m.OwnCode || other.OwnCode {
		return false
	}
	if m.Card.Kind != other.Card.Kind || m.Rows != other.Rows {
		return false
	}
	// Tables without a digest are compared by their cards, including the scores, since ranges and medians are rounded.
	isSameCard := m.Accuracy == other.Accuracy && reflect.DeepEqual(m.Number, other.Number) &&
		reflect.DeepEqual(m.Columns, other.Columns)
	return isSameCard || m.TableID != 0 && m.TableID == other.TableID
}
