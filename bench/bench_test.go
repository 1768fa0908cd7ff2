//go:build bench

package bench

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/gin-gonic/gin"

	"caucus/bench/goal"
	testprogram "caucus/tests/program"
)

const row = "?feature0=5.1&feature1=3.5&feature2=1.4&feature3=0.2"

var demoModels = []string{"randforest", "svm", "tree"}

// TestMain is also what the baselines run: like a node, each is a process of its own.
func TestMain(m *testing.M) {
	switch nodes := strings.Split(os.Getenv("BASELINE"), ","); len(nodes) {
	case 3:
		baseline(front(nodes))
	case 2:
		gin.SetMode(gin.ReleaseMode)
		empty := gin.New()
		empty.GET("/predict", func(c *gin.Context) { c.Data(200, "application/json", []byte(nodes[0])) })
		baseline(empty)
	}
	os.Exit(m.Run())
}

func baseline(h http.Handler) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err == nil {
		fmt.Printf("http://localhost:%d\n", l.Addr().(*net.TCPAddr).Port)
		err = http.Serve(l, h)
	}
	panic(err)
}

// build returns the path of the program, built as a release is. Its nodes get a state folder of their own.
func build(t *testing.T) string {
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	program := filepath.Join(t.TempDir(), "caucus")
	if err := testprogram.Build(".", program); err != nil {
		t.Fatal(err)
	}
	return program
}

func TestSpeed(t *testing.T) {
	program := build(t)
	var nodes []string
	for i, model := range demoModels {
		args := []string{"serve", "--model", model, "--listen", "127.0.0.1:0"}
		if i > 0 {
			args = append(args, "--join", strings.TrimPrefix(nodes[0], "http://"))
		}
		start := time.Now()
		url, process := serve(t, program, args)
		goal.AtMost("start to ready, "+model, time.Since(start).Seconds(), "s", 0.3)
		goal.AtMost("memory at rest, "+model, float64(memory(process, "VmRSS:")), "MiB", 40)
		nodes = append(nodes, url)
	}
	waitForAll(t, nodes[0]+"/consensus"+row)

	t.Setenv("BASELINE", strings.Join(nodes, ","))
	bare, _ := serve(t, os.Args[0], nil)
	t.Setenv("BASELINE", strings.ReplaceAll(string(get(t, nodes[0]+"/predict"+row)), ",", " ")+",") // pad to a real reply's length
	handler, _ := serve(t, os.Args[0], nil)
	for _, c := range []struct {
		connections          int
		all, allWithWrk, one float64
	}{{1, 1.35, 1.5, 0.83}, {32, 2.05, 2.2, 0.85}} {
		compare(t, fmt.Sprintf("/consensus against three requests at once, %d connections", c.connections), nodes[0]+"/consensus"+row, bare+"/"+row, c.connections, c.all)
		compareWithWrk(t, nodes[0]+"/consensus"+row, bare+"/"+row, c.connections, c.allWithWrk)
		compare(t, fmt.Sprintf("/predict against an empty handler, %d connections", c.connections), nodes[0]+"/predict"+row, handler+"/predict"+row, c.connections, c.one)
	}
}

// serveTeam starts three nodes in a new state folder, each with its own flags, and returns the URL of the first.
func serveTeam(t *testing.T, program string, flags func(member int) []string) (first string, nodes []*exec.Cmd) {
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	for i := range 3 {
		args := slices.Concat([]string{"serve"}, flags(i), []string{"--listen", "127.0.0.1:0", "--nearby=false"})
		if i > 0 {
			args = append(args, "--join", strings.TrimPrefix(first, "http://"))
		}
		url, node := serve(t, program, args)
		if i == 0 {
			first = url
		}
		nodes = append(nodes, node)
	}
	return first, nodes
}

// serve starts a node and returns its URL.
func serve(t *testing.T, program string, args []string) (string, *exec.Cmd) {
	cmd := exec.Command(program, args...)
	cmd.Stderr = t.Output() // shown only after a failure, or with -v
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		cmd.Process.Signal(syscall.SIGTERM)
		cmd.Wait()
	})
	lines := bufio.NewScanner(out)
	for lines.Scan() {
		if url := regexp.MustCompile(`http://localhost:\d+`).FindString(lines.Text()); url != "" {
			go io.Copy(io.Discard, out)
			return url, cmd
		}
	}
	t.Fatal("the node did not start")
	return "", nil
}

