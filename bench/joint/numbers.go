package main

import (
	"cmp"
	"fmt"
	"log"
	"math"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"

	"gonum.org/v1/gonum/stat"

	"caucus/bench/teams"
	"caucus/node/api"
)

var numberSplits = []string{"alike", "alike, one in pounds", "small to large", "small to large, one in pounds"}

func numberSamples(folder string) (samples []sample) {
	files, _ := filepath.Glob(filepath.Join(folder, "*.csv"))
	for _, file := range files {
		all := teams.Read(file, "")
		for seed := range uint64(seeds) {
			all = all.Pick(rand.New(rand.NewPCG(seed, 1)).Perm(len(all.Cells)))
			end := min(len(all.Cells), 2000)
			x := sample{file: filepath.Base(file), seed: seed}
			x.taught, x.asked, x.train = all.Part(0, 60), all.Part(60, 60+end*3/10), all.Part(60+end*3/10, end)
			x.deal = func(split string) []teams.Rows { return dealNumbers(x.train, split, int(seed)%members) }
			samples = append(samples, x)
		}
	}
	return samples
}

// dealNumbers divides the rows among the members: at random, or sorted by the feature most correlated with the target.
func dealNumbers(r teams.Rows, split string, inPounds int) (dealt []teams.Rows) {
	order := make([]int, len(r.Cells))
	for i := range order {
		order[i] = i
	}
	if strings.HasPrefix(split, "small to large") {
		correlation := func(name string) float64 {
			return math.Abs(stat.Correlation(r.Numbers(name), r.Numbers(r.Target()), nil))
		}
		by := r.Numbers(slices.MaxFunc(r.Names[:len(r.Names)-1], func(a, b string) int { return cmp.Compare(correlation(a), correlation(b)) }))
		slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(by[a], by[b]) })
	}
	for j := range members {
		dealt = append(dealt, r.Pick(order[j*len(order)/members:(j+1)*len(order)/members]))
	}
	if strings.HasSuffix(split, "pounds") {
		for i, kg := range dealt[inPounds].Numbers(r.Target()) {
			dealt[inPounds].Cells[i][len(r.Names)-1] = fmt.Sprint(2.2046 * kg)
		}
	}
	return dealt
}

func rSquared(n teams.Node, asked teams.Rows) float64 {
	var joint []float64
	for i, r := range n.Answers(asked, api.Options{Wait: "all"}).Results {
		if r.Prediction == nil {
			log.Fatalf("nobody answers the row %v", asked.Cells[i])
		}
		joint = append(joint, *r.Prediction)
	}
	return stat.RSquaredFrom(joint, asked.Numbers(asked.Target()), nil)
}

// plainRSquared scores the plain mean of all votes.
func plainRSquared(n teams.Node, asked teams.Rows) []figure {
	batch, means := n.Answers(asked, api.Options{Wait: "all"}), make([]float64, len(asked.Cells))
	for i := range means {
		var votes []float64
		for _, v := range batch.Votes {
			if v.Predictions != nil && v.Predictions[i] != nil {
				votes = append(votes, *v.Predictions[i])
			}
		}
		means[i] = stat.Mean(votes, nil)
	}
	return []figure{{"plain mean", stat.RSquaredFrom(means, asked.Numbers(asked.Target()), nil)}}
}
