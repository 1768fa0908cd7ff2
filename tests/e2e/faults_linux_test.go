//go:build full || bench

package e2e

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/node/api"
)

// memory returns how many MB a node has taken at most.
func (n *node) memory() int {
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", n.cmd.Process.Pid))
	kB, err := strconv.Atoi(string(regexp.MustCompile(`VmHWM:\s*(\d*)`).FindSubmatch(status)[1]))
	must.NoError(n.t, err)
	return kB >> 10
}

// 64 strangers send batches as large as they may.
func TestAnonymousBatchFloodKeepsMemoryBounded(t *testing.T) {
	t.Parallel()
	knn := newMachine(t).serve("--model", "knn")
	svm := newMachine(t).serve("--model", "svm", "--join", knn.invite)
	answer(t, "ok 2/2", knn, svm)

	row := `{"a":1,"b":2,"c":3,"d":4}`
	questions := [][2]string{
		{"/consensus", `{"instances":[` + strings.Repeat(row+",", 19_999) + row + `]}`},
		{"/consensus/table", `{"csv":"a` + strings.Repeat(",", 9000) + strings.Repeat(`\n1`, 20_000) + `"}`}, // the answer is much larger
	}
	var stop atomic.Bool
	var replies [600]atomic.Int32 // number of replies per HTTP status
	var strangers sync.WaitGroup
	for i := range 64 {
		path, question := questions[i%2][0], questions[i%2][1]
		strangers.Go(func() {
			for !stop.Load() {
				resp, err := http.Post("http://"+knn.machine.address+":5001"+path, "application/json", strings.NewReader(question))
				if err != nil {
					continue // refused before all was sent
				}
				resp.Body.Close()
				replies[resp.StatusCode].Add(1)
			}
		})
	}
	waitFor(t, "some get an answer, many are refused", func() bool { // a fast machine may never send a 503
		return replies[200].Load() > 2 && replies[400].Load() > 2 && replies[400].Load()+replies[503].Load() > 100
	})
	t.Log("200, 400, 503:", replies[200].Load(), replies[400].Load(), replies[503].Load())
	answer(t, "ok 2/2", knn, svm)
	stop.Store(true)
	strangers.Wait()
	if mb := knn.memory(); mb > 400 {
		t.Errorf("the node took %d MB", mb)
	}
}

// People who ask nothing hold all files that a node may open. It says so, votes all the same, and
// answers again when they are gone.
func TestNodeSurvivesFileDescriptorExhaustion(t *testing.T) {
	t.Parallel()
	knn := newMachine(t).serve("--model", "knn")
	svm := newMachine(t).serve("--model", "svm", "--join", knn.invite)
	answer(t, "ok 2/2", knn, svm)
	sh(t, "prlimit --nofile=64:64 --pid PID", "PID", fmt.Sprint(knn.cmd.Process.Pid))
	var idle []net.Conn
	for range 80 {
		c, err := net.Dial("tcp", knn.machine.address+":5001")
		must.NoError(t, err)
		idle = append(idle, c)
	}
	waitFor(t, "the node says why it does not answer", func() bool { return knn.output.find("(accept.*: too many open files)") != "" })
	answer(t, "ok 2/2", svm)
	for _, c := range idle {
		c.Close()
	}
	answer(t, "ok 2/2", knn)
}

