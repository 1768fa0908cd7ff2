package pack

import (
	"encoding/json"
	"fmt"

	"caucus/node/lend"
)

// A small file must not need much memory, so its models have a limit together.
const (
	freeUnpacked = 64 << 20 // bytes in any file: two copies of the largest size
	mostGrowth   = 10       // more for each byte of the file; trees, forests and boosting grew 2.4 to 4.4 times
)

// checkUnpacked counts the bytes of all models, before any is kept. size is that of the file.
func (f file) checkUnpacked(size int) error {
	limit := freeUnpacked + mostGrowth*int64(size)
	left := limit
	for _, text := range f.Members {
		var m struct{ Model []byte }
		_ = json.Unmarshal(text, &m) // who reads a damaged member finds that out
		left -= lend.Unpacked(m.Model, left)
		if left < 0 {
			return fmt.Errorf("the packed team is too large: in a file of this size, its models may have %d MB unpacked. "+
				"Pack fewer or smaller ones, such as --model boost", limit>>20)
		}
	}
	return nil
}
