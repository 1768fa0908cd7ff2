package main

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"caucus"
	"caucus/cluster/identity"
	"caucus/cmd/caucus/describe"
	"caucus/cmd/caucus/resume"
	"caucus/cmd/caucus/terminal"
	"caucus/configs"
	"caucus/ml/dataset"
	"caucus/ml/groups"
	"caucus/ml/train"
	"caucus/node"
	"caucus/node/api"
)

func upCommand() *cobra.Command {
	var settings configs.Model
	var noBrowser bool
	cmd := &cobra.Command{
		Use:   "up [FILE]",
		Short: "Try it: run three nodes with different models",
		Long: `Run three nodes on this machine, each with its own model, and show an example answer.
They learn from the Iris flowers, or from your own table.

If --data names a folder, each file in it gets a node of its own: so you see how people answer
together whose rows differ. The folder "flowers" is built in.`,
		Example: `  caucus up
  caucus up titanic.csv --label Survived
  caucus up --data flowers`,
		Args: takeWords,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := configs.Load(cmd.Flags()); err != nil {
				return terminal.WithCode(terminal.ExitUsage, err)
			}
			team, err := openTeam(settings.Data)
			if err != nil {
				return err
			}
			return up(cmd.Context(), team, !noBrowser && hasBrowser())
		},
	}
	settings.UpFlags(cmd.Flags())
	cmd.Flags().BoolVar(&noBrowser, "no-browser", false, "don't open the page in the browser")
	return cmd
}

// A demoNode is one of the nodes that "caucus up" starts.
type demoNode struct {
	name, kind string
	table      *dataset.Dataset
}

// openTeam plans three nodes that share one table or, if data names a folder, one node for each file in it.
func openTeam(data configs.Data) (team []demoNode, err error) {
	kinds := []string{"knn", "randforest", "svm"}
	list, open := os.ReadDir, here.OpenTable
	if data.File == configs.Example && !exists(data.File) {
		data.File, list, open = "docs/flowers", caucus.Flowers.ReadDir, openExample
	} else if info, err := os.Stat(data.File); err != nil || !info.IsDir() || exists(filepath.Join(data.File, "_SUCCESS")) { // _SUCCESS marks a folder as one Spark table
		t, err := here.OpenTable(data)
		for _, kind := range kinds {
			team = append(team, demoNode{kind, kind, t})
		}
		return team, err
	}
	files, err := list(data.File)
	if err != nil {
		return nil, err
	}
	var said []string
	for _, file := range files {
		name, _, _ := strings.Cut(file.Name(), ".")
		if name == "" || file.IsDir() || strings.HasSuffix(file.Name(), ".md") {
			continue
		}
		if len(team) == maxDemoNodes {
			return nil, fmt.Errorf("%s has more than %d files: each gets a node of its own, and so many are too much for one machine", data.File, maxDemoNodes)
		}
		one := data
		one.File, one.InTeam = filepath.Join(data.File, file.Name()), true
		t, err := open(one, said...)
		if err != nil {
			return nil, err
		}
		said = append(said, t.Notes...)
		team = append(team, demoNode{name, kinds[len(team)%len(kinds)], t})
	}
	if len(team) == 0 {
		return nil, fmt.Errorf("%s has no files", data.File)
	}
	return team, nil
}

const maxDemoNodes = 20

// openExample reads a table of the built-in example folder. It has the signature of OpenTable.
func openExample(data configs.Data, _ ...string) (*dataset.Dataset, error) {
	text, err := caucus.Flowers.ReadFile(filepath.ToSlash(data.File))
	if err != nil {
		return nil, err
	}
	return dataset.Read(bytes.NewReader(text), dataset.Options{Label: data.Label, As: data.As, Drop: data.Drop})
}

