package settings_test

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"caucus/cluster/state"
	"caucus/cmd/caucus/cli/flags"
	"caucus/cmd/caucus/settings"
	"caucus/internal/must"
)

// command returns the change of "caucus serve" in a script.
func command(t *testing.T, line string) settings.Change {
	t.Helper()
	var given flags.Set
	fs := pflag.NewFlagSet("serve", pflag.ContinueOnError)
	given.Declare(fs, settings.All()...)
	must.NoError(t, fs.Parse(strings.Fields(line)))
	change, err := given.Change()
	must.NoError(t, err)
	change.FrontEnd = settings.Shell
	return change.Absolute()
}

func openFolder(t *testing.T, root string) *state.Folder {
	t.Helper()
	unsynced := state.Disk(func(path string, data []byte) error { return os.WriteFile(path, data, 0o600) })
	folder, err := unsynced.OpenFolder(root, "node")
	must.NoError(t, err)
	return folder
}

// start starts a node as "caucus serve" does, in a folder that remembers it. It returns all settings that count.
func start(t *testing.T, root, line string) (all string, notes []string) {
	t.Helper()
	folder := openFolder(t, root)
	defer folder.Close()
	last := settings.ReadLast(folder)
	result := settings.Apply(last.Stored, command(t, line))
	must.NoError(t, (settings.Record{Stored: result.Stored}).Write(folder))
	s := result.Settings
	for _, k := range slices.Sorted(slices.Values(s.Keys())) {
		if k != settings.Config && !k.Is(settings.OneStart) && s.Source(k) != settings.Implied {
			value := filepath.ToSlash(s.Text(k))
			all += " " + string(k) + "=" + value[strings.LastIndex(value, "/")+1:]
		}
	}
	return strings.TrimSpace(all), append(last.Notes, result.Notes...)
}

