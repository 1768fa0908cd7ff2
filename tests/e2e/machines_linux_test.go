//go:build full || bench

// Package e2e runs the real binary through what teams meet: tunnels, split networks, the next
// day, a proxy with wrong settings. Each node runs on a machine of its own, which is a network
// namespace.
package e2e

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/node/api"
	testprogram "caucus/tests/program"
)

// The paths of caucus, and of its previous release. They are set inside the private network only.
var (
	program         = os.Getenv("CAUCUS_E2E_PROGRAM")
	previousProgram = os.Getenv("CAUCUS_E2E_PREVIOUS")
)

// TestMain builds the program and runs the tests again inside a private network. The kernel
// removes that network, and all processes in it, when the tests end in any way.
func TestMain(m *testing.M) {
	if program != "" {
		flag.Set("test.parallel", "4") // these tests mostly wait; -parallel overrides this
		os.Exit(m.Run())
	}
	private := []string{"--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc", "sh", "-ec", `
		ip link set lo up
		echo 1 > /proc/sys/net/ipv4/ip_forward
		mkdir -p /run/netns
		mount -t tmpfs e2e /run/netns
		exec "$@"`, "sh"}
	if out, err := exec.Command("unshare", append(private, "true")...).CombinedOutput(); err != nil {
		fmt.Printf("The end-to-end tests need root, and the commands ip and unshare (packages iproute2 and util-linux): %v %s\n", err, out)
		os.Exit(1)
	}
	os.Exit(runIn(private))
}

func runIn(private []string) int {
	dir, err := os.MkdirTemp("", "caucus-e2e")
	if err != nil {
		panic(err)
	}
	defer os.RemoveAll(dir)
	folder, err := testprogram.Folder(dir)
	if err != nil {
		fmt.Println(err)
		return 1
	}
	program := filepath.Join(folder, "caucus")
	previous, err := testprogram.CachedRelease() // outside the private network, since it may need modules
	if err != nil {
		fmt.Println(err)
		return 1
	}
	cmd := exec.Command("unshare", append(private, os.Args...)...)
	cmd.Env = append(os.Environ(), "CAUCUS_E2E_PROGRAM="+program, "CAUCUS_E2E_PREVIOUS="+previous)
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	if err := cmd.Run(); err != nil {
		fmt.Println(err)
		return 1
	}
	return 0
}

// machine is a computer with its own address and its own state folder. The tests are a router
// between all machines, with an address in the network of each.
type machine struct {
	t       *testing.T
	name    string
	address string
	router  string
	home    string
	env     []string // more variables, such as http_proxy=http://10.0.1.1:3128
}

var machineCount atomic.Int32

func newMachine(t *testing.T) *machine {
	n := machineCount.Add(1)
	network := fmt.Sprintf("10.%d.%d.", n/256, n%256)
	m := &machine{t: t, name: fmt.Sprint("m", n), address: network + "2", router: network + "1", home: t.TempDir()}
	sh(t, `
		ip netns add NAME
		ip link add NAME type veth peer name eth0 netns NAME
		ip addr add ROUTER/24 dev NAME
		ip link set NAME up
		ip -n NAME addr add ADDRESS/24 dev eth0
		ip -n NAME link set lo up
		ip -n NAME link set eth0 up
		ip -n NAME route add default via ROUTER`, "NAME", m.name, "ROUTER", m.router, "ADDRESS", m.address)
	return m
}

// loopback is the address of a machine that shares the network of the tests, so that their servers are local to it.
const loopback = "127.0.0.1"

func sh(t *testing.T, script string, replace ...string) {
	t.Helper()
	script = strings.NewReplacer(replace...).Replace(script)
	if out, err := exec.Command("sh", "-ec", script).CombinedOutput(); err != nil {
		t.Fatalf("%s\n%v: %s", script, err, out)
	}
}

// cut drops all packets between two groups of machines, until heal is called. A machine can
// always call the router.
func cut(t *testing.T, group, others []*machine) (heal func()) {
	t.Helper()
	change := func(what string) {
		for _, a := range group {
			for _, b := range others {
				if a != b {
					sh(t, "ip rule WHAT iif FROM to TO/24 blackhole", "WHAT", what, "FROM", a.name, "TO", strings.TrimSuffix(b.router, "1")+"0")
				}
			}
		}
	}
	change("add")
	return func() { change("del") }
}

