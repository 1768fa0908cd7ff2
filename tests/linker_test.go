package tests

import (
	"regexp"
	"strings"
	"testing"
)

// The linker ignores -X for a variable that does not exist, so a release would silently lack its commit or its URL.
func TestLinkerFlagsNameVariables(t *testing.T) {
	flag := regexp.MustCompile(`-X caucus/?([\w/]*)\.(\w+)=`)
	var count int
	for name, script := range readFiles(`^(Makefile|Dockerfile|python/tools/.*\.py)$`) {
		for _, found := range flag.FindAllStringSubmatch(script, -1) {
			count++
			folder := strings.TrimPrefix(found[1]+"/", "/")
			declaration := regexp.MustCompile(`(?m)^var ` + found[2] + `( string| = ")`)
			var isDeclared bool
			for _, source := range readFiles(`^` + folder + `\w+\.go$`) {
				isDeclared = isDeclared || declaration.MatchString(source)
			}
			if !isDeclared {
				t.Errorf("%s has %s, but that package declares no such string", name, found[0])
			}
		}
	}
	if count == 0 {
		t.Error("found no -X flag")
	}
}
