// Package teams starts teams of real nodes for benchmarks. Any error ends the program.
package teams

import (
	"context"
	"fmt"
	"log"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/machine"
	"caucus/ml/centroids"
	"caucus/ml/dataset"
	"caucus/ml/train"
	"caucus/node"
	"caucus/node/api"
	"caucus/node/model/lent"
)

// Setup configures the nodes of a team.
type Setup struct {
	Kinds []string // model kinds, assigned to the nodes round-robin
	As    string   // passed to dataset.Options.As: predict labels or a number
	Lend  bool
	For   string // the nodes' --for flag: "me" tunes the answers to a node's own rows, "anyone" to the whole team's

	SendRows bool
}

// A Node is a running node with an API client.
type Node struct {
	*api.Client
	node *node.Node
}

// Start starts a node for each table. It waits until they form one team, and each has evaluated its teammates' models.
func (s Setup) Start(tables []Rows) (nodes []Node, stop func()) {
	root, err := os.MkdirTemp("", "team")
	Check(err)
	m := machine.This()
	m.Home = root
	for i, rows := range tables {
		c := s.config(i, rows)
		c.Machine = m
		c.StateRoot = filepath.Join(root, c.Name) // each is another user, with its own budget of sent rows
		if i > 0 {
			link, err := identity.ParseLink(nodes[0].node.JoinLink())
			Check(err)
			c.Join = []identity.Link{link}
		}
		nodes = append(nodes, start(c))
	}
	uncredited := map[string]int{} // per member, the number of nodes that suspect it of leakage
	for _, n := range nodes {
		n.wait(func() bool {
			known, voters := n.voters()
			lacksCopy := func(m api.Member) bool { return s.Lend && m.Copy.IsZero() }
			return known >= len(nodes) && !slices.ContainsFunc(voters[1:], lacksCopy) && n.hasMeasured()
		})
		for _, name := range n.TooGood() {
			uncredited[name]++
		}
	}
	for _, n := range nodes {
		n.wait(func() bool { return (!s.Lend || n.hasCredits(uncredited)) && n.hasMeasured() })
	}
	return nodes, func() { stopAll(nodes, root) }
}

func start(c node.Config) Node {
	n, err := node.Start(context.Background(), c)
	Check(err)
	Check(<-n.Joined())
	_, password, _ := strings.Cut(n.WebUILink(), "#password=")
	return Node{api.NewClient(n.URL(), password), n}
}

func stopAll(nodes []Node, home string) {
	for _, n := range nodes {
		n.node.Close()
	}
	os.RemoveAll(home)
}

func (s Setup) config(i int, rows Rows) node.Config {
	table, err := dataset.Read(strings.NewReader(rows.Test().CSV), dataset.Options{Label: rows.Target(), As: s.As})
	Check(err)
	model, err := train.New(context.Background(), table, train.Options{Kind: s.Kinds[i%len(s.Kinds)]})
	Check(err)
	c := node.Config{
		Name: fmt.Sprintf("node-%d", i+1), Model: model, Table: table, Groups: centroids.FromDataset(table, 0, model.Card()), For: s.For,
		Listen: "127.0.0.1:0", Log: slog.New(slog.DiscardHandler),
	}
	c.SendsRows = s.SendRows
	if s.Lend {
		c.LentFile, err = lent.Encode(model, "")
		Check(err)
	}
	return c
}

// voters returns how many members the node knows, and the members that share its task.
func (n Node) voters() (members int, voters []api.Member) {
	team, _ := n.Members(context.Background()) // an error leaves the list empty, and the caller polls again
	return len(team.Members), slices.DeleteFunc(team.Members, func(m api.Member) bool { return m.State == api.OtherTask || m.Excluded })
}

// hasCredits reports whether the node knows, for each voter's model, its score on every voter's rows. A node sends no score
// for a member that it suspects of leakage, so uncredited[name] scores may be missing for that member.
func (n Node) hasCredits(uncredited map[string]int) bool {
	_, voters := n.voters()
	return len(voters) == 1 || !slices.ContainsFunc(voters, func(m api.Member) bool { return m.Measured+uncredited[m.Name] < len(voters) })
}

// TooGood returns the members whose scores are so good that the node suspects leakage.
func (n Node) TooGood() (names []string) {
	board, err := n.Scoreboard(context.Background(), api.Options{})
	Check(err)
	for _, s := range board.Members {
		if s.Origin == "too_good" {
			names = append(names, s.Name)
		}
	}
	return names
}

func (n Node) hasMeasured() bool { return n.node.EnsembleGain().State != api.Measuring }

// Teach gives the node labelled rows, and waits until it has learnt from them.
func (n Node) Teach(rows Rows) {
	_, err := n.AddTable(context.Background(), rows.Test())
	Check(err)
	n.wait(func() bool {
		weights, err := n.Weights(context.Background())
		return err == nil && weights.Labels > 0 && n.hasMeasured()
	})
}

// Answers returns the team's joint predictions for the rows.
func (n Node) Answers(rows Rows, o api.Options) api.Batch {
	o.Timeout = "1m"
	batch, err := n.Batch(context.Background(), rows.Questions(), o)
	Check(err)
	return batch
}

// wait waits for a condition, at most three minutes.
func (n Node) wait(condition func() bool) {
	for start := time.Now(); !condition(); time.Sleep(20 * time.Millisecond) {
		if time.Since(start) > 3*time.Minute {
			team, _ := n.Members(context.Background())
			log.Fatalf("the nodes do not work together. %s It sees: %+v", n.node.EnsembleGain().Text, team.Members)
		}
	}
}

// Check exits the program if err is not nil.
func Check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