// memory returns one of the figures that Linux has about a running program.
func memory(cmd *exec.Cmd, figure string) (mib int) {
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", cmd.Process.Pid))
	if _, after, ok := bytes.Cut(status, []byte(figure)); ok {
		fmt.Sscan(string(after), &mib)
	}
	return mib / 1024
}

func waitForAll(t *testing.T, question string) {
	for range 600 {
		if bytes.Contains(get(t, question), []byte(`"counted":3`)) {
			return
		}
		time.Sleep(100 * time.Millisecond)
	}
	t.Fatal("the three nodes do not vote together")
}

// front is what a competent programmer would write by hand: it asks three nodes at once and
// counts the majority.
func front(nodes []string) http.Handler {
	client := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 64}}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var votes [3]atomic.Int32
		var wg sync.WaitGroup
		for _, node := range nodes {
			wg.Go(func() {
				resp, err := client.Get(node + "/predict?" + r.URL.RawQuery)
				if err != nil {
					return
				}
				defer resp.Body.Close()
				var answer struct{ Prediction int }
				if json.NewDecoder(resp.Body).Decode(&answer) == nil {
					votes[answer.Prediction].Add(1)
				}
				io.Copy(io.Discard, resp.Body)
			})
		}
		wg.Wait()
		best := 0
		for i := range votes {
			if votes[i].Load() > votes[best].Load() {
				best = i
			}
		}
		json.NewEncoder(w).Encode(map[string]int{"prediction": best})
	})
}

func get(t *testing.T, url string) []byte {
	resp, err := http.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode != 200 {
		t.Fatalf("%s: %s %v", url, resp.Status, err)
	}
	return body
}

// compare measures both in turn.
func compare(t *testing.T, what, ours, baseline string, connections int, want float64) {
	var ratios []float64
	for range 7 {
		ratios = append(ratios, rate(t, ours, connections)/rate(t, baseline, connections))
	}
	judge(what, ratios, want)
}

// compareWithWrk prints the ratios under another load generator. It takes less of the CPU than Go's client does.
func compareWithWrk(t *testing.T, ours, baseline string, connections int, want float64) {
	if _, err := exec.LookPath("wrk"); err != nil {
		t.Error("this measurement needs wrk: apt-get install wrk")
		return
	}
	rate := func(url string) (perSecond float64) {
		url = strings.Replace(url, "localhost", "127.0.0.1", 1)
		report := output(t, "wrk", "-t1", fmt.Sprint("-c", connections), "-d1s", url)
		_, figure, _ := strings.Cut(report, "Requests/sec:")
		if _, err := fmt.Sscan(figure, &perSecond); err != nil || strings.Contains(report, "Non-2xx") {
			t.Fatalf("wrk reports:\n%s", report)
		}
		return perSecond
	}
	var ratios []float64
	for range 7 {
		ratios = append(ratios, rate(ours)/rate(baseline))
	}
	judge("the same with wrk", ratios, want)
}

// judge prints the median of some speed ratios beside its goal. They depend on the machine, so a miss fails no test.
func judge(what string, ratios goal.Ratios, want float64) {
	goal.AtLeast(what, ratios.Median(), ratios.Unit(), want)
}

// rate is how many requests a second get an answer.
func rate(t *testing.T, url string, connections int) float64 {
	client := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: connections}}
	defer client.CloseIdleConnections()
	var done atomic.Int64
	var wg sync.WaitGroup
	start := time.Now()
	for range connections {
		wg.Go(func() {
			for time.Since(start) < time.Second {
				resp, err := client.Get(url)
				if err != nil {
					t.Error(err)
					return
				}
				io.Copy(io.Discard, resp.Body)
				resp.Body.Close()
				if resp.StatusCode != http.StatusOK {
					t.Errorf("%s: %s", url, resp.Status)
					return
				}
				done.Add(1)
			}
		})
	}
	wg.Wait()
	return float64(done.Load()) / time.Since(start).Seconds()
}
