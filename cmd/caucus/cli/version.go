package cli

import (
	"fmt"
	"runtime"

	"github.com/spf13/cobra"

	"caucus"
)

// commit is set by the linker in builds between two releases. See python/tools/binary.py.
var commit string

// version returns the number of the release, such as 1.2.3, or 1.2.3+g1a2b3c4 between two of them.
func version() string {
	if commit != "" {
		return caucus.Version + "+" + commit
	}
	return caucus.Version
}

func versionLine() string {
	return fmt.Sprintf("caucus %s %s %s/%s\n", version(), runtime.Version(), runtime.GOOS, runtime.GOARCH)
}

func versionCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Print the version",
		Args:  cobra.NoArgs,
		Run: func(*cobra.Command, []string) {
			fmt.Print(versionLine())
		},
	}
}
