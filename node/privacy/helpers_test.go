package privacy_test

import (
	"cmp"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"caucus/cluster/identity"
	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/centroids"
	"caucus/ml/dataset"
	"caucus/ml/train"
	"caucus/node"
	"caucus/node/api"
	"caucus/node/nodetest"
	"caucus/tests/simulation"
)

const (
	header = "weight,born,doctor,pulse,diagnosis\n"
	// Each of these values is in one row of 212.
	planted = "187.6543,1903-07-19,Dr Quillfeather,ask Zebulon,ill\n31.2468,2019-11-23,Dr Adams,61,well\n"
)

// secrets are the planted values, as they might be written. Dates are also days since 1970.
const secrets = `187\.65|31\.246|Quillfeather|Zebulon|1903-07-19|2019-11-23|-24273\b|[^.\w]18223\b`

// patients makes up rows.
func patients(seed uint64, n int) string {
	random, rows := rand.New(rand.NewPCG(seed, 1)), ""
	for range n {
		weight, diagnosis := 50+random.IntN(60), "well"
		if weight+random.IntN(20) > 90 {
			diagnosis = "ill"
		}
		born := time.Date(1940+random.IntN(60), 1, 1+random.IntN(365), 0, 0, 0, 0, time.UTC).Format(time.DateOnly)
		doctor := []string{"Dr Adams", "Dr Baker", "Dr Clark"}[random.IntN(3)]
		rows += fmt.Sprintf("%d.5,%s,%s,%d,%s\n", weight, born, doctor, 50+random.IntN(50), diagnosis)
	}
	return rows
}

// lab returns a node that has learnt from these rows.
func lab(t *simulation.T, name, rows string) node.Config {
	t.Helper()
	return learning(t, name, header+rows, "diagnosis")
}

// learning returns a node that has learnt a column from a table.
func learning(t *simulation.T, name, text, label string) node.Config {
	t.Helper()
	table, err := dataset.Read(strings.NewReader(text), dataset.Options{Label: label})
	must.NoError(t, err)
	model, err := train.New(t.Context(), table, train.Options{Kind: "tree"})
	must.NoError(t, err)
	return node.Config{
		Name: name, Model: model, Table: table, Groups: centroids.FromDataset(table, 0, model.Card()),
		Listen: "127.0.0.1:0", StateRoot: t.TempDir(), Log: slog.New(slog.DiscardHandler),
	}
}

// running is a node, and a client with its password.
type running struct {
	*node.Node
	owner *api.Client
	t     *simulation.T
}

func start(t *simulation.T, c node.Config, join ...running) running {
	t.Helper()
	for _, other := range join {
		c.Join = append(c.Join, other.link())
	}
	c.Machine = t.Local.MachineWith(t.TempDir())
	n := nodetest.Start(t, c)
	return running{n, api.NewClient(n.URL(), nodetest.Password(n)).On(c.Machine), t}
}

func (n running) link() identity.Link { return nodetest.Link(n.t, n.Node) }

// stranger sends a request such as "GET /card" or "POST /predict [1]", and returns the status and the reply.
func (n running) stranger(request string) string { return n.send(request, "") }

func (n running) asOwner(request string) string { return n.send(request, n.owner.Password) }

func (n running) send(request, password string) string {
	n.t.Helper()
	parts := strings.SplitN(request+" ", " ", 3)
	r, err := http.NewRequest(parts[0], n.URL()+parts[1], strings.NewReader(strings.TrimSpace(parts[2])))
	must.NoError(n.t, err)
	r.Header.Set("Authorization", "Bearer "+password)
	reply, err := n.t.Local.Client().Do(r)
	must.NoError(n.t, err)
	defer reply.Body.Close()
	body, err := io.ReadAll(reply.Body)
	must.NoError(n.t, err)
	return fmt.Sprint(reply.StatusCode, " ", string(body))
}

// sent returns the counts of the sheet for a member, or for the strangers.
func (n running) sent(to string) map[string]int {
	sheet, err := n.owner.Privacy(n.t.Context())
	must.NoError(n.t, err)
	counts := map[string]int{}
	for _, sent := range sheet.Sent {
		if sent.Name == cmp.Or(to, "all strangers") {
			counts[sent.What] = sent.Count
		}
	}
	return counts
}

func (n running) waitUntilMeasured() {
	eventually(n.t, "true", func() any { return n.EnsembleGain().State != api.Measuring })
}

func row(values ...string) *api.Features {
	f := &api.Features{}
	for _, value := range values {
		f.List = append(f.List, ml.Parse(value))
	}
	return f
}

// eventually waits until what ask returns has a text.
func eventually(t testing.TB, want string, ask func() any) {
	t.Helper()
	must.Eventually(t, func() error {
		if got := fmt.Sprint(ask()); !strings.Contains(got, want) {
			return fmt.Errorf("got %s, want %s", got, want)
		}
		return nil
	})
}

func has(t testing.TB, text string, wanted ...string) {
	t.Helper()
	for _, want := range wanted {
		if !strings.Contains(text, want) {
			t.Errorf("%q is not in %.2000s", want, text)
		}
	}
}

func lacks(t testing.TB, text string, pattern string) {
	t.Helper()
	for _, at := range regexp.MustCompile(pattern).FindAllStringIndex(text, 5) {
		t.Errorf("%q has left: %s", text[at[0]:at[1]], text[max(0, at[0]-100):min(len(text), at[1]+100)])
	}
}