func TestSavedSettingsMergeWithFlagsOnRestart(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	for name, text := range map[string]string{
		"svm.yaml":    "model: svm\nparams: C=3\n",
		"ants.yaml":   "data: ants.csv\ndrop: [size, colour]\n",
		"server.yaml": "upstream: http://m\n",
		"class.yaml":  "drop: [size, colour]\nhand-out: false\n",
		"ants.csv":    "", "bees.csv": "",
	} {
		putFile(t, name, text)
	}
	for _, c := range []struct{ monday, tuesday, today, tomorrow string }{
		{"--model svm --name ana", "", "model=svm name=ana", "model=svm name=ana"},
		{"--join http://a:1", "", "", ""},
		{"--data ants.csv --label kind --drop size,colour", "", "data=ants.csv drop=size,colour label=kind", "data=ants.csv drop=size,colour label=kind"},

		// One source of the model ends the others, and what belongs to them.
		{"--model svm --params C=3", "--model tree", "model=tree", "model=tree"},
		{"--model svm --params C=3", "--model svm", "model=svm params=C=3", "model=svm params=C=3"},
		{"--model svm --data ants.csv", "--upstream http://m", "data=ants.csv upstream=m", "data=ants.csv upstream=m"},
		{"--upstream http://m --label-names no,yes", "--upstream http://n", "upstream=n", "upstream=n"},
		{"--llm http://m --llm-model a --llm-key-file k", "--llm http://n", "llm=n", "llm=n"},
		{"--model-file f.onnx", "--model svm", "model=svm", "model=svm"},

		// Another table does not get the settings of the old one. The same one keeps them.
		{"--model svm --params C=3 --data ants.csv --label kind --drop size", "--data bees.csv", "data=bees.csv drop=size model=svm", "data=bees.csv drop=size model=svm"},
		{"--data ants.csv --label kind", "--data ants.csv", "data=ants.csv label=kind", "data=ants.csv label=kind"},
		{"--model-file f.onnx", "--data ants.csv", "data=ants.csv", "data=ants.csv"},
		{"--model-file f.onnx --data ants.csv", "", "data=ants.csv model-file=f.onnx", "data=ants.csv model-file=f.onnx"},
		{"--upstream http://m", "--data ants.csv", "data=ants.csv upstream=m", "data=ants.csv upstream=m"},

		{"--data ants.csv --drop size", "--drop=", "data=ants.csv drop=", "data=ants.csv"},
		{"--data ants.csv --drop size", "--drop +colour,size", "data=ants.csv drop=colour,size", "data=ants.csv drop=colour,size"},
		{"--data ants.csv --drop size", "--drop +colour", "data=ants.csv drop=size,colour", "data=ants.csv drop=size,colour"},
		{"--data ants.csv --drop size", "--data bees.csv --drop +colour", "data=bees.csv drop=size,colour", "data=bees.csv drop=size,colour"},
		{"--drop size", "--drop colour", "drop=size,colour", "drop=size,colour"},
		{"--drop size", "--drop colour --drop +legs", "drop=size,colour,legs", "drop=size,colour,legs"},
		{"--drop size", "--drop= --drop colour", "drop=colour", "drop=colour"},
		{"--drop size", "--drop= --join http://a:1", "drop=size", "drop=size"},
		{"--drop size", "--drop= --drop colour --join http://a:1", "drop=size,colour", "drop=size,colour"},
		{"--drop legs", "--config ants.yaml", "data=ants.csv drop=legs,size,colour", "data=ants.csv drop=legs,size,colour"},
		{"--data ants.csv --drop size,colour", "--label Size", "data=ants.csv drop=colour label=Size", "data=ants.csv drop=colour label=Size"},
		{"--public-url https://a", "--tunnel ngrok", "tunnel=ngrok", "tunnel=ngrok"},
		{"--tunnel ngrok --for me", "", "for=me tunnel=ngrok", "for=me tunnel=ngrok"},
		{"--tunnel ngrok --for me", "--tunnel= --for=", "for= tunnel=", "for= tunnel="},

		// A file of settings counts the next day, too.
		{"--config svm.yaml", "", "model=svm params=C=3", "model=svm params=C=3"},
		{"--config svm.yaml --params C=5", "", "model=svm params=C=5", "model=svm params=C=5"},
		{"--config svm.yaml", "--model tree", "model=tree", "model=tree"},
		{"--model tree", "--config svm.yaml", "model=svm params=C=3", "model=svm params=C=3"},
		{"--config ants.yaml", "--model tree", "data=ants.csv drop=size,colour model=tree", "data=ants.csv drop=size,colour model=tree"},
		{"--config ants.yaml --label kind", "--data bees.csv", "data=bees.csv drop=size,colour", "data=bees.csv drop=size,colour"},
		{"--config ants.yaml --data bees.csv", "", "data=bees.csv drop=size,colour", "data=bees.csv drop=size,colour"},
		{"--config class.yaml --data ants.csv", "--data bees.csv", "data=bees.csv drop=size,colour", "data=bees.csv drop=size,colour"},
		{"--config class.yaml --data ants.csv", "--label size", "data=ants.csv drop=colour hand-out=false label=size", "data=ants.csv drop=colour hand-out=false label=size"},
		{"--config ants.yaml --drop +legs", "", "data=ants.csv drop=size,colour,legs", "data=ants.csv drop=size,colour,legs"},
		{"--config ants.yaml", "--config ants.yaml --drop +legs", "data=ants.csv drop=size,colour,legs", "data=ants.csv drop=size,colour,legs"},
		{"--name ana --model svm", "--config ants.yaml", "data=ants.csv drop=size,colour model=svm name=ana", "data=ants.csv drop=size,colour model=svm name=ana"},

		{"--config server.yaml --label-names no,yes", "--config server.yaml", "label-names=no,yes upstream=m", "label-names=no,yes upstream=m"},

		// The node takes another port if its own one is in use.
		{"--listen 127.0.0.1:5001", "", "listen=127.0.0.1:", "listen=127.0.0.1:"},
	} {
		folder := t.TempDir()
		start(t, folder, c.monday)
		t.Chdir(t.TempDir()) // people start it in any folder
		if c.tuesday != "" {
			t.Chdir(dir)
		}
		today, _ := start(t, folder, c.tuesday)
		t.Chdir(t.TempDir())
		tomorrow, notes := start(t, folder, "")
		if today != c.today || tomorrow != c.tomorrow || len(notes) > 0 {
			t.Errorf("serve %s\nserve %s:\n got %s\nwant %s\nserve:\n got %s\nwant %s\nnotes: %v", c.monday, c.tuesday, today, c.today, tomorrow, c.tomorrow, notes)
		}
		t.Chdir(dir)
	}
}

