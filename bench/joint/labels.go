package main

import (
	"cmp"
	"log"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"gonum.org/v1/gonum/stat/distmv"

	"caucus/bench/teams"
	"caucus/ml"
	"caucus/node/api"
)

// tables lists the data sets: the file, the target column, and the column to sort by when members are to get different
// value ranges (the "shift" split).
var tables = []struct{ file, label, by string }{
	{"iris.csv", "label", "sepal_length"},
	{"wine.csv", "label", "alcohol"},
	{"breast_cancer.csv", "label", "mean_radius"},
	{"digits.csv", "label", "pixel_4_2"},
	{"winequality-red.csv", "quality", "alcohol"},
	{"titanic.csv", "Survived", "Age"},
	{"adult.csv.gz", "income", "age"},
}

var labelSplits = []string{"alike", "one has 60 %", "labels mixed up", "shift", "Dirichlet 0.5", "Dirichlet 0.1", "two labels", "one label"}

func labelSamples(folder string) (samples []sample) {
	for _, t := range tables {
		path := filepath.Join(folder, t.file)
		if _, err := os.Stat(path); err != nil {
			log.Println("left out:", path)
			continue
		}
		all := teams.Read(path, t.label)
		for seed := range uint64(seeds) {
			n := min(len(all.Cells), 5000)
			r := all.Pick(rand.New(rand.NewPCG(seed, 1)).Perm(len(all.Cells))[:n])
			known, share := 20, 0.4
			if n > 400 {
				known, share = 60, 0.3
			}
			if n > 800 {
				known = 200
			}
			end := known + min(1000, int(share*float64(n)))
			x := sample{file: t.file, seed: seed, taught: r.Part(0, known), asked: r.Part(known, end), train: r.Part(end, min(n, end+2000))}
			x.deal = func(split string) []teams.Rows { return dealLabels(x.train, split, t.by, seed) }
			samples = append(samples, x)
		}
	}
	return samples
}

func dealLabels(r teams.Rows, split, by string, seed uint64) []teams.Rows {
	random := rand.New(rand.NewPCG(seed, 2))
	owner, order := make([]int, len(r.Cells)), random.Perm(len(r.Cells))
	withLabel := map[string][]int{}
	for _, row := range order {
		withLabel[r.Answer(row)] = append(withLabel[r.Answer(row)], row)
	}
	labels := slices.Sorted(maps.Keys(withLabel))
	switch split {
	case "alike", "labels mixed up":
		for i, row := range order {
			owner[row] = i % members
		}
	case "one has 60 %":
		for i, row := range order[:len(order)*4/10] {
			owner[row] = 1 + i%(members-1)
		}
	case "shift":
		x := r.Numbers(by)
		slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(x[a], x[b]) })
		for i, row := range order {
			owner[row] = i * members / len(order)
		}
	case "Dirichlet 0.5", "Dirichlet 0.1":
		alpha, _ := strconv.ParseFloat(strings.Fields(split)[1], 64)
		d := distmv.NewDirichlet(slices.Repeat([]float64{alpha}, members), random)
		for _, label := range labels {
			shares, own := d.Rand(nil), withLabel[label]
			for i, row := range own {
				at := (float64(i) + 0.5) / float64(len(own))
				for owner[row] = 0; owner[row] < members-1 && at > shares[owner[row]]; owner[row]++ {
					at -= shares[owner[row]]
				}
			}
		}
	case "two labels", "one label":
		each := map[string]int{"two labels": 2, "one label": 1}[split]
		if len(labels) > each*members || len(labels) <= each {
			return nil
		}
		holders := map[string][]int{}
		for card, deck := 0, []string(nil); card < each*members; card++ {
			if len(deck) == 0 {
				deck = slices.Clone(labels)
				random.Shuffle(len(deck), func(i, j int) { deck[i], deck[j] = deck[j], deck[i] })
			}
			holders[deck[0]], deck = append(holders[deck[0]], card/each), deck[1:]
		}
		for _, label := range labels {
			for i, row := range withLabel[label] {
				owner[row] = holders[label][i%len(holders[label])]
			}
		}
	}
	dealt := handOut(r, owner)
	if split == "labels mixed up" { // rotate the last member's labels by one
		for _, line := range dealt[members-1].Cells {
			line[len(line)-1] = labels[(slices.Index(labels, line[len(line)-1])+1)%len(labels)]
		}
	}
	return dealt
}

// handOut divides the rows among the members: row i goes to member owner[i].
func handOut(r teams.Rows, owner []int) (dealt []teams.Rows) {
	owned := make([][]int, members)
	for row, j := range owner {
		owned[j] = append(owned[j], row)
	}
	for j := range owned { // top up members with too few rows to train on, from the member with the most
		for len(owned[j]) < 12 {
			most := owner[slices.MaxFunc(owned, func(a, b []int) int { return len(a) - len(b) })[0]]
			row := owned[most][0]
			owned[most], owned[j], owner[row] = owned[most][1:], append(owned[j], row), j
		}
		slices.Sort(owned[j])
	}
	for _, rows := range owned {
		dealt = append(dealt, r.Pick(rows))
	}
	return dealt
}

// accuracy returns the joint accuracy in percent. It asks for plain predictions, because /evaluate would substitute
// out-of-fold votes for test rows that duplicate a training row.
func accuracy(n teams.Node, asked teams.Rows) float64 {
	joint, _ := percentRight(n.Answers(asked, api.Options{Method: api.Auto}), asked)
	return joint
}

func plainAccuracy(n teams.Node, asked teams.Rows) []figure {
	majority, alone := percentRight(n.Answers(asked, api.Options{Method: api.Majority}), asked)
	return []figure{{"one member, on average", alone}, {"majority", majority}}
}

// percentRight returns the accuracy of the joint answer and the members' mean accuracy, in percent.
func percentRight(batch api.Batch, asked teams.Rows) (joint, alone float64) {
	each := 100 / float64(len(batch.Results))
	for i, r := range batch.Results {
		right := ml.MatchLabel(batch.Classes, asked.Answer(i))
		if r.Prediction != nil && int(*r.Prediction) == right {
			joint += each
		}
		for _, v := range batch.Votes {
			if v.Labels != nil && v.Labels[i] == right && right >= 0 {
				alone += each / float64(len(batch.Votes))
			}
		}
	}
	return joint, alone
}
