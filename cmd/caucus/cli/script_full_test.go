//go:build full

package cli

import (
	"fmt"
	"net"
	"os"
	"testing"

	"caucus/cluster/identity"
	"caucus/internal/must"
)

func TestScriptVariations(t *testing.T) {
	runScripts(t, "testdata/full", map[string]string{"QUIET": quietAddress(t), "FROZEN": frozenLink(t)})
}

// frozenLink returns a join link whose port takes connections, but never answers.
func frozenLink(t *testing.T) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	must.NoError(t, err)
	t.Cleanup(func() { l.Close() })
	return identity.Link{URL: "http://" + l.Addr().String(), Token: new(identity.NewToken())}.String()
}

// quietAddress returns a free address for one script to use twice. Its port is too low for the system to give it to others.
func quietAddress(t *testing.T) string {
	for port := 21000 + os.Getpid()%10000; port < 32768; port++ {
		if l, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", port)); err == nil {
			defer l.Close()
			return l.Addr().String()
		}
	}
	t.Fatal("no port below 32768 is free")
	return ""
}
