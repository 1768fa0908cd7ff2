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

// modelHash also tells apart two built-in models with equal scores, by how much they rely on each feature.
func modelHash(m *team.Member) string {
	hash := m.ModelHash()
	if m.IsBuiltIn() && m.Facts != nil {
		hash = crc32.Update(hash, crc32.IEEETable, fmt.Append(nil, m.Facts.Relies))
	}
	return fmt.Sprintf("%08x", hash)
}
