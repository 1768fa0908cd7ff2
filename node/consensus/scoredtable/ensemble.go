package scoredtable

import (
	"fmt"
	"hash/crc32"
	"slices"

	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/team"
)

// ensembleOf returns the options and models of a round, whether the request or this node's settings chose them.
func ensembleOf(r *consensus.Round, withHashes bool) *api.Ensemble {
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
		if withHashes {
			e.Models[m.Name] = ModelHash(m)
		}
	}
	return e
}

// leftOut returns consensus.Options.LeftOut for a later chunk of a file. The column of a member with another model would
// mix the votes of two. A new member was not among the recipients that the web UI has named for an upload.
func leftOut(view *team.View, q api.Table) map[string]string {
	reasons := map[string]string{}
	for _, m := range view.Voters {
		switch hash := q.Models[m.Name]; {
		case hash != "" && m.CanVote() && hash != ModelHash(m):
			reasons[m.Name] = "it has changed its model since the first rows"
		case q.InProcess && q.Members != nil && !slices.Contains(q.Members, m.Name):
			reasons[m.Name] = "it has joined since the first rows"
		}
	}
	return reasons
}

// ModelHash extends team.Profile.ModelHash. It tells apart two built-in models with equal scores, by how much they rely on
// each feature.
func ModelHash(m *team.Member) string {
	hash := m.ModelHash()
	if m.IsBuiltIn() && m.Facts != nil {
		hash = crc32.Update(hash, crc32.IEEETable, fmt.Append(nil, m.Facts.Relies))
	}
	return fmt.Sprintf("%08x", hash)
}