func TestInvitationDoesNotLoosenGroupsSetting(t *testing.T) {
	t.Chdir(t.TempDir())
	putFile(t, "lab.yaml", "groups: 50\n")
	for _, c := range []struct{ monday, tuesday, want string }{
		{"--groups 50", "--groups 20 --join http://a:1", "groups=50"},
		{"--groups 0", "--groups 20 --join http://a:1", "groups=0"},
		{"--config lab.yaml", "--groups 20 --join http://a:1", "groups=50"},
		{"", "--config lab.yaml --groups 20 --join http://a:1", "groups=50"},
		{"--groups 10", "--groups 20 --join http://a:1", "groups=20"},
		{"--groups 50", "--groups 0 --join http://a:1", "groups=50"},
		{"--groups 5", "--groups 0 --join http://a:1", "groups=0"},
		{"--groups 0", "--groups 0 --join http://a:1", "groups=0"},
		{"--groups 50", "--groups 5 --join http://a:1", "groups=5"},
		{"--groups 50", "--groups 20", "groups=20"},
	} {
		folder := t.TempDir()
		start(t, folder, c.monday)
		today, notes := start(t, folder, c.tuesday)
		tomorrow, _ := start(t, folder, "")
		isAsTyped := strings.Contains(c.tuesday, strings.Replace(c.want, "=", " ", 1))
		if today != c.want || tomorrow != c.want || (len(notes) == 0) != isAsTyped {
			t.Errorf("serve %s, then serve %s: got %s, then %s, want %s. Notes: %v", c.monday, c.tuesday, today, tomorrow, c.want, notes)
		}
	}
}

func TestEditedConfigFileSettingAppliesAgain(t *testing.T) {
	t.Chdir(t.TempDir())
	folder := t.TempDir()
	for _, day := range []struct{ file, command, want string }{
		{"drop: size", "--config c.yaml --data ants.csv", "data=ants.csv drop=size"},
		{"drop: size", "--data bees.csv --drop=", "data=bees.csv drop="},
		{"drop: size", "", "data=bees.csv drop="},
		{"drop: wings", "", "data=bees.csv drop=wings"},
		{"drop: size", "", "data=bees.csv drop=size"},
		{"drop: size\ngroups: 10", "--groups 20 --drop +age --join http://a:1", "data=bees.csv drop=size,age groups=20"},
		{"drop: size\ngroups: 10", "", "data=bees.csv drop=size,age groups=20"},
		{"drop: [size, legs]\ngroups: 50", "", "data=bees.csv drop=legs,size,age groups=50"},
		{"drop: [size, legs]\ngroups: 50", "--config c.yaml --drop= --drop age --groups 7", "data=bees.csv drop=age groups=7"},
		{"drop: [size, legs]\ngroups: 50", "", "data=bees.csv drop=age groups=7"},
		{"drop: [size, legs]\ngroups: 50", "", "data=bees.csv drop=age groups=7"},
		{"join: http://a:1", "--config c.yaml --groups 6", "data=bees.csv drop=age groups=6"},
	} {
		putFile(t, "c.yaml", day.file)
		if got, _ := start(t, folder, day.command); got != day.want {
			t.Errorf("%+v: got %s", day, got)
		}
	}
}

func TestConfigFileEditNeverDropsTarget(t *testing.T) {
	t.Chdir(t.TempDir())
	folder := t.TempDir()
	for _, day := range []struct{ file, command, want string }{
		{"drop: size", "--config c.yaml --data ants.csv", "data=ants.csv drop=size"},
		{"drop: size", "--label size", "data=ants.csv label=size"},
		{"drop: [size, legs]", "", "data=ants.csv drop=legs label=size"},
		{"drop: [size, legs]", "", "data=ants.csv drop=legs label=size"},
		{"drop: [size, legs]", "--label age", "data=ants.csv drop=legs,size label=age"},
		{"drop: [size, legs]", "", "data=ants.csv drop=legs,size label=age"},
		{"drop: [size, legs]", "--label legs", "data=ants.csv drop=size label=legs"},
		{"drop: [size, legs]", "--data bees.csv --label age", "data=bees.csv drop=size,legs label=age"},
	} {
		putFile(t, "c.yaml", day.file)
		if got, _ := start(t, folder, day.command); got != day.want {
			t.Errorf("%+v: got %s", day, got)
		}
	}
}

