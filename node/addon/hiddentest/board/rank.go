package board

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"

	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/node/api"
)

// referenceName matches the names that a reader could take for Board.Together or Board.Always. Scripts join
// on the names in the CSV file, so "ensemble" and "baseline" stay as they are: their rank tells them from those rows.
var referenceName = regexp.MustCompile(`(?i)\b(together|always)\b`)

// rank sorts the leaderboard, assigns ranks and formats the scores. Equal scores share a rank. A member's short id is
// appended to its name if that matches referenceName, or if another member has the same name. In the second case, the
// test's owner (whose id is organiser) keeps the plain name.
func rank(board *api.Board, organiser string, isExact bool) {
	loss := func(e api.Entry) float64 {
		if board.IsNumber {
			return e.Figure
		}
		return -e.Figure
	}
	entries := board.Entries
	slices.SortFunc(entries, func(a, b api.Entry) int {
		return cmp.Or(
			cmp.Compare(a.Reason, b.Reason),
			cmp.Compare(loss(a), loss(b)),
			cmp.Compare(a.Name, b.Name),
			cmp.Compare(a.Node, b.Node),
		)
	})
	names := map[string]int{}
	for i, e := range entries {
		names[e.Name]++
		switch {
		case e.Reason != "":
		case i > 0 && e.Figure == entries[i-1].Figure:
			entries[i].Rank = entries[i-1].Rank
		default:
			entries[i].Rank = i + 1
		}
	}
	for i := range entries {
		e := &entries[i]
		isNamesake := names[e.Name] > 1 && e.Node != organiser
		if isNamesake || referenceName.MatchString(e.Name) {
			e.Name += " (" + identity.ID(e.Node).Short() + ")"
		}
		if e.Rank > 0 {
			e.Figure, e.Text = formatScore(e.Figure, board, isExact)
		}
	}
}

// formatScore returns an accuracy or a mean absolute error with its text. Unless isExact, both have only two digits.
func formatScore(figure float64, board *api.Board, isExact bool) (float64, string) {
	switch {
	case board.IsNumber && isExact:
		return figure, ml.Thousands(ml.Number(ml.RoundSignificant(figure, 4)).String())
	case board.IsNumber:
		figure = ml.RoundSignificant(figure, 2)
		return figure, ml.Thousands(ml.Number(figure).String())
	case isExact && board.Rows > 1000: // each row shows
		return figure, fmt.Sprintf("%.2f%%", 100*figure)
	case isExact:
		return figure, fmt.Sprintf("%.1f%%", 100*figure)
	}
	figure, _ = strconv.ParseFloat(fmt.Sprintf("%.2f", figure), 64)
	return figure, fmt.Sprintf("%.0f%%", 100*figure)
}

// addIntervals gives each accuracy its 95% confidence interval. That follows from the figure as it is shown, and so reveals
// no more about the labels. That of a mean absolute error would.
func addIntervals(board *api.Board, independentRows int) {
	for i, e := range board.Entries {
		if e.Rank > 0 && !board.IsNumber {
			low, high := ml.Wilson(e.Figure, float64(independentRows))
			board.Entries[i].Interval = [2]float64{math.Floor(100*low) / 100, math.Ceil(100*high) / 100}
		}
	}
}
