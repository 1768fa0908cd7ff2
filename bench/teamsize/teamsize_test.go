//go:build bench

// Package teamsize measures what it costs each node to form a large team.
package teamsize

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"testing"
	"time"

	"caucus/bench/goal"
	"caucus/internal/must"
	"caucus/tests/program"
)

// TestCPUPerNode starts teams of this checkout and of the previous release in turn. The time that they take would only
// measure the machine's cores.
func TestCPUPerNode(t *testing.T) {
	current, previous := filepath.Join(t.TempDir(), "caucus"), filepath.Join(t.TempDir(), program.Previous)
	must.NoError(t, program.Build(".", current))
	must.NoError(t, program.BuildRelease(previous))
	for _, size := range []int{60, 100} {
		var seconds, ratios goal.Ratios
		for range 3 {
			now := cpuPerNode(t, current, size)
			seconds = append(seconds, now)
			ratios = append(ratios, now/cpuPerNode(t, previous, size))
		}
		goal.Print(fmt.Sprintf("%d nodes: CPU time per node until each lists all", size), seconds.Median(), "s")
		goal.AtMost("  the same ÷ that of "+program.Previous, ratios.Median(), ratios.Unit(), 1.1)
	}
}

var (
	localAddress = regexp.MustCompile(`http://(localhost:\d+)`)
	onlineCount  = regexp.MustCompile(`: (\d+) members`)
)

// cpuPerNode starts a node, lets all others join at once, and returns their mean CPU seconds until each lists all.
func cpuPerNode(t *testing.T, binary string, size int) float64 {
	state := t.TempDir()
	nodes := []*node{start(t, binary, state, size, "--name", "n0")}
	first := receive(t, nodes[0].address)
	for i := 1; i < size; i++ {
		nodes = append(nodes, start(t, binary, state, size, "--name", fmt.Sprint("n", i), "--join", first))
	}
	for _, n := range nodes {
		receive(t, n.listsAll)
	}
	for _, n := range nodes {
		n.Process.Kill()
	}
	var total time.Duration
	for _, n := range nodes {
		n.Wait() // its error says that it was killed
		total += n.ProcessState.UserTime() + n.ProcessState.SystemTime()
	}
	return total.Seconds() / float64(size)
}

type node struct {
	*exec.Cmd
	address, listsAll chan string // each gets a value when the node's output says so
}

func start(t *testing.T, binary, state string, size int, flags ...string) *node {
	flags = append([]string{"serve", "--listen", "127.0.0.1:0", "--nearby=false"}, flags...)
	n := &node{exec.CommandContext(t.Context(), binary, flags...), make(chan string, 1), make(chan string, 1)}
	n.Env = append(os.Environ(), "CAUCUS_STATE_DIR="+state)
	output, err := n.StdoutPipe()
	must.NoError(t, err)
	n.Stderr = n.Stdout
	must.NoError(t, n.Start())
	go n.watch(output, size)
	return n
}

func (n *node) watch(output io.Reader, size int) {
	for lines := bufio.NewScanner(output); lines.Scan(); {
		if found := localAddress.FindStringSubmatch(lines.Text()); found != nil && len(n.address) == 0 {
			n.address <- found[1]
		}
		found := onlineCount.FindStringSubmatch(lines.Text())
		if found != nil && found[1] == strconv.Itoa(size) && len(n.listsAll) == 0 {
			n.listsAll <- found[1]
		}
	}
}

func receive(t *testing.T, from <-chan string) string {
	select {
	case text := <-from:
		return text
	case <-time.After(5 * time.Minute):
		t.Fatal("a node has not started, or does not list all members")
		return ""
	}
}
