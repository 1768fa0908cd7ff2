//go:build full

package server_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"caucus/ml"
	"caucus/node"
	"caucus/node/api"
	"caucus/node/nodetest"
	"caucus/tests/simulation"
)

const wideColumns = 1000

// wide predicts the class in its first feature. It fails on a batch that begins with the class failsOn.
type wide struct{ failsOn int }

func (wide) Card() ml.Card {
	card := ml.Card{Kind: "test", Target: "class", Labels: []string{"a", "b"}}
	for j := range wideColumns {
		card.Columns = append(card.Columns, ml.Column{Name: fmt.Sprint("x", j), Max: 1})
	}
	return card
}

func (w wide) Predict(_ context.Context, rows []ml.Row) ([]ml.Prediction, error) {
	out := make([]ml.Prediction, len(rows))
	for i, row := range rows {
		class, _ := row[0].Number()
		out[i].Label = int(class)
	}
	if out[0].Label == w.failsOn {
		return nil, errors.New("out of memory")
	}
	return out, nil
}

func startWide(t *simulation.T, name string, model wide, team ...*node.Node) *node.Node {
	return nodetest.Start(t, node.Config{Name: name, Model: model, Machine: t.Local.MachineWith(t.TempDir())}, team...)
}

func TestMemberThatFailsOnOnePartOfABatchVotesOnTheOthers(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := startWide(t, "ana", wide{failsOn: 0})
		startWide(t, "bo", wide{failsOn: -1}, ana)
		const half = 1100 // one part
		rest := strings.Repeat(",0", wideColumns-1) + "]"
		rows := slices.Concat(slices.Repeat([]string{"[0" + rest}, half), slices.Repeat([]string{"[1" + rest}, half))
		body := `{"patient": true, "wait": "all", "instances": [` + strings.Join(rows, ",") + "]}"

		_, text := ask(t, ana, "POST", "/consensus", body, asOwner(ana))
		var got api.Batch
		if err := json.Unmarshal([]byte(text), &got); err != nil || len(got.Results) != 2*half {
			t.Fatalf("%v: %.300s", err, text)
		}
		if got.Results[half-1].Label != "a" || got.Results[half].Label != "b" {
			t.Errorf("the rows are out of order: %+v", got.Results[half-1:half+1])
		}
		own := got.Votes[0]
		want := slices.Concat(slices.Repeat([]int{-1}, half), slices.Repeat([]int{1}, half))
		if !slices.Equal(own.Labels, want) || own.Outcome != api.OK || own.Reason == "" {
			t.Errorf("ana has %d labels, the outcome %q and the reason %q", len(own.Labels), own.Outcome, own.Reason)
		}
		if got.Status != api.StatusOK || !strings.HasPrefix(got.Summary, "2 of 2 members voted on 2,200 rows") {
			t.Errorf("got the status %q: %s", got.Status, got.Summary)
		}
	})
}
