//go:build bench

package bench

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"caucus/bench/goal"
	"caucus/internal/must"
	testprogram "caucus/tests/program"
)

const row = "?feature0=5.1&feature1=3.5&feature2=1.4&feature3=0.2"

var demoModels = []string{"knn", "randforest", "svm"}

// build returns the path of the program, built as a release is. Its nodes get a state folder of their own.
func build(t *testing.T) string {
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	program := filepath.Join(t.TempDir(), "caucus")
	must.NoError(t, testprogram.Build(".", program))
	return program
}

func TestStart(t *testing.T) {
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
}

// buildRelease is like build, for the previous release.
func buildRelease(t *testing.T) string {
	program := filepath.Join(t.TempDir(), testprogram.Previous)
	must.NoError(t, testprogram.BuildRelease(program))
	return program
}

// serveTeam starts three nodes in a new state folder, each with its own flags, and returns their URLs.
func serveTeam(t *testing.T, program string, flags func(member int) []string) (urls []string, nodes []*exec.Cmd) {
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	for i := range 3 {
		args := slices.Concat([]string{"serve"}, flags(i), []string{"--listen", "127.0.0.1:0", "--nearby=false"})
		if i > 0 {
			args = append(args, "--join", strings.TrimPrefix(urls[0], "http://"))
		}
		url, node := serve(t, program, args)
		urls = append(urls, url)
		nodes = append(nodes, node)
	}
	return urls, nodes
}

// serve starts a node and returns its URL.
func serve(t *testing.T, program string, args []string) (string, *exec.Cmd) {
	cmd := exec.Command(program, args...)
	cmd.Stderr = t.Output() // shown only after a failure, or with -v
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	must.NoError(t, err)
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

// cpuSeconds returns the CPU time that running programs have used, as Linux reports it.
func cpuSeconds(programs []*exec.Cmd) (seconds float64) {
	const ticksPerSecond = 100
	for _, cmd := range programs {
		stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", cmd.Process.Pid))
		fields := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:]))
		for _, field := range fields[11:13] { // utime and stime in proc(5)
			ticks, _ := strconv.ParseFloat(field, 64)
			seconds += ticks / ticksPerSecond
		}
	}
	return seconds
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

func get(t *testing.T, url string) []byte {
	return send(t, http.MethodGet, load{url: url}, "Accept", "*/*")
}

// judge prints the median of some speed ratios beside its goal. They depend on the machine, so a miss fails no test.
func judge(what string, ratios goal.Ratios, want float64) {
	goal.AtLeast(what, ratios.Median(), ratios.Unit(), want)
}
