package pack

import (
	"encoding/json"
	"fmt"

	"caucus/node/addon/lend"
)

// All models in a pack share one memory limit, as a defence against decompression bombs. A limit on the compression ratio
// would refuse good files: a bayes model with 240 labels unpacks to 97 times its size, which is only 10 MB.
const (
	baseMemory = 400 << 20 // bytes allowed for any file, however small
	maxGrowth  = 16        // extra memory allowed per byte of the file; enough for forests, which compress worst
)

// checkMemory refuses a file whose models would need too much memory, without loading them. size is the file's length.
func (f file) checkMemory(size int) error {
	limit := baseMemory + maxGrowth*int64(size)
	left := limit
	for _, text := range f.Members {
		var m struct{ Model []byte }
		_ = json.Unmarshal(text, &m) // ignore the error: file.facts reports damaged members
		left -= lend.MemoryOf(m.Model, left)
		if left < 0 {
			return fmt.Errorf("the packed team is too large: its models need more than %d MB of memory. "+
				"Pack fewer or smaller ones, such as --model boost", limit>>20)
		}
	}
	return nil
}
