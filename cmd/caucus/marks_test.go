package main

import (
	"os"
	"path/filepath"
	"testing"

	"caucus/node/addon/evaluate/report"
	"caucus/node/api"
)

func TestMarksReplaceNoOtherTable(t *testing.T) {
	path := filepath.Join(t.TempDir(), "credit.csv")
	if isOtherTable(path) {
		t.Error("a new file is refused")
	}
	if err := saveReport(api.Evaluation{Board: &api.Board{IsMain: true}}, report.Columns{}, path); err != nil || isOtherTable(path) {
		t.Errorf("earlier marks are refused: %v", err)
	}
	if err := os.WriteFile(path, []byte("id,Status\n1,good\n"), 0o600); err != nil || !isOtherTable(path) {
		t.Errorf("a table would be replaced: %v", err)
	}
}
