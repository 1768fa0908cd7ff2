package scoredtable

import (
	"fmt"
	"hash/crc32"

	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/team"
)

// ensembleOf returns the options and models of a round, whether the request or this node's settings chose them.
func ensembleOf(r *consensus.Round) *api.Ensemble {
	o := r.Options
	e := &api.Ensemble{Method: o.Method, For: o.For, Here: o.Here, Live: o.Live, Thresholds: o.Threshold.Classes}
	e.Models = map[string]string{}
	e.Weights = api.FixedWeights{}
	for _, m := range r.View.Voters {
		if m.Fixed != nil {
			e.Weights[m.Name] = *m.Fixed
		}
		if !m.CanVote() || m.IsExcluded() {
			continue
		}
		e.Models[m.Name] = ""
		if o.IsOwner {
			e.Models[m.Name] = modelHash(m)
		}
	}
	return e
}

// changedModels returns the voters whose model is not the one that has predicted a file's earlier rows, as
// consensus.Options.LeftOut. Their column would otherwise mix the votes of two models.
func changedModels(view *team.View, earlier map[string]string) map[string]string {
	changed := map[string]string{}
	for _, m := range view.Voters {
		if hash := earlier[m.Name]; hash != "" && m.CanVote() && hash != modelHash(m) {
			changed[m.Name] = "it has changed its model since the first rows"
		}
	}
	return changed
}

// modelHash also tells apart two built-in models with equal scores, by how much they rely on each feature.
func modelHash(m *team.Member) string {
	hash := m.ModelHash()
	if m.IsBuiltIn() && m.Facts != nil {
		hash = crc32.Update(hash, crc32.IEEETable, fmt.Append(nil, m.Facts.Relies))
	}
	return fmt.Sprintf("%08x", hash)
}
