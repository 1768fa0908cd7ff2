package settings

import (
	"strings"

	"github.com/spf13/pflag"

	"caucus/cluster/state"
)

// fileNames is a comma-separated list flag that also accepts existing files with commas or quotes in their paths, such as
// Ng, Bo.caucus.
type fileNames struct {
	pflag.Value
	pflag.SliceValue
}

func (f fileNames) Set(text string) error {
	paths := existingFiles(strings.Split(text, ","))
	if paths == nil {
		return f.Value.Set(text)
	}
	return f.Value.Set(csvLine(paths))
}

// existingFiles joins neighbouring pieces with commas until each names a file. It returns nil if pieces are left over.
func existingFiles(pieces []string) (paths []string) {
	for len(pieces) > 0 {
		n := len(pieces)
		for n > 0 && !state.Exists(strings.Join(pieces[:n], ",")) {
			n--
		}
		if n == 0 {
			return nil
		}
		paths = append(paths, strings.Join(pieces[:n], ","))
		pieces = pieces[n:]
	}
	return paths
}
