package agent

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"

	"caucus/cluster/identity"
	"caucus/cluster/state"
	"caucus/cmd/caucus/agent/loader"
	"caucus/cmd/caucus/agent/resume"
	"caucus/cmd/caucus/migrate"
	"caucus/cmd/caucus/settings"
	"caucus/cmd/caucus/terminal"
	"caucus/ml/dataset"
	"caucus/ml/train"
	"caucus/node"
	"caucus/node/api"
	"caucus/node/note"
)

// A demoNode is one of the nodes that "caucus up" starts.
type demoNode struct {
	name, kind string
	table      *dataset.Dataset
}

// DemoKinds are the model types of the nodes of "caucus up", in their order. Only the last cannot do regression.
var DemoKinds = []string{"knn", "randforest", "svm", "tree", "linear", "boost", train.Auto, "bayes"}

const defaultDemoNodes = 3

// A Demo has the settings of "caucus up".
type Demo struct {
	settings.Settings
	Nodes int // 0 means the default

	common node.Config // all nodes get its fixed weights, trusted members and allowed origins
}

// isExample reports whether the data are the built-in folder.
func (d Demo) isExample() bool { return d.Data == settings.Example && !state.Exists(d.Data) }

// isUnshared reports whether the nodes stay on this machine. The demo takes no restrictions, so it shares only examples.
func (d Demo) isUnshared() bool { return d.HasTable() && !d.isExample() }

// planSharedTable plans nodes that are all trained on one table.
func (h *Host) planSharedTable(data loader.Spec, count int) (team []demoNode, err error) {
	t, err := h.Loader().OpenTable(data)
	if err != nil {
		return nil, err
	}
	if t.Numbers != nil && count == len(DemoKinds) {
		return nil, terminal.UsageError("--nodes %d: only %d model types can do regression", count, count-1)
	}
	for _, kind := range DemoKinds[:count] {
		team = append(team, demoNode{kind, kind, t})
	}
	return team, nil
}

// openTeam plans nodes that share one table or, if the data are a folder, one node for each file in it.
func (h *Host) openTeam(demo Demo) (team []demoNode, err error) {
	data := loader.Spec{Settings: demo.Settings}
	list, open := os.ReadDir, h.Loader().OpenTable
	if demo.isExample() {
		data.Data = dataset.FlowersDir
		list = dataset.Flowers.ReadDir
		open = openExample
	} else if info, err := os.Stat(data.Data); err != nil || !info.IsDir() || state.Exists(filepath.Join(data.Data, "_SUCCESS")) { // _SUCCESS marks a folder as one Spark table
		return h.planSharedTable(data, cmp.Or(demo.Nodes, defaultDemoNodes))
	}
	if demo.Nodes > 0 {
		return nil, terminal.UsageError("each file in the folder %s gets its own node, so leave out --nodes", demo.Data)
	}
	files, err := list(data.Data)
	if err != nil {
		return nil, err
	}
	for _, file := range files {
		name, _, _ := strings.Cut(file.Name(), ".")
		if name == "" || file.IsDir() || strings.HasSuffix(file.Name(), ".md") {
			continue
		}
		if len(team) == maxDemoNodes {
			return nil, fmt.Errorf("%s has more than %d files. Each gets its own node, which is too many for one machine", data.Data, maxDemoNodes)
		}
		one := data
		one.Data = filepath.Join(data.Data, file.Name())
		one.InTeam = true
		t, err := open(one)
		if err != nil {
			return nil, err
		}
		team = append(team, demoNode{name, DemoKinds[len(team)%defaultDemoNodes], t})
	}
	if len(team) == 0 {
		return nil, fmt.Errorf("%s has no files", data.Data)
	}
	return team, nil
}

const maxDemoNodes = 20

// openExample reads a table of the built-in example folder. It has the signature of OpenTable.
func openExample(data loader.Spec) (*dataset.Dataset, error) {
	text, err := dataset.Flowers.ReadFile(filepath.ToSlash(data.Data))
	if err != nil {
		return nil, err
	}
	return dataset.Read(bytes.NewReader(text), dataset.Options{Label: data.Label, As: data.As, Drop: data.Drop, Person: data.Person})
}

