//go:build full || bench

package e2e

import (
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"caucus/ml"
	"caucus/node/api"
)

// planted finds the values that one row of a clinic has. Dates are also days since 1970.
var planted = regexp.MustCompile(`187\.65|Quillfeather|Zebulon|1903-07-19|-24273\b`)

const plantedRow = "187.6543,1903-07-19,Dr Quillfeather,ask Zebulon,ill\n"

// clinic writes a table, and some more rows.
func clinic(t *testing.T, rows int, more string) string {
	text := "weight,born,doctor,pulse,diagnosis\n"
	for i := range rows {
		weight := 50 + i*37%60
		doctor, diagnosis := []string{"Adams", "Baker"}[i%2], []string{"well", "ill"}[weight/80]
		text += fmt.Sprintf("%d.5,19%d-03-1%d,Dr %s,%d,%s\n", weight, 40+i%59, i%10, doctor, 50+i*7%45, diagnosis)
	}
	file := filepath.Join(t.TempDir(), "clinic.csv")
	if err := os.WriteFile(file, []byte(text+more), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// recorder starts a model server for a node, and returns its URL and all that it was sent.
func recorder(m *machine) (url string, heard func() string) {
	var mu sync.Mutex
	var all strings.Builder
	server := &http.Server{Addr: m.router + ":8000", Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		mu.Lock()
		defer mu.Unlock()
		all.Write(body)
		if r.URL.Path == "/card" {
			const columns = `{"name":"weight"},{"name":"born","text":true},{"name":"doctor","text":true},{"name":"pulse"}`
			fmt.Fprint(w, `{"kind":"spy","target":"diagnosis","labels":["ill","well"],"columns":[`+columns+`]}`)
			return
		}
		rows := max(1, strings.Count(string(body), "[")-1)
		fmt.Fprint(w, `{"predictions":[`+strings.Repeat(`"ill",`, rows-1)+`"ill"]}`)
	})}
	listener, err := net.Listen("tcp", server.Addr)
	if err != nil {
		m.t.Fatal(err)
	}
	go server.Serve(listener)
	m.t.Cleanup(func() { server.Close() })
	return "http://" + server.Addr, func() string { mu.Lock(); defer mu.Unlock(); return all.String() }
}

// knowledge returns all that a node shows to its owner, and all in its folder.
func (n *node) knowledge() (all string) {
	const odd = "?wait=all&why=true&weight=1e9&born=soon&doctor=Dr+Quillfether"
	for _, path := range []string{"/card", "/members", "/rounds", "/labels", "/weights", "/doctor", "/consensus" + odd} {
		r, _ := http.NewRequest(http.MethodGet, n.URL+path, nil)
		r.Header.Set("Authorization", "Bearer "+n.Password)
		reply, err := http.DefaultClient.Do(r)
		if err != nil {
			n.t.Fatal(err)
		}
		body, _ := io.ReadAll(reply.Body)
		reply.Body.Close()
		all += string(body)
	}
	_ = filepath.WalkDir(n.machine.home, func(path string, _ fs.DirEntry, _ error) error {
		text, _ := os.ReadFile(path) // a folder has none
		all += string(text)
		return nil
	})
	return all
}

// votes waits until want members vote on a question to the node.
func (n *node) votes(want int, values ...ml.Value) {
	n.t.Helper()
	waitFor(n.t, fmt.Sprint(want, " vote at ", n.machine.name), func() bool {
		c, err := n.Consensus(n.t.Context(), api.Features{List: values}, api.Options{Wait: "all"})
		return err == nil && c.Counted == want
	})
}

var usualPatient = ml.Row{ml.Number(70), ml.Text("1980-01-01"), ml.Text("Dr Adams"), ml.Number(70)}

