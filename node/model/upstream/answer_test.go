package upstream

import (
	"fmt"
	"math"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"caucus/ml"
	"caucus/node/model/upstream/wire"
)

func TestAnExactClassWinsOverOtherSpellings(t *testing.T) {
	for _, labels := range [][]string{{" <=50K", " >50K"}, {"a", "A", " a", "a "}, {"0.25", "0.75"}, {"a", "[a]"}, {" 1", " 0"}} {
		var reply atomic.Value
		reply.Store(labels[0])
		server := serve(t, func(w http.ResponseWriter, _ *http.Request) { w.Write(wire.ToJSON(reply.Load())) })
		m := mustOpen(t, server.URL+"/predict", Options{Labels: labels})
		for _, label := range labels {
			reply.Store(label)
			if got := says(t, m, ""); got != label {
				t.Errorf("%q among %q is read as %q", label, labels, got)
			}
		}
	}
}

func TestAnUnreadableReplyIsNotBlamedOnTheRequest(t *testing.T) {
	app := serve(t, func(w http.ResponseWriter, r *http.Request) {
		if !r.URL.Query().Has("wait") {
			http.Error(w, `{"error":"wait is missing"}`, http.StatusBadRequest)
			return
		}
		fmt.Fprint(w, `{"churns":false,"churn_probability":0.07,"threshold":0.5}`)
	})
	if notes := fmt.Sprint(mustOpen(t, app.URL+"/predict", optionsFor(t, visits())).Notes()); !strings.Contains(notes, "--reply '$.churns'") {
		t.Error(notes)
	}
}

// The two rows of format detection get certain predictions, whose replies fit two readings.
func TestOtherRepliesSettleAnAmbiguousOne(t *testing.T) {
	probability := func(wait float64) float64 { return min(max((wait-20)/60, 0), 1) }
	for name, c := range map[string]struct {
		classes [2]string
		reply   func(p float64) string
	}{
		"a class with its score": {[2]string{"0.0", "1.0"}, func(p float64) string { return fmt.Sprintf("[%.1f,%.2f]", math.Round(p), max(p, 1-p)) }},
		"classes 1 and 2":        {[2]string{"1.0", "2.0"}, func(p float64) string { return fmt.Sprintf("[%.1f,%.2f]", 1+math.Round(p), max(p, 1-p)) }},
		"two probabilities":      {[2]string{"0", "1"}, func(p float64) string { return fmt.Sprintf("[%.2f,%.2f]", 1-p, p) }},
		"one probability":        {[2]string{"1", "2"}, func(p float64) string { return fmt.Sprintf("%.2f", max(p, 0.01)) }},
		"only the class":         {[2]string{"1", "2"}, func(p float64) string { return fmt.Sprintf("%.1f", 1+math.Round(p)) }},
	} {
		o := optionsFor(t, strings.NewReplacer("stays", c.classes[0], "leaves", c.classes[1]).Replace(visits()))
		m := mustOpen(t, serve(t, waitApp("wait", func(wait float64) string { return c.reply(probability(wait)) })).URL, o)
		for wait, want := range map[float64]int{0: 0, 21: 0, 40: 0, 60: 1, 100: 1} {
			p, err := m.Predict(t.Context(), []ml.Row{numbers(5, wait, 5)})
			if err != nil || p[0].Abstain != "" || p[0].Label != want || m.Notes() != nil {
				t.Errorf("%s: %s is read as %+v, %v; notes %q", name, c.reply(probability(wait)), p, err, m.Notes())
			}
		}
	}
}
