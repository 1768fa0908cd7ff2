package scoredtable

import (
	"slices"

	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/team"
)

// ensembleOf returns the options and models of a round, whether the request or this node's settings chose them.
func ensembleOf(r *consensus.Round, withHashes bool) *api.Ensemble {
	o := r.Options
	e := &api.Ensemble{Method: o.Method, For: o.For, Here: o.Here, Live: o.Live, Thresholds: o.Threshold.Classes}
	e.Models = consensus.ModelHashes(r.View)
	if !withHashes {
		for name := range e.Models {
			e.Models[name] = ""
		}
	}
	e.Weights = api.FixedWeights{}
	for _, m := range r.View.Voters {
		if m.Fixed != nil {
			e.Weights[m.Name] = *m.Fixed
		}
	}
	return e
}

// leftOut returns consensus.Options.LeftOut for a later chunk of a file. A new member was not among the recipients that
// the web UI has named for an upload.
func leftOut(view *team.View, q api.Table) map[string]string {
	reasons := consensus.ChangedModels(view, q.Models)
	for _, m := range view.Voters {
		if q.InProcess && q.Members != nil && !slices.Contains(q.Members, m.Name) {
			reasons[m.Name] = "it has joined since the first rows"
		}
	}
	return reasons
}
