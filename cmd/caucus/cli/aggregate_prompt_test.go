package cli

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"unicode"

	"caucus/internal/must"
	"caucus/ml/dataset"
	"caucus/ml/train"
	"caucus/node"
	"caucus/node/nodetest"
)

// nodeWith returns the URL of a node that is trained on 20 copies of some rows. The last column is the target.
func nodeWith(t *testing.T, name, header, rows string) string {
	target := header[strings.LastIndex(header, ",")+1:]
	text := header + "\n" + strings.Repeat(rows, 20)
	return startNode(t, name, must.Value(dataset.Read(strings.NewReader(text), dataset.Options{Label: target}))).URL()
}

// typeToAggregate answers the prompts of "caucus aggregate".
func typeToAggregate(lines ...string) (stdout, stderr string) {
	var messages strings.Builder
	cmd := exec.Command("caucus", "aggregate")
	cmd.Stdin = strings.NewReader(strings.Join(lines, "\n") + "\n")
	cmd.Stderr = &messages
	out, _ := cmd.Output() // a failure shows in both outputs
	return string(out), messages.String()
}

func TestPromptsFollowTheNodesTable(t *testing.T) {
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	var rents string
	for area := 20; area < 120; area++ {
		rents += fmt.Sprintf("%d,%d\n", area, 10*area)
	}
	var (
		ana   = nodeWith(t, "ana", "size,colour,kind", "1,red,small\n1,blue,small\n9,red,large\n9,blue,large\n")
		bo    = nodeWith(t, "bo", "age,Colour,kind", "3,green,huge\n3,red,small\n70,blue,large\n70,red,small\n")
		dated = nodeWith(t, "dated", "day,kind", "2024-01-10,small\n2024-02-10,small\n2024-02-20,small\n2024-09-20,large\n")
		flats = nodeWith(t, "flats", "area,rent", rents)
		iris  = startNode(t, "iris", dataset.Iris()).URL()
		model = must.Value(train.New(t.Context(), dataset.Iris(), train.Options{Kind: "tree"}))
		shut  = nodetest.Start(t, node.Config{Name: "shut", Model: model, MembersOnly: true, Version: version()}).URL()
	)
	app := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/predict" || r.FormValue("size") == "" {
			w.WriteHeader(http.StatusBadRequest)
			return
		}
		fmt.Fprintf(w, `{"prediction": %q}`, map[bool]string{true: "large", false: "small"}[r.FormValue("size") >= "5"])
	}))
	defer app.Close()

	const urls = "Enter the base URL for the KNN model: Enter the base URL for the RandForest model: Enter the base URL for the SVM model: "
	ask := func(features ...string) string {
		return "Enter the value of " + strings.Join(features, ": Enter the value of ") + ": "
	}
	const colour, result = "colour (blue, red)", "Consensus Prediction: "
	flower := ask("feature 1", "feature 2", "feature 3", "feature 4")
	for _, c := range []struct {
		name           string
		typed          []string
		stdout, stderr string // in stdout, # stands for digits
	}{
		{
			name:   "the first card's features come first, and the result is the class",
			typed:  []string{ana, bo, ana, "9", "blue", "70"},
			stdout: urls + ask("size", colour, "age") + result + "large\n", stderr: "RandForest says large",
		},
		{
			name:   "empty is unknown, and a later node may add a category and a class",
			typed:  []string{ana, bo, bo, "1", "green", ""},
			stdout: urls + ask("size", colour, "age") + result + "huge\n", stderr: "KNN says small",
		},
		{
			name:  "a value that no model can read is asked again",
			typed: []string{ana, ana, ana, "big", "9", "rde", "Red"},
			stdout: urls + ask("size") + "Invalid input: size must be a number, not \"big\".\n" + ask("size", colour) +
				"Invalid input: unknown category \"rde\" for colour: choose one of blue, red.\n" + ask(colour) + result + "large\n",
		},
		{
			name:   "a date has an example",
			typed:  []string{dated, dated, dated, "2024-09-20"},
			stdout: urls + ask("day (such as 2024-02-#)") + result + "large\n",
		},
		{
			name:   "regression prints the number",
			typed:  []string{flats, flats, flats, "50"},
			stdout: urls + ask("area") + result + "499.#\n",
		},
		{
			name:   "an app gets the row of the node",
			typed:  []string{app.URL, ana, app.URL, "9", "red"},
			stdout: urls + ask("size", colour) + result + "large\n", stderr: "KNN says large",
		},
		{
			name:   "a members-only node says why it does not vote",
			typed:  []string{shut, ana, ana, "9", "red"},
			stdout: urls + ask("size", colour) + result + "large\n", stderr: "members only",
		},
		{
			name:   "input that ends early is no row of unknown values",
			typed:  []string{ana, ana, ana, "9"},
			stdout: urls + ask("size", colour), stderr: "the input ended",
		},
		{
			name:   "a row needs a value",
			typed:  []string{ana, ana, ana, "", ""},
			stdout: urls + ask("size", colour), stderr: "enter at least one",
		},
		{
			name:   "Iris nodes keep the classic prompts",
			typed:  []string{iris, iris, iris, "6.3", "3.3", "6", "2.5"},
			stdout: urls + flower + result + "2\n",
		},
		{
			name:   "a number at the first prompt keeps them for any table",
			typed:  []string{"1", "2", "3", "4", ana, ana, ana},
			stdout: "Enter the base URL for the KNN model: " + ask("feature 2", "feature 3", "feature 4") + urls,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			stdout, stderr := typeToAggregate(c.typed...)
			want := regexp.MustCompile(`\A` + strings.ReplaceAll(regexp.QuoteMeta(c.stdout), "#", `\d+`) + `\z`)
			if !want.MatchString(stdout) || !strings.Contains(stderr, c.stderr) {
				t.Errorf("got\n%s\n%s\nwant\n%s\n%s", stdout, stderr, c.stdout, c.stderr)
			}
		})
	}
}

func TestPromptsPrintNoEscapeCodeOfANode(t *testing.T) {
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	odd := strings.NewReplacer("*", codes).Replace
	url := nodeWith(t, "odd", odd(`"size*",colour,kind`), odd("1,\"red*\",\"small*\"\n1,blue,\"small*\"\n9,blue,large\n"))
	stdout, stderr := typeToAggregate(url, url, url, "big", "1", "pink", "blue")
	isCode := func(r rune) bool { return unicode.IsControl(r) && r != '\n' }
	out := stdout + stderr
	if strings.ContainsFunc(out, isCode) || strings.Contains(out, "\nforged") || !strings.Contains(out, "Consensus Prediction: small") {
		t.Errorf("%q", out)
	}
}
