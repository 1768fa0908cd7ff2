//go:build full

package note_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"caucus/internal/advice"
	"caucus/internal/must"
	"caucus/ml/metric"
	"caucus/node/api"
	"caucus/node/note"
)

var update = flag.Bool("update", false, "rewrite testdata/notes.golden")

// examples returns a value for each name that a sentence uses. With isFull, the optional parts of sentences appear.
func examples(isFull bool) (values []any) {
	values = []any{
		"member", "bo", "best", "ana", "name", "cy", "column", "age", "value", "140", "label", "gout", "example", "flu",
		"target", "price", "for", "anyone", "reason", "it is busy", "problem", "no member is named cy", "who", "bo (busy)",
		"rows", 55, "of", 200, "found", 6, "false_alarms", 3, "least", 20, "labels",
		[]string{"gout", "flu"},
		"metric", metric.AUC, "score", 0.9, "balanced", 0.8, "accuracy", 0.7, "alone", 0.84, "team", 0.88,
		"loss", 0.66, "best_loss", 0.55, "baseline", 0.62,
		"members",
		[]string{"bo"},
		"features",
		[]string{"age"},
		"columns",
		[]string{"age"},
	}
	if !isFull {
		return values
	}
	values = append(values, "members", []string{"bo", "cy"}, "features", []string{"age", "sex"}, "error", 3.2, "own", 7,
		"typo", "agee", "labelled", 12, "without", "cy", "cause", "Their id is not among the lent ids")
	for name := range strings.FieldsSeq("number answers swapped bound frozen silenced measured taught anyone shared " +
		"centroids stand_in persons scored some key pending ids packed empty members_only sent") {
		values = append(values, name, true)
	}
	return values
}

// otherValues has the examples that differ from the usual ones.
var otherValues = map[*note.Kind][]any{
	note.PartOfTeam:      {"members", 2, "of", 3},
	note.ScoredWithout:   {"columns", "age and sex"},
	note.MissesRareClass: {"recalls", `bo recalls 6 of 55 ("gout")`},
	note.RareLabels:      {"recalls", []string{"6 of 55", "0 of 9"}},
}

var (
	trust     = advice.Trust("--trust bo,cy --node localhost:5001", "bo,cy")
	matchByID = advice.MatchByID("id", "id")
)

const withTunnel = "caucus serve --node cy --tunnel srv.us"

// fixes has what the checks may attach to a note.
var fixes = map[*note.Kind][]advice.Advice{
	note.Muted:              {trust, advice.FixWeights},
	note.NotTrusted:         {trust},
	note.Disputed:           {advice.TrustOwnTable("--trust me", "me")},
	note.NotLent:            {matchByID},
	note.OtherTable:         {matchByID},
	note.MatchedByID:        {advice.AskLive},
	note.MissingFeatures:    {advice.Ignore("age"), advice.PrepareFeatures},
	note.MissesRareClass:    {advice.Balance, advice.LowerThreshold},
	note.NoInterval:         {advice.LabelRows},
	note.AssumedProbability: {advice.ReadProbabilities},
	note.OnCentroids:        {advice.SendRows, advice.AskToLend},
	note.SoleRelay:          {advice.OpenTunnel(withTunnel), advice.AskForTunnel},
	note.LostRelay:          {advice.Reconnect(withTunnel), advice.Rejoin(`--join "https://bo.test/#join=TOKEN"`)},
	note.HalfOffline:        {advice.Retire},
	note.ChooseFor:          {advice.ForAnyone, advice.ForMe},
}

// allNotes returns each kind of note, with and without its optional parts, and with each of its fixes.
func allNotes() (all note.List) {
	for _, kind := range note.Catalogue {
		plain := kind.With(slices.Concat(examples(false), otherValues[kind])...)
		full := kind.With(slices.Concat(examples(true), otherValues[kind])...)
		all = append(all, note.List{plain}.Merge(full)...)
		for _, fix := range fixes[kind] {
			all = append(all, plain.WithFix(fix))
		}
	}
	const swap = "predicts flu where your rows have gout. Are its class labels swapped?"
	return append(all, note.Muted.With("members", []string{"bo"}, "swap", swap).WithFix(trust))
}

// wordedBy runs a program that reads a reply, and prints the texts of its notes as JSON.
func wordedBy(t *testing.T, reply api.Noted, command ...string) (texts []string) {
	input, _ := json.Marshal(reply)
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Dir = "../.."
	cmd.Stdin = bytes.NewReader(input)
	cmd.Stderr = t.Output()
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s, which this test needs: %v", command[0], err)
	}
	if err := json.Unmarshal(out, &texts); err != nil || len(texts) != len(reply.Notes) {
		t.Fatalf("%s printed %s: %v", command[0], out, err)
	}
	return texts
}

const (
	inPython = `import json, sys
sys.path.insert(0, "python")
from caucus._advice import notes_of
print(json.dumps([note.text for note in notes_of(json.load(sys.stdin))]))`

	inWebUI = `import { readFileSync } from "node:fs";
const source = readFileSync("node/server/web/assets/advice.js", "base64");
const { wordNote } = await import("data:text/javascript;base64," + source);
const reply = JSON.parse(readFileSync(0, "utf8"));
console.log(JSON.stringify(reply.notes.map((text, i) => wordNote(text, reply.note_details[i]))));`
)

func TestEveryNoteInEveryFrontEnd(t *testing.T) {
	all := allNotes()
	reply := api.NewNoted(all)
	python := wordedBy(t, reply, "python3", "-B", "-c", inPython)
	web := wordedBy(t, reply, "node", "--input-type=module", "--eval", inWebUI)

	var got strings.Builder
	got.WriteString("# Each note as a terminal shows it. = means that another reader gets the same text, and - none.\n")
	for i, n := range all {
		guest := "-"
		for _, text := range (note.List{n}).ForGuest().Texts() {
			guest = text
		}
		fmt.Fprintf(&got, "\n%s (%s)\n  terminal: %s\n", n.Code, reply.NoteDetails[i].Severity, n)
		for _, reader := range [][2]string{{"python:  ", python[i]}, {"web UI:  ", web[i]}, {"guest:   ", guest}} {
			text := reader[1]
			if strings.Contains(text, "--") || strings.Contains(text, "<no value>") || strings.Contains(text, "%!") {
				t.Errorf("%s has a flag, or lacks a value, for %s %s", n.Code, reader[0], text)
			}
			if text == n.String() {
				text = "="
			}
			fmt.Fprintf(&got, "  %s %s\n", reader[0], text)
		}
	}

	const golden = "testdata/notes.golden"
	if *update {
		must.NoError(t, os.WriteFile(golden, []byte(got.String()), 0o644))
	}
	if want, _ := os.ReadFile(golden); string(want) != got.String() {
		t.Errorf("%s is outdated. Run go test -tags full ./node/note -update, and read the difference", golden)
	}
}
