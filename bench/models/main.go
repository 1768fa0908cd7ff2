//go:build unix

// Command models fits one model on a table and tests it on another, for ../models.py:
//
//	models KIND SEED TRAIN.csv TEST.csv
//
// The first line of a table has the number of classes (0 for regression), then each column's number of categories (0 for a
// numeric column). Every other line has a row's target, then its features.
package main

import (
	"context"
	"encoding/csv"
	"encoding/json"
	"log"
	"os"
	"runtime"
	"strconv"
	"syscall"
	"time"

	"caucus/ml/algorithms"
)

func main() {
	log.SetFlags(0)
	if len(os.Args) != 5 {
		log.Fatal("usage: models KIND SEED TRAIN.csv TEST.csv")
	}
	seed, err := strconv.ParseUint(os.Args[2], 10, 64)
	check(err)
	train, test := read(os.Args[3]), read(os.Args[4])

	runtime.GC() // keep the garbage left by reading the tables out of the timing
	start := cpu()
	m, err := algorithms.Fit(context.Background(), os.Args[1], train, algorithms.Options{Seed: seed})
	check(err)
	fitted := cpu()
	predictions := m.Predict(test.X, test.Words)
	predicted := cpu()
	check(json.NewEncoder(os.Stdout).Encode(map[string]any{
		"fit": (fitted - start).Seconds(), "predict": (predicted - fitted).Seconds(), "predictions": predictions,
	}))
}

// cpu is the CPU time that this process took so far, on all cores.
func cpu() time.Duration {
	var u syscall.Rusage
	check(syscall.Getrusage(syscall.RUSAGE_SELF, &u))
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

func read(path string) algorithms.Data {
	f, err := os.Open(path)
	check(err)
	defer f.Close()
	lines, err := csv.NewReader(f).ReadAll()
	check(err)
	var d algorithms.Data
	for i, line := range lines {
		row := make([]float64, len(line))
		for j, cell := range line {
			row[j], err = strconv.ParseFloat(cell, 64)
			check(err)
		}
		if i == 0 {
			d.Labels = int(row[0])
			for _, v := range row[1:] {
				d.Categories = append(d.Categories, int(v))
			}
			continue
		}
		d.X = append(d.X, row[1:])
		if d.Labels == 0 {
			d.Numbers = append(d.Numbers, row[0])
		} else {
			d.Y = append(d.Y, int(row[0]))
		}
	}
	return d
}

func check(err error) {
	if err != nil {
		log.Fatal("models: ", err)
	}
}
