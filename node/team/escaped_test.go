package team

import (
	"fmt"
	"testing"

	"caucus/ml"
	"caucus/ml/table"
)

func TestOlderMembersGetTheirOwnFormulaEscapes(t *testing.T) {
	card := func(words ...string) ml.Card {
		return ml.Card{Labels: words, Columns: []ml.Column{{Name: "swab", Text: true, Values: words}}}
	}
	cell := table.Form{Text: true}.Cell
	rows := []ml.Row{{cell("'+ve")}, {cell("+ve")}, {ml.ParseCell("'+ve")}, {cell("'-rare")}}
	own := Card{Card: card("+ve")}
	for _, spelling := range []string{"'+ve", "+ve"} {
		member := card(spelling)
		want := fmt.Sprintf("[[%s] [%[1]s] [%[1]s] ['-rare]]", spelling)
		if got := fmt.Sprint(withEscapesOf(member.Columns, rows)); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
		if got := own.withEscapesOf(member); got.Labels[0] != spelling || got.Columns[0].Values[0] != spelling {
			t.Errorf("a member with %s gets %v", spelling, got.Card)
		}
	}
}
