//go:build full

package headless

import (
	"cmp"
	_ "embed"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

//go:embed axe-core.version
var axeVersion string

// Axe returns the script of axe-core, the accessibility checker. It reads it from where .ci/packages installs it.
func Axe(t testing.TB) string {
	t.Helper()
	home, _ := os.UserHomeDir() // without one, reading fails
	version := strings.TrimSpace(axeVersion)
	folder := filepath.Join(cmp.Or(os.Getenv("CAUCUS_CI_CACHE"), filepath.Join(home, ".cache", "caucus-ci")), "axe-core-"+version)
	script, err := os.ReadFile(filepath.Join(folder, "node_modules", "axe-core", "axe.min.js"))
	if err != nil {
		t.Fatalf("this test needs axe-core. Install it with: npm install --prefix %q axe-core@%s", folder, version)
	}
	return string(script)
}