func TestEveryConfigFileSettingSurvivesRestarts(t *testing.T) {
	t.Chdir(t.TempDir())
	fs := pflag.NewFlagSet("serve", pflag.ContinueOnError)
	new(flags.Set).Declare(fs, settings.All()...)
	values := map[string]string{"bool": "true", "int": "7", "time.Duration": "7s", "map[string]string": "C=3"}
	fs.VisitAll(func(f *pflag.Flag) {
		putFile(t, "c.yaml", f.Name+": "+cmp.Or(values[f.Value.Type()], "x"))
		for _, typed := range []string{"--data t.csv --label ill --model tree --tunnel ngrok", "--model-file f.onnx"} {
			folder := t.TempDir()
			first, _ := start(t, folder, "--config c.yaml "+typed)
			for range 2 {
				if later, notes := start(t, folder, ""); later != first || len(notes) > 0 {
					t.Errorf("%s in the file, and %s: first %s, later %s %v", f.Name, typed, first, later, notes)
				}
			}
		}
	})
}

func TestUnusableSavedSettingStopsNoStart(t *testing.T) {
	root := t.TempDir()
	start(t, root, "--model tree")
	for text, note := range map[string]string{
		"model: svm\ncolour: red":        "ignoring the setting colour of the last start: unknown in this version",
		"model: svm\nconfig: /gone.yaml": "ignoring the config file of the last start: ",
		"model: svm\nparams: 7":          "ignoring the setting params of the last start: ",
	} {
		putFile(t, filepath.Join(root, "node", "serve.yaml"), text)
		all, notes := start(t, root, "")
		if all != "model=svm" || len(notes) != 1 || !strings.HasPrefix(notes[0], note) {
			t.Errorf("%s: %s, %v", text, all, notes)
		}
	}
}

func TestDefaultModelKind(t *testing.T) {
	for _, c := range []struct{ stored, days, want string }{
		{"", "", "knn"},
		{"", "--data a.csv;", "auto"},
		{"", ";--data a.csv", "auto"},
		{"", "--data a.csv;--data iris", "knn"},
		{"", "--data a.csv --params n_neighbors=7;--params=", "knn"},
		{"", "--data a.csv;--params n_neighbors=7", "knn"},
		{"", "--model knn;--data a.csv", "knn"},
		{"data: a.csv", ";--data a.csv;--data b.csv", "knn"},
	} {
		root := t.TempDir()
		file := filepath.Join(root, "node", "serve.yaml")
		must.NoError(t, os.Mkdir(filepath.Dir(file), 0o700), os.WriteFile(file, []byte(c.stored), 0o600))
		for command := range strings.SplitSeq(c.days, ";") {
			start(t, root, command)
		}
		if text, _ := os.ReadFile(file); !strings.Contains(string(text), "model: "+c.want) {
			t.Errorf("%q, then %q: want %s, got\n%s", c.stored, c.days, c.want, text)
		}
	}
}

func TestUndoFlagsRestoreHandedOutTable(t *testing.T) {
	credit := settings.Task{Target: "Status", Columns: []string{"Income"}}
	started := func(line string, task settings.Task) *settings.Last {
		folder, err := state.OpenFolder(t.TempDir(), "ana")
		must.NoError(t, err)
		defer folder.Close()
		must.NoError(t, (settings.Record{Stored: settings.Stored{Effective: parseSettings(line)}, Task: task}).Write(folder))
		return settings.ReadLast(folder)
	}
	student := started("name=ana", credit)
	for _, c := range []struct {
		now  *settings.Last
		back string
	}{
		{student, ""},
		{started("name=ana model=tree", credit), " --model auto"},
		{started("name=ana model=auto data=/photos", settings.Task{Target: "label"}), " --data="},
	} {
		if _, back := student.Changes(c.now); back.Flags() != c.back {
			t.Errorf("back from %v: got %v, want %v", c.now.Effective.Flags(), back.Flags(), c.back)
		}
	}
}