// node is a running node. Its client has the password.
type node struct {
	*api.Client
	t       *testing.T
	machine *machine
	program string
	cmd     *exec.Cmd
	output  *output
	invite  string // what teammates pass to --join
}

// output collects what a program prints.
type output struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (o *output) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.text.Write(p)
}

func (o *output) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.text.String()
}

// find returns what the brackets in the pattern match, or "".
func (o *output) find(pattern string) string {
	if found := regexp.MustCompile(pattern).FindStringSubmatch(o.String()); found != nil {
		return found[1]
	}
	return ""
}

// serve runs "caucus serve" and waits until it says how to use the node.
func (m *machine) serve(args ...string) *node {
	m.t.Helper()
	return m.run(program, args...)
}

func (m *machine) run(program string, args ...string) *node {
	m.t.Helper()
	n := m.start(program, args...)
	n.ready()
	return n
}

func (m *machine) start(program string, args ...string) *node {
	m.t.Helper()
	n := &node{t: m.t, machine: m, program: program, output: &output{}}
	n.cmd = m.command(program, append([]string{"serve"}, args...)...)
	n.cmd.Stdout, n.cmd.Stderr = n.output, n.output
	must.NoError(m.t, n.cmd.Start())
	m.t.Cleanup(func() {
		n.stop(syscall.SIGKILL)
		if m.t.Failed() {
			m.t.Logf("%s printed:\n%s", m.name, n.output)
		}
	})
	return n
}

// ready waits until a started node says how to use it.
func (n *node) ready() {
	n.t.Helper()
	waitFor(n.t, n.machine.name+" is ready", func() bool { return n.output.find("(You are in|NOT joined|Error:)") != "" })
	port := n.output.find(`http://localhost:(\d+)/`)
	n.Client = api.NewClient(n.machine.address+":"+port, n.output.find(`#password=(\S+)`))
	n.invite = n.output.find(`--join "(.*)"`)
}

func (m *machine) command(program string, args ...string) *exec.Cmd {
	cmd := exec.Command("ip", append([]string{"netns", "exec", m.name, program}, args...)...)
	if m.address == loopback {
		cmd = exec.Command(program, args...)
	}
	cmd.Env = append(append(os.Environ(), "CAUCUS_STATE_DIR="+m.home), m.env...)
	return cmd
}

// restart starts the node again, as people do the next day.
func (n *node) restart(args ...string) {
	n.t.Helper()
	n.stop(syscall.SIGINT)
	*n = *n.machine.run(n.program, args...)
}

func (n *node) stop(signal syscall.Signal) {
	if err := n.cmd.Process.Signal(signal); errors.Is(err, os.ErrProcessDone) {
		return
	}
	n.cmd.Wait() // a killed program returns an error
}

var flower = api.Features{List: ml.Row{ml.Number(5.12345), ml.Number(3.5), ml.Number(1.4), ml.Number(0.2)}}

// ask asks for a joint answer and returns its status and how many of how many voted.
func (n *node) ask() string {
	c, err := n.Consensus(n.t.Context(), flower, api.Options{Wait: "all"})
	if err != nil {
		return err.Error()
	}
	return fmt.Sprintf("%s %d/%d", c.Status, c.Counted, c.Invited)
}

// answer waits until each of the nodes answers so.
func answer(t *testing.T, want string, nodes ...*node) {
	t.Helper()
	for _, n := range nodes {
		start, got := time.Now(), ""
		waitFor(t, n.machine.name+" answers "+want, func() bool {
			before := got
			if got = n.ask(); got != before && got != want {
				t.Logf("%s still answers %s", n.machine.name, got)
			}
			return got == want
		})
		t.Logf("%s answers %s after %s", n.machine.name, want, time.Since(start).Round(10*time.Millisecond))
	}
}

func waitFor(t *testing.T, what string, condition func() bool) {
	t.Helper()
	for start := time.Now(); !condition(); {
		if time.Since(start) > time.Minute {
			t.Fatal("this did not come true: " + what)
		}
		time.Sleep(20*time.Millisecond + time.Since(start)/10) // each look takes time from the nodes
	}
}
