package node_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/centroids"
	"caucus/ml/dataset"
	"caucus/ml/train"
	"caucus/node"
	"caucus/node/api"
	"caucus/node/model/lent"
	"caucus/node/nodetest"
	"caucus/tests/simulation"
)

// always is a model that gives every row the same answer.
type always struct {
	card    ml.Card
	label   int
	abstain string
}

func (m always) Card() ml.Card { return m.card }

func (m always) Predict(_ context.Context, rows []ml.Row) ([]ml.Prediction, error) {
	out := make([]ml.Prediction, len(rows))
	for i := range out {
		out[i] = ml.Prediction{Label: m.label, Abstain: m.abstain, Probabilities: make([]float64, len(m.card.Labels))}
		out[i].Probabilities[m.label] = 1
	}
	return out, nil
}

// passengers predicts whether somebody survives, from the given columns.
func passengers(label int, columns ...string) always {
	m := always{label: label, card: ml.Card{Kind: "test", Target: "Survived", Labels: []string{"no", "yes"}}}
	for _, name := range columns {
		m.card.Columns = append(m.card.Columns, ml.Column{Name: name})
	}
	return m
}

// running is a node on the simulated computer of a test.
type running struct {
	*node.Node
	t *simulation.T
}

func clientOf(n *running) *api.Client {
	return api.NewClient(n.URL(), nodetest.Password(n.Node)).On(n.t.Local.Machine)
}
func strangerOf(n *running) *api.Client { return api.NewClient(n.URL(), "").On(n.t.Local.Machine) }

// start runs a node that joins others.
func start(t *simulation.T, root, name string, m ml.Model, join ...*running) *running {
	t.Helper()
	return startAt(t, "127.0.0.1:0", root, name, m, join...)
}

func startAt(t *simulation.T, address, root, name string, m ml.Model, join ...*running) *running {
	t.Helper()
	return run(t, root, node.Config{Name: name, Model: m, Listen: address, LabelsFrom: []string{"ana"}}, join...)
}

// run starts any node, and waits until it has joined the others.
func run(t *simulation.T, root string, c node.Config, join ...*running) *running {
	t.Helper()
	c.Machine = t.Local.MachineWith(root)
	for _, other := range join {
		c.Join = append(c.Join, nodetest.Link(t, other.Node))
	}
	return &running{nodetest.Start(t, c), t}
}

func addressOf(n *running) string {
	return strings.Replace(n.URL(), "http://localhost", "127.0.0.1", 1)
}

// eventually waits until ask returns what is wanted.
func eventually(t testing.TB, want string, ask func() string) {
	t.Helper()
	must.Eventually(t, func() error {
		if got := ask(); got != want {
			return fmt.Errorf("got %s, want %s", got, want)
		}
		return nil
	})
}

// consensus asks a node and returns the main parts of the answer.
func consensus(n *running, query string) func() string {
	return func() string {
		var c api.Consensus
		if err := json.Unmarshal([]byte(get(n, "/consensus?"+query)), &c); err != nil {
			return err.Error()
		}
		return fmt.Sprintf("%s %s %d/%d: %s", c.Label, c.Status, c.Counted, c.Invited, c.Summary)
	}
}

func get(n *running, path string, password ...string) string {
	req, _ := http.NewRequest(http.MethodGet, n.URL()+path, nil)
	req.Header.Set("Authorization", "Bearer "+strings.Join(password, ""))
	resp, err := n.t.Local.Client().Do(req)
	if err != nil {
		return err.Error()
	}
	defer resp.Body.Close()
	body, _ := io.ReadAll(resp.Body)
	return string(body)
}

// owner is a node with a table of its own.
func owner(t testing.TB, name, csv string) node.Config {
	t.Helper()
	table, err := dataset.Read(strings.NewReader(csv), dataset.Options{})
	must.NoError(t, err)
	model, err := train.New(t.Context(), table, train.Options{Kind: "linear"})
	must.NoError(t, err)
	return node.Config{Name: name, Model: model, Table: table, Groups: centroids.FromDataset(table, 0, model.Card())}
}

// town returns houses whose usual price is multiplied by a factor.
func town(t testing.TB, name string, times float64) node.Config {
	t.Helper()
	return owner(t, name, houseTable(houses(200, uint64(name[0])), times))
}

func lending(t testing.TB, c node.Config) node.Config {
	t.Helper()
	var err error
	if c.LentFile, err = lent.Encode(c.Model, ""); err != nil {
		t.Fatal(err)
	}
	return c
}

func runAll(t *simulation.T, root string, configs ...node.Config) (nodes []*running) {
	t.Helper()
	for i, c := range configs {
		nodes = append(nodes, run(t, root, c, nodes[:min(i, 1)]...))
	}
	return nodes
}
