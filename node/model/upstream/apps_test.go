//go:build full

package upstream

import (
	"cmp"
	"encoding/json"
	"image/color"
	"os"
	"os/exec"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/dataset"
)

// startApps returns the URL of each app in testdata/apps.py.
func startApps(t *testing.T) (urls map[string]string) {
	python := ""
	for _, p := range []string{"/usr/bin/python3", "python3"} {
		if python == "" && exec.Command(p, "-c", "import fastapi, flask, multipart, uvicorn, PIL").Run() == nil {
			python = p
		}
	}
	if python == "" {
		t.Fatal("this test needs Python and some packages: pip install fastapi flask pillow python-multipart uvicorn")
	}
	apps := exec.CommandContext(t.Context(), python, "testdata/apps.py")
	apps.Stderr = os.Stderr
	_, inErr := apps.StdinPipe()
	stdout, outErr := apps.StdoutPipe()
	must.NoError(t, cmp.Or(inErr, outErr, apps.Start()))
	t.Cleanup(func() { apps.Wait() })
	must.NoError(t, json.NewDecoder(stdout).Decode(&urls))
	return urls
}

func TestAppsOfTutorialsVoteOrSayWhyNot(t *testing.T) {
	urls := startApps(t)
	open := func(app string, o Options) *Server {
		name, path, _ := strings.Cut(app, " ")
		m, err := Open(t.Context(), urls[name]+path, o)
		if err != nil {
			t.Fatal(app, err)
		}
		return m
	}
	check := func(app string, m ml.Model, row, label, problem string) {
		t.Helper()
		if got := says(t, m, row); problem == "" && got != label || !strings.Contains(got, problem) {
			t.Errorf("%s, %s: %s; want %s", app, row, got, cmp.Or(problem, label))
		}
	}

	for app, problem := range map[string]string{
		"request_body": "", "list_of_rows": "", "embedded_body": "", "list_field": "", "query_list": "", "other_path /flower": "",
		"json_values": "", "json_data": "", "plain_text": "", "form_values": "", "errors_as_text": "", "trailing_slash /predict/": "",
		"other_path":          "Add your app's route to the URL",
		"request_files":       "its columns are picture",
		"header_key":          "Invalid API key",
		"crash":               "Its own terminal shows the error",
		"template":            "returns a web page",
		"template_with_names": "returns a web page",
		"own_names":           "--feature-names",
		"trailing_slash":      "/predict/; if you trust it",
	} {
		m := open(app, Options{}).Named(ml.Card{Target: "species", Labels: iris, Columns: dataset.Iris().Columns})
		check(app, m, "sepal_length=6.3 sepal_width=3.3 petal_length=6 petal_width=2.5", "virginica", problem)
		if problem == "" {
			check(app, m, "sepal_length=5.1 sepal_width=3.5 petal_length=1.4 petal_width=0.2", "setosa", "")
		}
	}

	labels := Options{Labels: []string{"0", "1"}}
	table := Options{Target: "Survived", Labels: labels.Labels, Columns: []ml.Column{
		{Name: "Sex", Text: true, Values: []string{"male", "female"}}, {Name: "Age", Min: 0.4, Max: 80}, {Name: "Pclass", Min: 1, Max: 3},
	}}
	for _, o := range []Options{labels, table} {
		for _, app := range []string{"numeric_validations", "literals", "free_text", "handling_errors", "query_parameters", "form_data"} {
			m := open(app, o)
			check(app, m, "Pclass=1 Sex=female", "1", "")
			check(app, m, "Pclass=3 Sex=male Age=40", "0", "")
		}
		check("required_age", open("required_age", o), "Pclass=1 Sex=female", "", "Age: ")
		check("numeric_validations", open("numeric_validations", o), "Pclass=4 Sex=female", "", "less than or equal to 3")
		check("handling_errors", open("handling_errors", o), "Pclass=1 Sex=f", "", "Sex is male or female")
	}
	check("json_defaults", open("json_defaults", table), "Sex=female", "1", "")
}

func TestImageAppsVote(t *testing.T) {
	urls := startApps(t)
	team := ml.Card{Labels: []string{"blue", "green", "red"}, Columns: []ml.Column{ml.ImageColumn()}}
	for _, app := range []string{"base64_json", "data_url", "base64_model", "my_image", "top_two", "unsorted_scores", "ranked_names"} {
		for _, o := range []Options{{Labels: team.Labels, Columns: team.Columns}, {}} { // the labels come from a folder, or only from the team
			server := mustOpen(t, urls[app], o)
			m := server.Named(team)
			got := labelOf(t, m, color.RGBA{G: 200, A: 255}) + " " + labelOf(t, m, color.RGBA{R: 200, A: 255})
			if got != "green red" || server.Notes() != nil {
				t.Errorf("%s with the labels %v: %s, notes %q", app, o.Labels, got, server.Notes())
			}
		}
	}
}
