// Command numbers measures how good joint numbers are if the rows of people differ, with real nodes:
//
//	numbers [-members 5] [-seeds 2] [-lend] [-for anyone] FOLDER
//
// FOLDER has tables as CSV, in which the last column is the number to predict. tables.py writes some.
package main

import (
	"cmp"
	"fmt"
	"log"
	"math"
	"math/rand/v2"
	"path/filepath"
	"slices"

	"gonum.org/v1/gonum/stat"

	"caucus/bench/teams"
	"caucus/ml/dataset"
)

var splits = []string{"alike", "alike, one in pounds", "small to large", "small to large, one in pounds"}

func main() {
	d := teams.Dealt{Setup: teams.Setup{As: dataset.AsNumber}, Digits: 2, Lines: []string{
		"plain mean", "joint number", "joint number, models lent", "joint, 60 labelled rows", "a forest on all rows",
		"inside the interval, 60 labelled rows",
	}}
	files, _ := filepath.Glob(filepath.Join(d.ParseFlags(), "*.csv"))
	if len(files) == 0 {
		log.Fatal("the folder has no .csv file")
	}
	for _, file := range files {
		all := teams.Read(file, "")
		for seed := range d.Seeds {
			all = all.Pick(rand.New(rand.NewPCG(seed, 1)).Perm(len(all.Cells)))
			part := func(from, to int) teams.Rows { return teams.Rows{Names: all.Names, Cells: all.Cells[from:to]} }
			end := min(len(all.Cells), 2000)
			taught, asked, train := part(0, 60), part(60, 60+end*3/10), part(60+end*3/10, end)
			found := map[string]float64{}
			d.Ask([]teams.Rows{train}, 0, false, func(n teams.Node) { _, found["a forest on all rows"], _ = answer(n, asked) })
			for i, split := range splits {
				dealt := deal(train, i >= 2, d.Members)
				if i%2 == 1 {
					toPounds(dealt[int(seed)%d.Members])
				}
				d.Ask(dealt, seed, false, func(n teams.Node) {
					found["plain mean"], found["joint number"], _ = answer(n, asked)
					n.Teach(taught)
					_, found["joint, 60 labelled rows"], found["inside the interval, 60 labelled rows"] = answer(n, asked)
				})
				if d.Lend {
					d.Ask(dealt, seed, true, func(n teams.Node) { _, found["joint number, models lent"], _ = answer(n, asked) })
				}
				d.Add(filepath.Base(file), split, found)
			}
		}
	}
	d.Print("R², mean over the tables", splits)
}

// deal shares out the rows: by chance, or by the column that says most about the number.
func deal(r teams.Rows, byValue bool, members int) []teams.Rows {
	order := make([]int, len(r.Cells))
	for i := range order {
		order[i] = i
	}
	if byValue {
		says := func(name string) float64 {
			return math.Abs(stat.Correlation(r.Numbers(name), r.Numbers(r.Target()), nil))
		}
		by := r.Numbers(slices.MaxFunc(r.Names[:len(r.Names)-1], func(a, b string) int { return cmp.Compare(says(a), says(b)) }))
		slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(by[a], by[b]) })
	}
	dealt := make([]teams.Rows, members)
	for j := range dealt {
		dealt[j] = r.Pick(order[j*len(order)/members : (j+1)*len(order)/members])
	}
	return dealt
}

func toPounds(r teams.Rows) {
	for i, kg := range r.Numbers(r.Target()) {
		r.Cells[i][len(r.Names)-1] = fmt.Sprint(2.2046 * kg)
	}
}

// answer returns R² of the plain mean of all votes and of the joint number, and how often the interval holds.
func answer(n teams.Node, asked teams.Rows) (plain, joint, inside float64) {
	batch, right := n.Answers(asked, ""), asked.Numbers(asked.Target())
	var means, joints []float64
	for i, r := range batch.Results {
		if r.Prediction == nil {
			log.Fatalf("nobody answers the row %v", asked.Cells[i])
		}
		var votes []float64
		for _, v := range batch.Votes {
			if v.Predictions != nil && v.Predictions[i] != nil {
				votes = append(votes, *v.Predictions[i])
			}
		}
		means, joints = append(means, stat.Mean(votes, nil)), append(joints, *r.Prediction)
		if teams.Inside(r, right[i]) {
			inside += 1 / float64(len(right))
		}
	}
	return stat.RSquaredFrom(means, right, nil), stat.RSquaredFrom(joints, right, nil), inside
}
