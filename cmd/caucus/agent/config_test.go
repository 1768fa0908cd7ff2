package agent

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"caucus/cluster/identity"
	"caucus/cluster/machine"
	"caucus/cmd/caucus/cli/flags"
	"caucus/cmd/caucus/settings"
	"caucus/internal/must"
	"caucus/ml/centroids"
	"caucus/node"
	"caucus/node/api"
	"caucus/node/port"
)

// load reads the settings as "caucus serve" does.
func load(t *testing.T, args ...string) (settings.Settings, node.Config, error) {
	t.Helper()
	var given flags.Set
	fs := pflag.NewFlagSet("serve", pflag.ContinueOnError)
	given.Declare(fs, settings.All()...)
	must.NoError(t, fs.Parse(args))
	change, err := given.Change()
	m := settings.Apply(settings.Stored{}, change).Settings
	if err != nil {
		return m, node.Config{}, err
	}
	c, err := (&Host{Machine: machine.This()}).configure(m)
	return m, c, err
}

func putFile(t *testing.T, path, text string) string {
	t.Helper()
	must.WriteFile(t, path, text)
	return path
}

// The command line wins over the environment, that over the file, and that over the default.
func TestConfigPrecedence(t *testing.T) {
	t.Setenv("CAUCUS_NAME", "from-environment")
	t.Setenv("CAUCUS_LISTEN", "from-environment:1")
	t.Setenv("CAUCUS_DATA", "") // Compose sets it so if it is not given
	file := putFile(t, filepath.Join(t.TempDir(), "a.yaml"), "name: file\nlisten: file:1\ndata: file.csv\ndrop: [Ticket, Cabin]\nlabel-names: no, yes\n")
	m, c, err := load(t, "--config", file, "--name", "flag")
	must.NoError(t, err)
	if c.Name != "flag" || c.Listen != "from-environment:1" || m.Data != "file.csv" || m.Model != "auto" {
		t.Errorf("name %q, listen %q, data %q, model %q", c.Name, c.Listen, m.Data, m.Model)
	}
	if got := strings.Join(m.Drop, "|") + " " + strings.Join(m.LabelNames, "|"); got != "Ticket|Cabin no|yes" {
		t.Errorf("lists: %s", got)
	}
}

func TestAFileMayUseTheAliasOfAFlag(t *testing.T) {
	for text, want := range map[string]string{"target: y\n": "y", "target: y\nlabel: z\n": "z", "label: z\ntarget: y\n": "z"} {
		m, c, err := load(t, "--config", putFile(t, filepath.Join(t.TempDir(), "a.yaml"), text+"port: 8080\n"))
		if err != nil || m.Label != want || c.Listen != ":8080" {
			t.Errorf("%q gives the target %q and the address %q: %v", text, m.Label, c.Listen, err)
		}
	}
}

func TestPublicURL(t *testing.T) {
	for given, want := range map[string]string{"ab12.ngrok-free.app": "https://ab12.ngrok-free.app", "http://10.0.0.7:5001/": "http://10.0.0.7:5001"} {
		if _, c, err := load(t, "--public-url", given); err != nil || c.PublicURL != want {
			t.Errorf("%s: %s, %v", given, c.PublicURL, err)
		}
	}
	if _, _, err := load(t, "--public-url", "https:///"); err == nil {
		t.Error("a URL without a host is taken")
	}
}

func TestListenAcceptsBarePort(t *testing.T) {
	if _, c, err := load(t, "--listen", "8080"); err != nil || c.Listen != ":8080" {
		t.Errorf("%s, %v", c.Listen, err)
	}
}

func TestConfigFileErrors(t *testing.T) {
	for text, want := range map[string]string{
		"model: knn\nmodle: svm":   `a.yaml:2: unknown setting "modle"`,
		"model: knn\nname: [a":     "a.yaml:2: ",
		"model: knn\nname: {a: b}": "a.yaml:2: ",
		"just words":               "a.yaml: write one setting on each line",
		"for: you":                 "--for you: use --for me or --for anyone",
		"params: 7":                "a.yaml:1: ",
	} {
		if _, _, err := load(t, "--config", putFile(t, filepath.Join(t.TempDir(), "a.yaml"), text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
	}
}

func TestTokenFile(t *testing.T) {
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	file := filepath.Join(t.TempDir(), "token")
	_, a, err := load(t, "--token-file", file, "--join", "http://knn:5001")
	must.NoError(t, err)
	_, b, err := load(t, "--token-file", file)
	if err != nil || a.Token == nil || *a.Token != *b.Token || len(a.Join) != 1 {
		t.Errorf("two nodes with one token file: %v, %v, %v", a, b, err)
	}
	// A link with a token leads to another cluster, which has its own state.
	token := identity.NewToken()
	link := identity.Link{URL: "https://ab12.ngrok-free.app", Token: &token}
	_, c, err := load(t, "--token-file", file, "--join", link.String())
	if err != nil || c.Token != nil || c.StateRoot == "" || *c.Join[0].Token != token {
		t.Errorf("invited: %v, %v", c, err)
	}
}

// The files for Compose fit together.
func TestCompose(t *testing.T) {
	ports := map[string]string{"randforest": "5000", "knn": "5001", "svm": "5002"}
	t.Setenv("CAUCUS_TOKEN_FILE", filepath.Join(t.TempDir(), "token"))
	for name, port := range ports {
		m, c, err := load(t, "--config", "../../../configs/"+name+".yaml")
		if err != nil || m.Model != name || c.Name != name || c.For != "anyone" || c.Listen != ":"+port || len(c.Join) != 2 {
			t.Errorf("%s: %v %v %v", name, m, c, err)
		}
		for _, link := range c.Join {
			host, port, _ := strings.Cut(strings.TrimPrefix(link.URL, "http://"), ":")
			if host == name || ports[host] != port {
				t.Errorf("%s joins %s", name, link.URL)
			}
		}
	}
}

func TestTheDefaultsAreThoseOfTheNode(t *testing.T) {
	if s := settings.Defaults(); s.Groups != centroids.MinRows || s.DrainTimeout != port.DefaultDrainTimeout || !s.IsEmpty() {
		t.Errorf("got %+v", s)
	}
}

func TestTheAPIHasTheTypesOfTheSettings(t *testing.T) {
	fields := apiFields(new(api.Settings))
	for k, field := range fields {
		isConverted := k == settings.Tunnel || k == settings.Join
		if !isConverted && field.Type().Elem() != new(settings.Settings).Value(k).Type() {
			t.Errorf("%s has the type %s in api.Settings", k, field.Type())
		}
	}
	for _, k := range settings.KeysOf("set") {
		if _, ok := fields[k]; !ok {
			t.Errorf("caucus set --%s needs a field in api.Settings", k)
		}
	}
}
