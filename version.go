// Package caucus provides the version of the binary, and where to install it from.
package caucus

import (
	"fmt"
	"slices"
	"strings"
)

// Version is the next release, or the newest one.
const Version = "0.12.0"

// Repository is the public address of the repository that the program was built from, if the build knew one.
// See python/tools/binary.py.
var Repository string

// Wheels is the URL of a pip requirements file that lists this release's wheels. It is set only in GitHub releases.
var Wheels string

// InstallLine returns the command that installs the program, or "" without a Repository. It suits any system.
func InstallLine() string {
	if Wheels != "" {
		return "pip install -r " + Wheels
	}
	if Repository == "" {
		return ""
	}
	return "pip install git+" + Repository
}

// CompareVersions returns -1, 0 or 1 if a is older than, equal to or newer than b. It ignores suffixes such as +gab12cd3.
func CompareVersions(a, b string) int {
	var x, y [3]int
	fmt.Sscanf(strings.TrimPrefix(a, "v"), "%d.%d.%d", &x[0], &x[1], &x[2]) // parts that do not parse stay 0
	fmt.Sscanf(strings.TrimPrefix(b, "v"), "%d.%d.%d", &y[0], &y[1], &y[2])
	return slices.Compare(x[:], y[:])
}
