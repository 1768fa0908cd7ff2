package settings_test

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"caucus/cluster/identity"
	"caucus/cmd/caucus/settings"
)

// parseSettings reads "data=ship model=svm".
func parseSettings(text string) settings.Settings {
	s := settings.Settings{}
	for word := range strings.FieldsSeq(text) {
		if name, value, ok := strings.Cut(word, "="); ok && settings.Key(name).Exists() {
			_ = s.Parse(settings.Key(name), settings.FromFlag, value)
		}
	}
	return s
}

func taskOf(s settings.Settings, _ []string) settings.Task {
	task := map[string]settings.Task{
		"iris":  {Target: "species", Columns: []string{"petal"}},
		"ship":  {Target: "Survived", Columns: []string{"Age"}},
		"ship2": {Target: "survived", Columns: []string{"age", "fare"}},
		"wine":  {Target: "class", Columns: []string{"acid"}},
		"zoo":   {Target: "class", Columns: []string{"legs"}},
		"age":   {Columns: []string{"age"}},
		"one":   {Columns: []string{"feature0"}},
		"two":   {Columns: []string{"feature0", "feature1"}},
	}[cmp.Or(s.ModelFile, s.Data, "iris")]
	task.Target = cmp.Or(s.Label, task.Target)
	return task
}

func TestChooseSelectsSavedOrNewNode(t *testing.T) {
	const aNewOne = -1
	token := identity.NewToken()
	for _, c := range []struct {
		why   string
		nodes string // the newest first; team= is the table of the teammates
		typed string
		want  int
	}{
		{"the first time", "", "bare", aNewOne},
		{"a name", "data=ship, name=ana data=ship labels", "name=ana data=wine", 1},
		{"a new name", "data=ship", "name=ana", aNewOne},
		{"a person gets the newest", "name=second, data=ship", "bare", 0},
		{"also if it runs", "data=ship runs, data=wine", "bare", 0},
		{"the environment counts as typed", "data=ship runs, data=wine", "bare data=wine", 1},
		{"a script gets the one without a name", "name=second, data=ship", "script", 1},
		{"or the only one", "name=ana", "script", 0},
		{"but none that runs", "data=ship runs", "script", aNewOne},
		{"a person's flag is for the newest", "name=course, data=ship", "lend=true", 0},
		{"even while that runs", "name=course runs, data=ship", "send-rows=false", 0},
		{"a token file names a team", "data=ship runs", "token-file=t", aNewOne},
		{"the typed table", "data=wine, name=ana data=ship", "data=ship", 1},
		{"the flowers", "data=wine, upstream=u, model=svm", "data=iris", 2},
		{"the typed model", "model=tree, model=svm runs, model=svm", "model=svm", 2},
		{"the typed column", "data=ship label=Sex, data=ship", "data=ship label=Survived", 1},
		{"the settings file", "config=a, config=b", "config=b", 1},
		{"the team of the link", "data=wine, data=ship invited", "link", 1},
		{"another model", "name=ana, data=ship team=ship labels", "model=svm", 1},
		{"a named node does not change", "name=alpha data=ship", "model=svm", aNewOne},
		{"nor an older one", "data=ship runs, data=wine", "model=svm", aNewOne},
		{"nothing to lose", "data=ship", "data=wine", 0},
		{"teammates", "data=ship team=ship", "data=wine link", aNewOne},
		{"labels", "data=ship labels", "data=wine", aNewOne},
		{"another column of the same table", "data=ship labels", "label=Sex", aNewOne},
		{"only the name of the column is the same", "data=wine labels", "data=zoo", aNewOne},
		{"a newer file for the same task", "data=wine, data=ship team=ship labels", "data=ship2", 1},
		{"it joined with the flowers", "team=ship, data=ship runs", "data=ship", 0},
		{"it joined with a wrong column", "data=ship label=Sex team=ship", "label=Survived", 0},
		{"a file with other columns", "data=wine team=wine", "model-file=age", aNewOne},
		{"a file with the same columns", "data=ship team=ship", "model-file=age", 0},
		{"a file with more columns and no names", "data=ship team=ship", "model-file=two", aNewOne},
		{"a file with as many", "data=ship team=ship", "model-file=one", 0},
		{"a table after a file", "model-file=age labels", "data=wine", aNewOne},
		{"a file after it joined with the flowers", "team=ship", "model-file=age", 0},
		{"a teammate joined with the flowers", "data=ship team=iris", "data=iris", aNewOne},
		{"the node of this line", "model=tree line, line", "script", 1},
		{"but not for a person", "model=tree line, line", "", 0},
		{"one node at a time goes on", "data=ship line", "script", 0},
		{"and changes", "data=ship line", "script model=svm", 0},
		{"a new line beside known ones", "model=tree line beside, line", "script model=svm", aNewOne},
		{"\"serve\" alone begins no new node", "model=tree line beside, data=ship line", "script", 0},
		{"a new line takes a node of no line", "model=tree line beside, line, model=knn", "script model=svm", 2},
		{"a person may change it", "model=tree line beside, line", "model=svm", 0},
		{"a new line that joins the node", "line", "script model=svm localhost:5001", aNewOne},
		{"or another program", "line", "script model=svm localhost:5002", 0},
	} {
		var nodes []*settings.Last
		for text := range strings.FieldsFuncSeq(c.nodes, func(r rune) bool { return r == ',' }) {
			s := parseSettings(text)
			l := &settings.Last{Folder: s.Name, Running: strings.Contains(text, "runs")}
			l.Effective = s
			l.Task = taskOf(s, nil)
			l.Labelled = strings.Contains(text, "labels")
			_, ofTeam, _ := strings.Cut(text, "team=")
			var team []settings.Task
			if l.TeamTasks = func() []settings.Task { return team }; ofTeam != "" {
				l.Teammates, team = []settings.Teammate{{Name: "ben"}}, []settings.Task{taskOf(parseSettings("data="+ofTeam), nil)}
			}
			if strings.Contains(text, "invited") {
				l.Token = token
			}
			if strings.Contains(text, "line") {
				l.Port = "5001"
				l.Script = l.Script.After(settings.Request{Given: s, InScript: true}, strings.Contains(text, "beside"))
			}
			nodes = append(nodes, l)
		}
		r := settings.Request{Given: parseSettings(c.typed), Bare: strings.Contains(c.typed, "bare"), TaskOf: taskOf}
		if strings.Contains(c.typed, "link") {
			r.Links = []identity.Link{{Token: &token}}
		}
		if _, port, ok := strings.Cut(c.typed, "localhost:"); ok {
			r.Links = []identity.Link{{URL: "http://localhost:" + port}}
		}
		r.InScript = strings.Contains(c.typed, "script")
		if got := slices.Index(nodes, settings.Choose(nodes, r)); got != c.want {
			t.Errorf("%s: of %q, %q starts number %d, want %d", c.why, c.nodes, c.typed, got, c.want)
		}
	}
}
