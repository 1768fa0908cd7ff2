// Package caucus has the version of the program, and its example.
package caucus

import (
	"fmt"
	"slices"
	"strings"
)

// Version is the next release, or the newest one. 0.1.0 was commit 012c680, 0.2.0 b1f4d12, 0.3.0 a0f57b5,
// 0.4.0 41b3dda, 0.5.0 e0d821b, and 0.6.0 09c9ffa3.
const Version = "0.7.0"

// Repository is the public address of the repository that the program was built from, if the build knew one.
// See python/wheel.py.
var Repository string

// Wheels is the address of the list of this release's wheels, if the program is a release on GitHub.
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

// CompareVersions is below 0 if a is older than b. Only the three numbers count: 0, 2 and 1 of v0.2.1+gab12cd3.
func CompareVersions(a, b string) int {
	var x, y [3]int
	fmt.Sscanf(strings.TrimPrefix(a, "v"), "%d.%d.%d", &x[0], &x[1], &x[2]) // what is no number counts as 0
	fmt.Sscanf(strings.TrimPrefix(b, "v"), "%d.%d.%d", &y[0], &y[1], &y[2])
	return slices.Compare(x[:], y[:])
}
