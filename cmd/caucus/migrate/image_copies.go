package migrate

import (
	"caucus/ml"
	"caucus/ml/rowmatch"
)

// numberImageCopies gives ids to the labelled copies of one image. Releases before 0.8.0 told them apart by their paths,
// so the next addition would merge them.
func numberImageCopies(f *folder) {
	key := []byte(f.secrets.Key.HashKey())
	f.editLabels(func(rows []labelledRow) (isChanged bool) {
		copies := map[string]int{}
		for _, r := range rows {
			if r.Features[ml.FirstEmbeddingColumn].IsUnknown() {
				continue
			}
			content := r.row().Pack().Content()
			copies[content]++
			if copies[content] > 1 && !r.hasID() {
				r.Features[idColumn] = ml.Text(rowmatch.SecretID(key, content, copies[content]))
				isChanged = true
			}
		}
		return isChanged
	})
}
