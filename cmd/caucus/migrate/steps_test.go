package migrate

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"caucus/cluster/ledger"
	"caucus/cluster/membership"
	"caucus/cluster/state"
	"caucus/cmd/caucus/settings"
	"caucus/internal/must"
	"caucus/ml"
	"caucus/node/addon/hiddentest/split"
	"caucus/node/addon/labels"
	"caucus/node/scoring/sample"
	"caucus/node/team"
)

var discard = slog.New(slog.DiscardHandler)

// fixture returns a file of a stored node.
func fixture(file string) string {
	text, err := os.ReadFile(filepath.Join(stored, file))
	if err != nil {
		panic(err)
	}
	return string(text)
}

// secretOf returns the secret.json of a stored node, with another format number.
func secretOf(node string, format int) string {
	return regexp.MustCompile(`"format":\d+`).ReplaceAllString(fixture(node+"/secret.json"), fmt.Sprint(`"format":`, format))
}

func fromSettings(read func(*settings.Last) any) func(*testing.T, *state.Folder) any {
	return func(_ *testing.T, f *state.Folder) any { return read(settings.ReadLast(f)) }
}

func fromFile(file string) func(*testing.T, *state.Folder) any {
	return func(t *testing.T, f *state.Folder) any { return contentOf(t, f.Path(""))[file] }
}

func openLabels(t *testing.T, f *state.Folder) *labels.Store {
	store, err := labels.Open(f, labels.Config{}, discard)
	must.NoError(t, err)
	return store
}

// checkBudget asks whether a new row may leave, after a further start.
func checkBudget(t *testing.T, f *state.Folder) any {
	must.NoError(t, Folder(f))
	return sample.Budget{Folder: f, Target: "Queen"}.Check(sample.Keys{Cells: []uint64{5}, Features: []uint64{6}})
}

// imageRow returns a labelled image as releases before 0.8.0 stored it.
func imageRow(path string) string {
	return fmt.Sprintf(`{"features":{%q:0.5,%q:%q},"label":"cup"}`+"\n", ml.FirstEmbeddingColumn, ml.ImageColumn().Name, path)
}

