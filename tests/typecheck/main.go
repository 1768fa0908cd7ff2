//go:build lint

// Typecheck reports the type errors of Caucus and its quick tests on other systems:
//
//	go run -tags lint ./tests/typecheck darwin
//
// It reads all libraries from source, which is much faster than compiling them for that system.
package main

import (
	"log"
	"os"

	"golang.org/x/tools/go/packages"
)

func main() {
	log.SetFlags(0)
	for _, system := range os.Args[1:] {
		env := append(os.Environ(), "GOOS="+system, "CGO_ENABLED=0")
		loaded, err := packages.Load(&packages.Config{Mode: packages.LoadAllSyntax, Tests: true, Env: env}, "caucus/...")
		if err != nil {
			log.Fatal(err)
		}
		if packages.PrintErrors(loaded) > 0 {
			log.Fatalf("Caucus does not compile for %s.", system)
		}
	}
}
