//go:build full || simulate

package scenarios

import (
	"fmt"
	"testing"
)

func TestGeneratedScenariosWithFixedSeeds(t *testing.T) {
	for seed := range uint64(6) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { play(t, generate(seed)) })
	}
}

func TestRenamingKeepsStudentsAndScores(t *testing.T) {
	play(t, `
		ana types data=own hand-out=true drop=true model=tree
		bo types join=ana model=tree
		all calm
		ana renames
		bo renames
		all calm
		ana types
		all calm
	`)
}

func TestTighteningPublishesNoEdit(t *testing.T) {
	play(t, `
		ana types data=own model=tree
		bo types data=own join=ana model=tree
		ana edits add
		ana tightens
		ana clicks model=linear
		all calm
	`)
}