func TestOldReleaseReceivesNoValueOfASingleRow(t *testing.T) {
	t.Parallel()
	ana := newMachine(t).serve(clinic(t, 200, plantedRow), "--model", "tree")
	m := newMachine(t)
	url, heard := recorder(m)
	old := m.serveRelease("0.3.0", "--upstream", url, "--join", ana.invite, "--labels-from", "members")
	ana.votes(2, usualPatient...)
	old.votes(2, usualPatient...)
	waitFor(t, "it is asked about the groups", func() bool { return strings.Count(heard(), "Dr Baker") > 5 })
	waitFor(t, "it has kept the card", func() bool { return strings.Contains(old.knowledge(), `"summary":{"rows"`) })

	ana.restart("--here")
	secret := api.Features{List: ml.Row{ml.Number(187.6543), ml.Text("1903-07-19"), ml.Text("Dr Quillfeather"), {}}}
	if _, err := ana.AddLabels(t.Context(), []api.Labelled{{Features: &secret, Label: "ill"}}); err != nil {
		t.Fatal(err)
	}
	ana.restart() // the setting survives a restart
	old.votes(2, usualPatient...)
	ana.votes(1, secret.List...)
	if found := planted.FindAllString(old.knowledge()+heard(), -1); found != nil {
		t.Error("the member has got ", found)
	}
}

func TestSameTableIsRecognisedAcrossReleases(t *testing.T) {
	t.Parallel()
	table := clinic(t, 200, plantedRow)
	ana := newMachine(t).serve(table, "--model", "tree")
	old := newMachine(t).serveRelease("0.3.0", table, "--model", "tree", "--join", ana.invite)
	waitFor(t, "the old node knows its table", func() bool {
		team, err := old.Members(t.Context())
		weights, _ := old.Weights(t.Context())
		return err == nil && team.Members[0].CopyOf != "" && strings.Contains(weights.Worth.Text, "same")
	})
	waitFor(t, "ana knows her table", func() bool {
		board, _ := ana.Scoreboard(t.Context(), api.Options{})
		return slices.ContainsFunc(board.Members, func(s api.Score) bool { return s.Origin == "learnt" })
	})
}

func TestMembersOnlyFlagWithholdsDataFromOldRelease(t *testing.T) {
	t.Parallel()
	ana := newMachine(t).serve("--data", clinic(t, 200, ""), "--model", "tree", "--lend", "--name", "ana")
	bo := newMachine(t).serve(clinic(t, 150, ""), "--model", "tree", "--join", ana.invite, "--labels-from", "ana")
	m := newMachine(t)
	url, heard := recorder(m)
	old := m.serveRelease("0.3.0", "--upstream", url, "--join", ana.invite, "--labels-from", "members", "--name", "old")
	hasCopy := func() bool { files, _ := filepath.Glob(m.home + "/nodes/*/lent/*"); return files != nil }
	waitFor(t, "it has the copy", hasCopy)

	ana.restart("--members-only")
	waitFor(t, "it has deleted the copy", func() bool { return !hasCopy() })
	secret := api.Features{List: ml.Row{ml.Number(187.6543), ml.Text("1903-07-19"), ml.Text("Dr Quillfeather"), {}}}
	if _, err := ana.AddLabels(t.Context(), []api.Labelled{{Features: &secret, Label: "ill"}}); err != nil {
		t.Fatal(err)
	}
	for _, n := range []*node{ana, bo} {
		waitFor(t, n.machine.name+" learns", func() bool { w, _ := n.Weights(t.Context()); return w.Labels == 1 })
		n.votes(3, usualPatient...)
	}
	old.votes(2, usualPatient...)
	corners := []api.Features{secret, secret} // the corners of the page's map, which spans the ranges of all cards
	if b, err := bo.Batch(t.Context(), corners, api.Options{Show: true}); err != nil || b.Votes[2].Outcome != api.NotAsked {
		t.Errorf("%+v, %v", b, err)
	}
	if found := planted.FindAllString(old.knowledge()+heard(), -1); found != nil {
		t.Error("the member has got ", found)
	}
	team, _ := ana.Members(t.Context())
	sheet, _ := ana.Privacy(t.Context())
	for _, want := range []string{"it must update Caucus", "old has Caucus 0.3.0", "old copies 1"} {
		if text := fmt.Sprint(team, sheet); !strings.Contains(text, want) {
			t.Errorf("%q is not in %s", want, text)
		}
	}
}