// up runs nodes until ctx ends.
func up(ctx context.Context, team []demoNode, browser bool) error {
	root, err := here.Machine.Folder("")
	if err != nil {
		return err
	}
	var last *node.Node      // the node started last, which other commands ask by default
	var join []identity.Link // the link to that node
	ports := freePorts(filepath.Join(root, "nodes"), len(team))
	for i, s := range team {
		m, err := here.FitModel(ctx, s.table, configs.Fit{Kind: s.kind}, train.Options{})
		if err != nil {
			return err
		}
		config := node.Config{Name: s.name, Model: m, Table: s.table, For: api.ForAnyone, Join: join, StateRoot: filepath.Join(root, "up")}
		config.Setup.Fixed = `"caucus up" only shows how a team works. For a node of your own, press Ctrl-C and run: ` + resume.Command(nil)
		config = here.Assemble(config, groups.LeastRows)
		if config.Folder, err = config.OpenFolder(); err != nil {
			return err
		}
		if err := config.Folder.Write("port", []byte(ports[i])); err != nil { // the node tries its saved port first
			return err
		}
		if last, err = node.Start(ctx, config); err != nil {
			return err
		}
		defer last.Close()
		if err := <-last.Joined(); err != nil {
			return err
		}
		token, _ := config.Folder.Token()
		join = []identity.Link{{URL: last.URL(), Token: &token}}
	}
	if err := showExample(ctx, last, len(team)); err != nil {
		return err
	}
	if browser {
		openBrowser(last.PageLink())
	}
	return here.Show(ctx, last)
}

// freePorts returns 5001, which all examples use, and then ports that no saved node has: teammates expect it at its old
// port.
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

// showExample shows the nodes, a question and their answer.
func showExample(ctx context.Context, n *node.Node, nodes int) error {
	late := time.After(20 * time.Second)
	changed, team := n.Changed(), n.Members(ctx)
	for ; len(team.Members) < nodes; changed, team = n.Changed(), n.Members(ctx) {
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		case <-late:
			return fmt.Errorf("the %d nodes did not find each other", nodes)
		}
	}
	command, args := describe.ExampleQuestion(n.Card())
	row, err := readRow(args)
	if err != nil {
		return err
	}
	reply, err := api.NewClient(n.URL(), "").Consensus(ctx, row, api.Options{Wait: "all"})
	if err != nil {
		return err
	}
	fmt.Printf("%s vote together on this machine, until you press Ctrl-C:\n\n", map[bool]string{true: "Three models", false: fmt.Sprint(nodes, " models")}[nodes == 3])
	showMembers(team)
	showLine("For example:", command)
	fmt.Printf("  %s (%s)\n", clean(answerOf(reply)), clean(reply.Summary))
	if programName() == terminal.GoRun {
		showLine(`To type only "caucus", run this first in each terminal:`, install())
	}
	return nil
}

// install returns the shell command that installs caucus with Go. On Windows, Go's bin folder is already in PATH.
func install() string {
	line := "go install ./cmd/caucus"
	if runtime.GOOS != "windows" {
		line += ` && export PATH="$PATH:$(go env GOPATH)/bin"`
	}
	return line
}

// hasBrowser reports whether the user is at a local desktop, where a browser can be opened.
func hasBrowser() bool {
	if !stdoutIsTerminal() || os.Getenv("SSH_CONNECTION") != "" || exists("/.dockerenv") {
		return false
	}
	return runtime.GOOS == "windows" || runtime.GOOS == "darwin" || os.Getenv("DISPLAY") != "" || os.Getenv("WAYLAND_DISPLAY") != ""
}

// openBrowser opens link in the default browser. It ignores errors, since the link is also printed.
func openBrowser(link string) {
	command := []string{"xdg-open"}
	switch runtime.GOOS {
	case "windows":
		command = []string{"rundll32", "url.dll,FileProtocolHandler"}
	case "darwin":
		command = []string{"open"}
	}
	_ = exec.Command(command[0], append(command[1:], link)...).Start()
}
