//go:build full

package e2e

import (
	"cmp"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"caucus/internal/settings"

	"github.com/goccy/go-yaml"
)

var settingSeeds = flag.Uint64("setting-seeds", 12, "how many sequences of command lines to compare with 0.9.0")

// Generated command lines start the same node with the same settings as in 0.9.0, except that more restrictions are kept.
func TestCommandLinesBehaveAsInRelease090(t *testing.T) {
	t.Parallel()
	dir := writeSettingInputs(t)
	old, current := newMachine(t), newMachine(t)
	compared := 0
	for seed := range *settingSeeds {
		random := rand.New(rand.NewPCG(seed, 0))
		old.home, current.home = t.TempDir(), t.TempDir()
		history := ""
		earlier := map[string]map[string]string{} // the last outcome in 0.9.0, by folder
		for range 6 {
			args, env := randomCommand(random, dir)
			history += fmt.Sprintln(env, args)
			old.env, current.env = env, env
			want, got := old.outcome(oldProgram+"0.9.0", args), current.outcome(program, args)
			folder, _, _ := strings.Cut(want["node"], " ")
			covered := coveredRestrictions(earlier[folder], env)
			maps.Copy(want, covered)
			earlier[folder] = want
			keepsMore := len(covered) > 0
			for name, value := range got {
				isKept := strings.HasSuffix(name, " drop") || strings.HasSuffix(name, " person")
				if isKept && want[name] != value && isSubset(want[name], value) {
					keepsMore = keepsMore || !isSubset(value, want[name])
					want[name] = value
				}
			}
			if !maps.Equal(got, want) {
				t.Errorf("seed %d:\n%s got %v\nwant %v", seed, history, got, want)
				break
			}
			if compared++; keepsMore {
				break
			}
		}
	}
	t.Logf("%d starts are equal", compared)
}

// coveredRestrictions returns the saved restrictions of an outcome that a variable now overrides. They stay saved, while
// 0.9.0 erased them.
func coveredRestrictions(outcome map[string]string, env []string) map[string]string {
	covered := map[string]string{}
	for name, open := range map[string]string{"here": "false", "members-only": "false", "groups": "5"} {
		overrides := func(variable string) bool { return strings.HasPrefix(variable, settings.EnvName(name)+"=") }
		if saved := outcome["saved "+name]; saved != "" && saved != open && slices.ContainsFunc(env, overrides) {
			covered["saved "+name] = saved
		}
	}
	return covered
}

func isSubset(list, of string) bool {
	return !slices.ContainsFunc(strings.Split(list, ","), func(name string) bool { return !strings.Contains(of, name) })
}

func writeSettingInputs(t *testing.T) (dir string) {
	dir = t.TempDir()
	files := map[string]string{"one.yaml": "drop: colour\ngroups: 8\nhere: true\n", "two.yaml": "model: bayes\ndata: b.csv\nlend: true\n"}
	for n, name := range []string{"a.csv", "b.csv"} {
		files[name] = "nr,size,weight,colour,ripe,sold\n"
		for i := range 60 + n {
			files[name] += fmt.Sprintf("%d,%d,%d,c%d,%t,%t\n", i/3, i*37%61, i*i%53, i%3, i%4 == 0, i*37%61 > 30)
		}
	}
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	sh(t, "cd INPUTS; CAUCUS_STATE_DIR=INPUTS OLD train a.csv --model tree --save m.caucus", "INPUTS", dir, "OLD", oldProgram+"0.9.0")
	return dir
}

// randomCommand gives each setting as a flag, as a variable, or not at all.
func randomCommand(random *rand.Rand, dir string) (args, env []string) {
	for _, choices := range []string{
		"data=/a.csv data=/b.csv data=iris", "data=/a.csv", "model=tree model=bayes model-file=/m.caucus",
		"name=ana name=bo", "config=/one.yaml config=/two.yaml", "label=ripe label=sold", "ignore=weight params=",
		"drop=colour drop=+weight drop=", "person=nr person=", "groups=0 groups=5 groups=20", "here=true here=false",
		"members-only=true", "lend=true lend=false", "for=me for= weights=bo=2 trust=bo", "allow-origin=* listen=6001",
	} {
		options := strings.Fields(choices)
		name, value, _ := strings.Cut(options[random.IntN(len(options))], "=")
		value = strings.Replace(value, "/", dir+"/", 1)
		switch n := random.IntN(25); {
		case n < 5:
			args = append(args, "--"+name+"="+value)
		case n == 5:
			env = append(env, settings.EnvName(name)+"="+value)
		}
	}
	return args, env
}

// outcome starts a node, and returns its folder, what it runs with, and what it has saved. It is empty after an error.
func (m *machine) outcome(program string, args []string) map[string]string {
	n := m.run(program, args...)
	defer n.stop(syscall.SIGKILL)
	all := map[string]string{}
	if n.output.find("(Error:)") != "" {
		return all
	}
	nodes := settings.ReadAll(filepath.Join(m.home, "nodes"))
	all["node"] = fmt.Sprint(nodes[0].Folder, " ", nodes[0].Name, " of ", len(nodes))
	all["model"] = n.output.find(`(It predicts \S+ with \w+)`)
	all["restrictions"] = n.output.find(`((?: --groups \d+| --here| --members-only)*) --join "`)
	all["lends"] = n.output.find("(get a copy)")
	var saved map[string]string
	text, err := os.ReadFile(filepath.Join(nodes[0].Path, "serve.yaml"))
	if err := cmp.Or(err, yaml.Unmarshal(text, &saved)); err != nil {
		m.t.Fatal(err)
	}
	for name, value := range saved {
		if value != "" && name != "drop" { // the file may have a part of that list
			all["saved "+name] = value
		}
	}
	all["next drop"] = strings.ReplaceAll(nodes[0].Effective.Text(settings.Drop), "+", "") // 0.9.0 saved a variable's +
	all["invited drop"] = n.output.find(`--drop \+(\S+) .*--join "`)
	return all
}