// stepCases has at least one fixture for each step. read gets the result through the package that owns the files, where
// that is possible without a node.
var stepCases = []struct {
	name, fixture string
	edits         files
	read          func(*testing.T, *state.Folder) any
	want          string
}{
	{
		name: "serve.json becomes settings with a class target", fixture: "0.1.0/state/nodes/ana",
		read: fromSettings(func(l *settings.Last) any {
			return []any{l.Effective.Without(settings.Data).Flags(), filepath.Base(l.Effective.Data), l.As, l.Notes}
		}),
		want: "[ --label friendly --listen 127.0.0.1:5301 --model tree --name ana pets.csv labels []]",
	},
	{
		name: "a damaged serve.json gives the strictest settings", fixture: "0.1.0/state/nodes/ana",
		edits: files{"serve.json": `["--data=`},
		read:  fromSettings(func(l *settings.Last) any { return l.Effective.Restrictions().Flags() }),
		want:  " --groups 0 --here --members-only",
	},
	{
		name: "names that a table overrode are left out", fixture: "0.2.0/state/nodes/ana",
		edits: files{settingsFile: "data: /tmp/a.csv\ndrop: price\nlabel-names: no,yes"},
		read: fromSettings(func(l *settings.Last) any {
			return []any{l.Effective.LabelNames, l.Effective.Drop, len(l.Script.Lines)}
		}),
		want: "[[] [price] 1]",
	},
	{
		name: "a node without any setting is not damaged", fixture: "0.2.0/state/nodes/ana",
		edits: files{settingsFile: "{}"},
		read:  fromSettings(func(l *settings.Last) any { return []any{l.Effective.Here, l.WasServed(), l.Notes} }),
		want:  "[false true []]",
	},
	{
		name: "a config file keeps dropping columns of a typed table", fixture: "0.5.0/state/nodes/ana",
		edits: files{
			"c.yaml":     "data: other.csv\ndrop: taster",
			settingsFile: "config: DIR/c.yaml\ndata: /tmp/tea/tea.csv",
			foundFile:    `{"spare":{"data":"/tmp/tea/tea.csv","drop":"taster"}}`,
		},
		read: fromSettings(func(l *settings.Last) any { return l.Effective.Drop }),
		want: "[taster]",
	},
	{
		name: "a node beside an unnamed teammate is a script's", fixture: "0.3.0/state/nodes/ana",
		edits: files{"../node/secret.json": fixture("0.3.0/state/nodes/ana/secret.json"), "../node/serve.yaml": "model: svm"},
		read:  fromSettings(func(l *settings.Last) any { return len(l.Script.Lines) }),
		want:  "1",
	},
	{
		name: "a consent is bound to the team", fixture: "0.11.0/state/nodes/teacher",
		read: fromSettings(func(l *settings.Last) any {
			return []any{len(l.Scopes()), l.Scopes()[settings.HandOut].Team == string(membership.TagOf(l.Token))}
		}),
		want: "[1 true]",
	},
	{
		name: "shared labelled rows stay shared with the team", fixture: "0.11.0/state/nodes/teacher",
		edits: files{"labels.jsonl": `{"features":{"a":1},"label":"x","scope":"team"}` + "\n"},
		read:  func(t *testing.T, f *state.Folder) any { return openLabels(t, f).Labels().Shared },
		want:  "1",
	},
	{
		name: "a node alone is no script's", fixture: "0.3.0/state/nodes/ana",
		read: fromSettings(func(l *settings.Last) any { return []any{len(l.Script.Lines), l.Defaults.Flags()} }),
		want: "[0 ]",
	},
	{
		name: "the hidden test of 0.6.0 keeps its table and leaderboards", fixture: "0.6.0/state/nodes/teacher",
		read: func(t *testing.T, f *state.Folder) any {
			s, err := split.Peek(f)
			must.NoError(t, err)
			return []any{s.HandsOut, s.Provisional != "", len(s.Tables), len(s.Tables[0].Drawn), len(s.Tests)}
		},
		want: "[true true 1 48 2]",
	},
	{
		name: "a node of 0.2.0 keeps predicting for anyone", fixture: "0.2.0/state/nodes/ana",
		read: fromSettings(func(l *settings.Last) any { return l.Defaults.Flags() }),
		want: " --for anyone",
	},
	{
		name: "a damaged labelled row stays as it is", fixture: "0.2.0/state/nodes/ana",
		edits: files{"labels.jsonl": `{"features":{"a":1},"label":"x"}` + "\n" + `{"features":{"a":`},
		read:  fromFile("labels.jsonl"),
		want:  `{"features":{"a":1},"label":"x","scope":"team"}` + "\n" + `{"features":{"a":`,
	},
	{
		name: "copies of an image outlast the next addition", fixture: "0.5.0/state/nodes/cy",
		edits: files{"labels.jsonl": imageRow("a.png") + imageRow("copy of a.png")},
		read: func(t *testing.T, f *state.Folder) any {
			other := labels.Row{Features: map[string]ml.Value{ml.FirstEmbeddingColumn: ml.Number(0.7)}, Label: "mug"}
			_, err := openLabels(t, f).Add([]labels.Packed{other.Pack()})
			must.NoError(t, err)
			return strings.Count(contentOf(t, f.Path(""))["labels.jsonl"], "\n")
		},
		want: "3",
	},
	{
		name: "only members that were met have proved the token", fixture: "0.7.0/state/nodes/ana",
		edits: files{"members.json": `[{"id":"a"},{"id":"b","missed":true},{"id":"c","never_met":true},{"id":"d","proved":"x"}]`},
		read: func(t *testing.T, f *state.Folder) any {
			token, _ := f.Token()
			return strings.ReplaceAll(contentOf(t, f.Path(""))["members.json"], string(ledger.IDOf(token)), "TOKEN")
		},
		want: `[{"id":"a","proved":"TOKEN"},{"id":"b","missed":true},{"id":"c","never_met":true},{"id":"d","proved":"x"}]`,
	},
	{
		name: "a trusted name stays bound to its key", fixture: "0.9.0/state/nodes/dana",
		read: func(_ *testing.T, f *state.Folder) any {
			trusted := team.OpenNamed([]string{"eli"}, team.FirstKey, f, "trusted.json", discard)
			return []bool{trusted.Has("b7b2ys4noeqasueasirhenz4wgofao4v"), trusted.IsTaken("eli", "another")}
		},
		want: "[true true]",
	},
	{
		name: "a teammate's report names its metric", fixture: "0.11.0/state/nodes/sam",
		edits: files{"gains.json": `{"eli":{"verdict":"better","rows":40,"alone":9,"together":7,"number":true}}`},
		read:  fromFile("gains.json"),
		want: `{"eli":{"alone":9,"metric":"mae","metric_alone":9,"metric_together":7,"number":true,"rows":40,` +
			`"together":7,"verdict":"better"}}`,
	},
	{
		name: "a muted member gets a verdict", fixture: "0.9.0/state/nodes/dana",
		edits: files{"worth.json": `{"card":2264673478,"trust":{"muted":["eli"],"power":1.25}}`},
		read:  fromFile("worth.json"),
		want:  `{"card":2264673478,"trust":{"muted":["eli"],"power":1.25,"verdicts":{"eli":{}}}}`,
	},
	{
		name: "an upload in Windows-1252 becomes UTF-8", fixture: "0.3.0/state/nodes/ana",
		edits: files{"files/towns.csv": "town,size\nK\xf6ln,5\n"},
		read:  fromFile("files/towns.csv"),
		want:  "\ufefftown,size\nKöln,5\n",
	},
	{
		name: "the samples of all nodes count against one budget", fixture: "0.11.0/state/nodes/sam",
		edits: files{
			"../other/worth.json":  `{"target":"queen"}`,
			"../other/sample.json": `{"secret":"x","keys":[1],"feature_keys":[2],"drawn":600,"earlier":[{"keys":[3],"feature_keys":[4],"drawn":310}]}`,
		},
		read: checkBudget,
		want: "up to 1,000 rows have left so far for this target, and this table has too few of those rows",
	},
	{
		name: "a damaged sample spends the budget", fixture: "0.11.0/state/nodes/sam",
		edits: files{"sample.json": "{"},
		read:  checkBudget,
		want:  "up to 1,000 rows have left so far for this target, and this table has too few of those rows",
	},
	{
		name: "half-written files are deleted", fixture: "0.3.0/state/nodes/ana",
		edits: files{"labels.jsonl.1234567890": "private", "notes.2026": "the user's own"},
		read: func(_ *testing.T, f *state.Folder) any {
			return []bool{state.Exists(f.Path("labels.jsonl.1234567890")), state.Exists(f.Path("notes.2026"))}
		},
		want: "[false true]",
	},
}

