//go:build bench

package bench

import (
	"bufio"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"caucus/bench/goal"
	"caucus/internal/must"
	"caucus/ml/train"
)

// TestRowsSpeed measures the models with many rows. The baselines are Python programs.
func TestRowsSpeed(t *testing.T) {
	if python := findPython("sklearn", "pandas", "xgboost"); python != "" {
		fmt.Print(output(t, python, "rows.py"))
		return
	}
	fmt.Println("To measure the models, too: apt-get install python3-sklearn python3-pandas python3-xgboost")
}

// TestRowsMemory measures how much memory it takes to learn from a large file.
func TestRowsMemory(t *testing.T) {
	program, data := build(t), filepath.Join(t.TempDir(), "million.csv")
	must.NoError(t, writeRows(data, 1_000_000))
	for _, kind := range train.Kinds() {
		cmd := exec.Command(program, "train", "--model", kind, "--data", data)
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		want := 0.3
		if kind == train.Auto {
			want = 0.4
		}
		cpu := cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
		goal.AtMost(kind+", to train on 1,000,000 x 10", peak(cmd)/1e9, fmt.Sprintf("GB (%.0f s of CPU time)", cpu.Seconds()), want)
	}
}

// writeRows writes a table of ten columns and a label that three of them tell, if not always.
func writeRows(path string, rows int) error {
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	defer file.Close()
	w, random := bufio.NewWriter(file), rand.New(rand.NewPCG(1, 1))
	fmt.Fprintln(w, "a,b,c,d,e,f,g,h,i,j,label")
	for range rows {
		var x [10]float64
		for j := range x {
			x[j] = random.NormFloat64()
			fmt.Fprintf(w, "%.4f,", x[j])
		}
		fmt.Fprintln(w, x[0]*x[1]+x[2]+random.NormFloat64()/2 > 0)
	}
	return w.Flush()
}
