package report_test

import (
	"strings"
	"testing"
	"time"

	"caucus/node/api"
	"caucus/node/scoring/report"
)

func TestLeaderboardExportStripsControlCharacters(t *testing.T) {
	const text = "a\x1b[2J\u009b\u202e\rb"
	board := &api.Board{Keeper: text, Target: text, Rows: 10, Note: text, Entries: []api.Entry{
		{Name: text, Model: text, Rank: 1, Text: text, Note: text}, {Name: "\x1b=1+1", Reason: text},
	}}
	board.Together, board.Always = &api.Reference{Name: text, Text: text}, &api.Reference{Name: text, Text: text}
	for _, ending := range []string{".csv", ".html"} {
		file, err := report.LeaderboardFile(board, ending, "0.7.0", time.Time{})
		if got := string(file); err != nil || strings.ContainsAny(got, "\x1b\u009b\u202e\r") || strings.Contains(got, ",=1") || !strings.Contains(got, "a[2Jb") {
			t.Errorf("%s: %v\n%q", ending, err, got)
		}
	}
}
