package labels

import (
	"hash/crc32"
	"math/rand/v2"
	"slices"

	"caucus/node/input"
)

// maxTableRows limits the rows of one table that are in memory. Store.Add chooses among them.
const maxTableRows = 10 * maxStored

// sampleRows returns a table's rows that have a target, and how many it has left out. Of more than maxTableRows it
// takes a reservoir sample, which is the same each time.
func sampleRows(table *input.TableReader) (rows []Packed, left int, err error) {
	chance := rand.New(rand.NewPCG(1, 1))
	for part, err := range table.All() {
		if err != nil {
			return nil, 0, err
		}
		for i, label := range part.Truth {
			if label == "" {
				continue
			}
			index := len(rows)
			if index < maxTableRows {
				rows = append(rows, Packed{})
			} else {
				left++
				index = chance.IntN(maxTableRows + left)
			}
			if index < maxTableRows {
				rows[index] = Row{Features: part.ValuesByName(i), Label: label}.Pack()
			}
		}
	}
	return rows, left, nil
}

// maxImages limits the images of one table. Each takes 20 KB as a labelled row.
const maxImages = 3000

// sampleImages keeps maxImages cells of a column of images, chosen by hash. It sets the other cells to "", and returns
// how many those are.
func sampleImages(cells []string) (emptied int) {
	if len(cells) <= maxImages {
		return 0
	}
	hashes := make([]uint32, len(cells))
	for i, cell := range cells {
		hashes[i] = crc32.ChecksumIEEE([]byte(cell))
	}
	last := slices.Sorted(slices.Values(hashes))[maxImages-1]
	for i, hash := range hashes {
		if hash > last {
			cells[i] = ""
			emptied++
		}
	}
	return emptied
}
