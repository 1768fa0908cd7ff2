// Package tests checks the project as a whole: its imports, its manual, Compose, and what earlier releases stored.
package tests

import (
	"log"
	"os"
	"testing"
)

// TestMain runs the tests at the top of the project, where people type its commands.
func TestMain(m *testing.M) {
	if err := os.Chdir(".."); err != nil {
		log.Fatal(err)
	}
	m.Run()
}
