package consensus

import (
	"fmt"
	"hash/crc32"

	"caucus/node/team"
)

// A table may be sent in several requests. Each reply has the hashes of the models, and the next request repeats them.

// ModelHash extends team.Profile.ModelHash. It tells apart two built-in models with equal scores, by how much they rely on
// each feature.
func ModelHash(m *team.Member) string {
	hash := m.ModelHash()
	if m.IsBuiltIn() && m.Facts != nil {
		hash = crc32.Update(hash, crc32.IEEETable, fmt.Append(nil, m.Facts.Relies))
	}
	return fmt.Sprintf("%08x", hash)
}

// ModelHashes returns the ModelHash of each member that can vote, by name.
func ModelHashes(v *team.View) map[string]string {
	hashes := map[string]string{}
	for _, m := range v.Voters {
		if m.CanVote() && !m.IsExcluded() {
			hashes[m.Name] = ModelHash(m)
		}
	}
	return hashes
}

// ChangedModels returns Options.LeftOut for the members whose hashes differ from those of the first rows. Their
// predictions would mix the votes of two models.
func ChangedModels(v *team.View, first map[string]string) map[string]string {
	reasons := map[string]string{}
	for _, m := range v.Voters {
		if hash := first[m.Name]; hash != "" && m.CanVote() && hash != ModelHash(m) {
			reasons[m.Name] = "it has changed its model since the first rows"
		}
	}
	return reasons
}