// Up runs the nodes of "caucus up" until ctx ends, or they are told to stop. Once all have joined, it calls ready
// with the last node and the node count.
func (h *Host) Up(ctx context.Context, demo Demo, ready func(last *node.Node, count int) error) (err error) {
	if demo.common, err = h.configure(demo.Settings); err != nil {
		return err
	}
	team, err := h.openTeam(demo)
	if err != nil {
		return err
	}
	root, err := h.Machine.Folder("")
	if err != nil {
		return err
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var nodes []*node.Node
	stops := make(chan int, len(team)) // the index of each node that is to stop alone
	var join []identity.Link           // join link of the node started last, for the next one
	ports := freePorts(filepath.Join(root, "nodes"), len(team))
	for i, s := range team {
		config, err := h.demoConfig(ctx, demo, s, root, ports[i])
		if err != nil {
			return err
		}
		config.Join = join
		config.Stop = stop
		config.StopOnly = sync.OnceFunc(func() { stops <- i })
		last, err := node.Start(ctx, config)
		if err != nil {
			return err
		}
		defer last.Close()
		nodes = append(nodes, last)
		if i == 0 && !strings.HasSuffix(last.URL(), ":"+ports[0]) {
			h.Terminal.Show(note.Notice("port %s is in use. In the examples, use %s instead.", ports[0], last.URL()))
		}
		if err := <-last.Joined(); err != nil {
			return err
		}
		token, _ := config.Folder.Token()
		join = []identity.Link{{URL: last.URL(), Token: &token}}
	}
	if err := ready(nodes[len(nodes)-1], len(team)); err != nil { // other commands ask the last one by default
		return err
	}
	s := &screen{Host: h, isUnshared: demo.isUnshared()}
	return h.watchDemo(ctx, s, nodes, stops)
}

// watchDemo shows the console of the last node that runs, and stops the nodes whose indexes arrive.
func (h *Host) watchDemo(ctx context.Context, s *screen, nodes []*node.Node, stops <-chan int) error {
	running := slices.Clone(nodes)
	s.follow(running[len(running)-1], running[len(running)-1].Events().Notices())
	s.begin()
	for {
		watching, pause := context.WithCancel(ctx)
		ended := make(chan error)
		go func() {
			_, err := s.watch(watching, nil)
			ended <- err
		}()
		var stopped *node.Node
		select {
		case err := <-ended:
			pause()
			return err
		case i := <-stops:
			stopped = nodes[i]
		}
		pause()
		running = slices.DeleteFunc(running, func(n *node.Node) bool { return n == stopped })
		if err := <-ended; err != nil || len(running) == 0 {
			return err
		}
		if survivor := running[len(running)-1]; survivor != s.Node {
			h.Terminal.Printf("\nThis console now shows %s.\n", terminal.Clean(survivor.Name()))
			s.follow(survivor, survivor.Events().Notices())
		}
		stopped.Close()
	}
}

// demoConfig trains the model of a demo node, and opens its state directory.
func (h *Host) demoConfig(ctx context.Context, demo Demo, s demoNode, root, port string) (node.Config, error) {
	m, err := h.Loader().FitModel(ctx, s.table, settings.Settings{Model: s.kind}, train.Options{})
	if err != nil {
		return node.Config{}, err
	}
	config := node.Config{
		Name:      s.name,
		Model:     m,
		Table:     s.table,
		For:       api.ForAnyone,
		StateRoot: filepath.Join(root, "up"),
		Weights:   demo.common.Weights,
		Trust:     demo.common.Trust,
		Origins:   demo.common.Origins,
		IsDemo:    true,

		IsUnshared: demo.isUnshared(),
	}
	if demo.Nodes != 0 && demo.Nodes != defaultDemoNodes { // or a smaller demo would miss the members of a larger one
		config.StateRoot += fmt.Sprint("-", demo.Nodes)
	}
	config.Setup.Fixed = `"caucus up" is only a demo. For a node of your own, press Ctrl-C and run: ` + resume.Command("")
	config = h.assemble(draft{Config: config}, settings.Defaults())
	if config.Folder, err = config.OpenFolder(); err != nil {
		return config, err
	}
	if err := migrate.Folder(config.Folder); err != nil {
		return config, err
	}
	return config, config.Folder.Write("port", []byte(port)) // the node tries its saved port first
}

// freePorts returns 5001, which all examples use, and then ports that none of the user's saved nodes uses.
func freePorts(nodes string, count int) (ports []string) {
	var taken []string
	folders, _ := os.ReadDir(nodes) // the folder does not exist before the first start
	for _, folder := range folders {
		text, _ := os.ReadFile(filepath.Join(nodes, folder.Name(), "port"))
		taken = append(taken, string(text))
	}
	for port := 5001; len(ports) < count; port++ {
		if text := strconv.Itoa(port); port == 5001 || !slices.Contains(taken, text) {
			ports = append(ports, text)
		}
	}
	return ports
}
