//go:build bench

package e2e

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"caucus/bench/goal"
	"caucus/internal/must"
)

// TestMany starts as many nodes as CAUCUS_MANY says at once on one machine, and asks each of them. Then 10 are
// killed, and start again. The times depend on the cores, so their goal is in bench/teamsize.
func TestMany(t *testing.T) {
	many, err := strconv.Atoi(os.Getenv("CAUCUS_MANY"))
	if err != nil {
		t.Fatal("CAUCUS_MANY must say how many nodes to start: ", err)
	}
	m := newMachine(t)
	nodes := make([]*node, many)
	run := func(from int) (took time.Duration) {
		start := time.Now()
		for i := from; i < many; i++ {
			args := []string{"--name", fmt.Sprint("n", i), "--listen", fmt.Sprint(":", 5001+i), "--token-file", m.home + "/token"}
			if i > 0 {
				args = append(args, "--join", "localhost:5001")
			}
			nodes[i] = m.start(program, args...)
		}
		for _, n := range nodes {
			for !n.lists(many) {
				if time.Since(start) > 5*time.Minute {
					t.Fatalf("%s does not list all", n.output)
				}
				time.Sleep(20 * time.Millisecond)
			}
		}
		return time.Since(start)
	}
	size := fmt.Sprint(many, " nodes: ")
	goal.Print(size+"start until each lists all", run(0).Seconds(), "s")
	asked, all, slowest := time.Now(), 0, time.Duration(0)
	for _, n := range nodes {
		n.ready()
		start := time.Now()
		if n.ask() == fmt.Sprintf("ok %d/%d", many, many) {
			all++
		}
		slowest = max(slowest, time.Since(start))
	}
	unit := fmt.Sprintf("nodes (in %.0f s, the slowest in %.1f s)", time.Since(asked).Seconds(), slowest.Seconds())
	goal.AtLeast(size+"/consensus counts all votes", float64(all), unit, float64(many))

	time.Sleep(15 * time.Second) // what they have just learnt still travels
	before, start := m.sent(), time.Now()
	time.Sleep(20 * time.Second)
	goal.AtMost(size+"each sends at rest", float64(m.sent()-before)/time.Since(start).Seconds()/float64(many), "bytes/s", 600)

	for _, n := range nodes[many-10:] {
		n.stop(syscall.SIGKILL)
	}
	goal.Print(size+"10 are killed, start again, and are back", run(many-10).Seconds(), "s")
	nodes[many-1].ready()
	answer(t, fmt.Sprintf("ok %d/%d", many, many), nodes[0], nodes[many-1])
}

var onlineCount = regexp.MustCompile(`(: \d+| of \d+) members`)

// lists reports whether the node's last status line shows the given number of online members.
func (n *node) lists(many int) bool {
	told := onlineCount.FindAllStringSubmatch(n.output.String(), -1)
	return told != nil && told[len(told)-1][1] == fmt.Sprint(": ", many)
}

// sent returns how many bytes programs on this machine have sent to each other.
func (m *machine) sent() int {
	text, err := exec.Command("ip", "netns", "exec", m.name, "cat", "/proc/net/dev").Output()
	must.NoError(m.t, err)
	_, line, _ := strings.Cut(string(text), "lo:")
	bytes, _ := strconv.Atoi(strings.Fields(line)[0])
	return bytes
}