// Five nodes meet random faults: they are killed and stopped, sleep like a laptop, and are split
// from each other, and get new addresses. Disks are full, files are damaged. Who runs always gives the
// right answer, and all find each other again. CAUCUS_FAULTS=50 plays 50 rounds instead of one.
// CAUCUS_SEED=7 plays the faults of that seed again.
func TestFaults(t *testing.T) {
	t.Parallel()
	seed, err := strconv.ParseUint(cmp.Or(os.Getenv("CAUCUS_SEED"), fmt.Sprint(rand.Uint32())), 10, 64)
	if err != nil {
		t.Fatal("CAUCUS_SEED must be a whole number: ", err)
	}
	t.Logf("to play these faults again: CAUCUS_SEED=%d", seed)
	random := rand.New(rand.NewPCG(seed, 0))
	var machines []*machine
	var nodes []*node
	for i := range 5 {
		m := newMachine(t)
		sh(t, "mount -t tmpfs -o size=256k faults HOME", "HOME", m.home)
		t.Cleanup(func() { sh(t, "umount -l HOME", "HOME", m.home) })
		machines = append(machines, m)
		if i == 0 {
			nodes = append(nodes, m.serve())
		} else {
			nodes = append(nodes, m.serve("--join", nodes[0].invite))
		}
	}
	answer(t, "ok 5/5", nodes...)

	heal := func() {}
	away := map[int]syscall.Signal{} // who does not run, and why
	link := map[int][]string{}       // --join flags for nodes that may have lost their contacts, until all have met again
	comeBack := func(i int) {
		machines[i].freeDisk()
		if away[i] == syscall.SIGSTOP {
			nodes[i].cmd.Process.Signal(syscall.SIGCONT)
		} else {
			nodes[i] = machines[i].serve(link[i]...)
		}
		delete(away, i)
	}
	rounds, _ := strconv.Atoi(os.Getenv("CAUCUS_FAULTS"))
	for range max(rounds, 1) {
		for range 12 {
			i, fault := 1+random.IntN(4), random.IntN(7) // the first one always runs
			t.Logf("node %d gets fault %d", i, fault)
			switch signal := away[i]; {
			case signal != 0:
				if signal != syscall.SIGSTOP && fault < 2 {
					machines[i].damage()
					// The node may have lost its privacy settings, and then requires them.
					link[i] = []string{"--join", nodes[0].invite, "--groups=5", "--here=false", "--members-only=false"}
				}
				comeBack(i)
			case fault == 0:
				heal()
				heal = cut(t, machines[:i], machines[i:])
			case fault == 1:
				machines[i].fillDisk()
			case fault == 6:
				nodes[i].move(2 + random.IntN(250))
			case fault == 2:
				nodes[i].cmd.Process.Signal(syscall.SIGSTOP)
				away[i] = syscall.SIGSTOP
			default:
				away[i] = []syscall.Signal{syscall.SIGKILL, syscall.SIGINT}[fault%2]
				nodes[i].stop(away[i])
			}
			var asking sync.WaitGroup
			for i, n := range nodes {
				if away[i] == 0 {
					asking.Go(n.right)
				}
			}
			asking.Wait()
		}
		heal()
		heal = func() {}
		for _, i := range slices.Sorted(maps.Keys(away)) {
			comeBack(i)
		}
		start := time.Now()
		answer(t, "ok 5/5", nodes...)
		clear(link)
		t.Logf("together again after %s; the first node has taken %d MB", time.Since(start).Round(time.Millisecond), nodes[0].memory())
	}
}

// right checks that a node gives the right answer, whoever is missing.
func (n *node) right() {
	start := time.Now()
	c, err := n.Consensus(n.t.Context(), flower, api.Options{})
	if err != nil || c.Label != "setosa" {
		n.t.Errorf("%s answers %+v, %v", n.machine.name, c, err)
	}
	if d := time.Since(start); d > 10*time.Second {
		n.t.Errorf("%s answers after %s", n.machine.name, d)
	}
}

// move gives the machine of a running node another address in its network.
func (n *node) move(host int) {
	m, old := n.machine, n.machine.address
	m.address = fmt.Sprint(strings.TrimSuffix(m.router, "1"), host)
	if m.address != old {
		sh(n.t, `
			ip -n NAME addr flush dev eth0
			ip -n NAME addr add ADDRESS/24 dev eth0
			ip -n NAME route add default via ROUTER`, "NAME", m.name, "ADDRESS", m.address, "ROUTER", m.router)
	}
	n.URL = strings.Replace(n.URL, old, m.address, 1)
	http.DefaultClient.CloseIdleConnections() // an idle connection may lead to an earlier run at this address
}

func (m *machine) fillDisk() {
	os.WriteFile(filepath.Join(m.home, "full"), make([]byte, 1<<20), 0o600) // fails when it is full
}

func (m *machine) freeDisk() { os.Remove(filepath.Join(m.home, "full")) }

// damage overwrites what a node has saved, but its key.
func (m *machine) damage() {
	files, _ := filepath.Glob(filepath.Join(m.home, "nodes/*/*"))
	for _, file := range files {
		if name := filepath.Base(file); name != "secret.json" && name != "lock" {
			os.WriteFile(file, []byte("\x00damaged"), 0o600)
		}
	}
}
