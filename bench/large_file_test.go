//go:build bench

package bench

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"caucus/bench/goal"
	"caucus/internal/must"
)

// TestLargeFile has three members with auto answer 300,000 rows, in turn with the same models in pandas and
// scikit-learn. CAUCUS_TABLE can name a real table; large.py says what it needs.
func TestLargeFile(t *testing.T) {
	python, folder := findPython("sklearn", "pandas"), t.TempDir()
	if python == "" {
		t.Fatal("the baseline needs scikit-learn and pandas: apt-get install python3-sklearn python3-pandas")
	}
	output(t, python, "large.py", "make", folder, os.Getenv("CAUCUS_TABLE"))
	program := build(t)
	urls, nodes := serveTeam(t, program, func(i int) []string {
		flags := []string{"--data", filepath.Join(folder, fmt.Sprint(i, ".csv")), "--model", "auto"}
		fmt.Print(output(t, program, append([]string{"train"}, flags...)...)) // what it is made of
		return flags
	})
	waitForAll(t, urls[0]+"/consensus?age=40")

	// answer returns the seconds, and the memory of all four programs at their peaks.
	answer := func(file string, rows int) (seconds float64, mib int) {
		out := filepath.Join(t.TempDir(), "out.csv")
		cmd, start := exec.Command(program, "consensus", file, "--node", urls[0], "--save", out), time.Now()
		reported, err := cmd.CombinedOutput()
		seconds = time.Since(start).Seconds()
		if err != nil || bytes.Contains(reported, []byte("did not vote")) || countLines(t, out) != 1+rows {
			t.Fatalf("not all members have answered %d rows: %v\n%s", rows, err, reported)
		}
		for _, node := range nodes {
			mib += memory(node, "VmHWM:")
		}
		return seconds, mib + int(peak(cmd)/(1<<20))
	}
	const rows = 300_000
	var ratios, tuned []float64
	var usual int
	for range 3 {
		var plain, allCores float64
		if _, err := fmt.Sscan(output(t, python, "large.py", "answer", folder), &plain, &allCores); err != nil {
			t.Fatal(err)
		}
		ours, mib := answer(filepath.Join(folder, "new.csv"), rows)
		fmt.Printf("%-58s %.1f s; scikit-learn %.1f s, with n_jobs=-1 %.1f s\n", "300,000 rows", ours, plain, allCores)
		ratios, tuned, usual = append(ratios, plain/ours), append(tuned, allCores/ours), mib
	}
	judge("a large file, against pandas and scikit-learn", ratios, 4)
	slices.Sort(tuned)
	fmt.Printf("%-58s %.2f times\n", "the same, if its forests have n_jobs=-1", tuned[1])

	_, most := answer(tenTimes(t, filepath.Join(folder, "new.csv")), 10*rows)
	fmt.Printf("%-58s %d MiB\n", "memory of the nodes and the command", usual)
	if !goal.AtMost("the same for ten times the rows", float64(most), "MiB", 1.25*float64(usual)) {
		t.Errorf("the memory grows with the file, from %d to %d MiB", usual, most)
	}
}

// findPython returns a Python that has these modules, or "". That of Debian's packages is not always the first.
func findPython(modules ...string) string {
	for _, python := range []string{"python3", "/usr/bin/python3"} {
		if exec.Command(python, "-c", "import "+strings.Join(modules, ", ")).Run() == nil {
			return python
		}
	}
	return ""
}

func output(t *testing.T, program string, args ...string) string {
	var problem strings.Builder
	cmd := exec.Command(program, args...)
	cmd.Stderr = &problem
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%v: %v\n%s", cmd.Args, err, &problem)
	}
	return string(out)
}

// tenTimes writes a table with each row ten times. It holds no file in memory: a child would count that as its own.
func tenTimes(t *testing.T, path string) string {
	out, err := os.Create(filepath.Join(t.TempDir(), "ten.csv"))
	must.NoError(t, err)
	defer out.Close()
	for i := range 10 {
		rows := open(t, path)
		if i > 0 {
			rows.ReadString('\n') // the names
		}
		if _, err := io.Copy(out, rows); err != nil {
			t.Fatal(err)
		}
	}
	return out.Name()
}

func countLines(t *testing.T, path string) (n int) {
	for lines := bufio.NewScanner(open(t, path)); lines.Scan(); {
		n++
	}
	return n
}

func open(t *testing.T, path string) *bufio.Reader {
	file, err := os.Open(path)
	must.NoError(t, err)
	t.Cleanup(func() { file.Close() })
	return bufio.NewReader(file)
}

// peak returns how many bytes of memory a program that has ended took at most.
func peak(cmd *exec.Cmd) float64 {
	most := float64(cmd.ProcessState.SysUsage().(*syscall.Rusage).Maxrss)
	if runtime.GOOS == "darwin" { // macOS reports Maxrss in bytes
		return most
	}
	return 1024 * most
}
