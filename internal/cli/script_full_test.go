//go:build full

package cli

import (
	"fmt"
	"net"
	"os"
	"testing"
)

func TestScriptVariations(t *testing.T) {
	runScripts(t, "testdata/full", map[string]string{"QUIET": quietAddress(t)})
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