func TestSteps(t *testing.T) {
	for _, c := range stepCases {
		t.Run(c.name, func(t *testing.T) {
			if got := fmt.Sprint(c.read(t, migrated(t, copyOf(t, c.fixture, c.edits)))); got != c.want {
				t.Errorf("got  %s\nwant %s", got, c.want)
			}
		})
	}
}

func TestRowsStayLocalIfNodeRanWithHere(t *testing.T) {
	const node = "0.4.0/state/nodes/ana"
	const notebook, plain = "", "model: tree"
	for _, c := range []struct {
		name         string
		format       int
		saved        string
		backup       string
		suggestsHere bool
		isLocal      bool
	}{
		{name: "saved", format: 4, saved: "here: true", isLocal: true},
		{name: "saved, and turned off by this start", format: 4, saved: "here: true", suggestsHere: true, isLocal: true},
		{name: "saved as off", format: 4, saved: "here: false", suggestsHere: true},
		{name: "a config file edited since the last start", format: 4, saved: "config: DIR/c.yaml", backup: `"here":"true"`, isLocal: true},
		{name: "a notebook without privacy settings", format: 3, saved: notebook, suggestsHere: true},
		{name: "a notebook with privacy settings", format: 4, saved: notebook, isLocal: true},
		{name: "privacy settings from the environment", format: 4, saved: plain, isLocal: true},
		{name: "another privacy setting", format: 4, saved: "members-only: true"},
		{name: "another privacy setting, and the environment", format: 4, saved: "members-only: true", suggestsHere: true, isLocal: true},
		{name: "a hidden test is no privacy setting", format: 7, saved: plain},
	} {
		t.Run(c.name, func(t *testing.T) {
			path := copyOf(t, node, files{
				"secret.json": secretOf(node, c.format),
				settingsFile:  c.saved,
				foundFile:     `{"spare":{` + c.backup + `}}`,
				"c.yaml":      "here: false",
			})
			if c.saved == notebook {
				must.NoError(t, os.Remove(filepath.Join(path, settingsFile)))
				must.NoError(t, os.Remove(filepath.Join(path, foundFile)))
			}
			folder := migrated(t, path)
			if c.isLocal && len(openLabels(t, folder).Rows()) > 0 {
				t.Error("a start that fails would leave the rows shared")
			}
			must.NoError(t, Labels(folder, Start{SuggestsHere: c.suggestsHere}))
			for _, file := range []string{"labels.jsonl", "labels-before.jsonl"} {
				text := contentOf(t, path)[file]
				scopes := []int{strings.Count(text, `"scope":"team"`), strings.Count(text, `"scope":"local"`)}
				if c.isLocal {
					slices.Reverse(scopes)
				}
				if rows := strings.Count(fixture(node+"/"+file), "\n"); scopes[0] != rows || scopes[1] != 0 {
					t.Errorf("%s has %d rows, of which %d have the right scope", file, rows, scopes[0])
				}
			}
			if isShared := len(openLabels(t, folder).Rows()) > 0; isShared == c.isLocal {
				t.Errorf("the rows are shared: %t", isShared)
			}
		})
	}
}
