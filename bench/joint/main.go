// Command joint measures how often the joint answer is right if the rows of people differ, with real nodes:
//
//	joint [-members 5] [-seeds 2] [-tables iris.csv,wine.csv] [-lend] [-for anyone] FOLDER
//
// FOLDER has the tables as people download them: titanic.csv, adult.csv.gz, winequality-red.csv, iris.csv,
// wine.csv, breast_cancer.csv, and digits.csv of scikit-learn. Those that are not there are left out.
package main

import (
	"context"
	"flag"
	"log"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"caucus/bench/teams"
	"caucus/ml"
	"caucus/node/api"
)

func main() {
	only := flag.String("tables", "", "files of FOLDER, with commas between")
	onlySplits := flag.String("splits", strings.Join(splits, ","), "ways to share out the rows, with commas between")
	d := teams.Dealt{Digits: 1, Lines: []string{
		"one member, on average", "majority", "auto", "auto, models lent", "auto, with labelled rows", "a forest on all rows",
		"sure minus right, auto", "sure minus right, labelled",
	}}
	folder := d.ParseFlags()
	for _, t := range tables {
		path := filepath.Join(folder, t.file)
		if _, err := os.Stat(path); err != nil || *only != "" && !slices.Contains(strings.Split(*only, ","), t.file) {
			log.Println("left out:", path)
			continue
		}
		all := rows{teams.Read(path, t.label)}
		for seed := range d.Seeds {
			train, taught, asked := all.parts(rand.New(rand.NewPCG(seed, 1)))
			found := map[string]float64{}
			accuracy := func(line string) func(teams.Node) {
				return func(n teams.Node) { found[line] = ask(n, asked, api.Auto).joint }
			}
			d.Ask([]teams.Rows{train.Rows}, 0, false, accuracy("a forest on all rows"))
			for _, split := range splits {
				dealt := train.deal(split, t.by, d.Members, rand.New(rand.NewPCG(seed, 2)))
				if dealt == nil || !slices.Contains(strings.Split(*onlySplits, ","), split) {
					continue
				}
				d.Ask(dealt, seed, false, func(n teams.Node) { measure(found, n, taught, asked) })
				if d.Lend {
					d.Ask(dealt, seed, true, accuracy("auto, models lent"))
				}
				d.Add(t.file, split, found)
			}
		}
	}
	d.Print("accuracy in %", splits)
}

// measure has a team answer in all ways.
func measure(found map[string]float64, n teams.Node, taught, asked teams.Rows) {
	majority := ask(n, asked, api.Majority)
	found["one member, on average"], found["majority"] = majority.alone, majority.joint
	auto := ask(n, asked, api.Auto)
	found["auto"], found["sure minus right, auto"] = auto.joint, auto.sure-auto.joint
	n.Teach(taught)
	auto = ask(n, asked, api.Auto)
	found["auto, with labelled rows"], found["sure minus right, labelled"] = auto.joint, auto.sure-auto.joint
}

// figures say in percent how often the joint answer is right, how often a member is, and how sure the joint answer is.
type figures struct{ joint, alone, sure float64 }

// ask asks questions. An exam would get held-out votes for rows that are equal to learnt ones.
func ask(n teams.Node, asked teams.Rows, method string) (f figures) {
	batch, err := n.Batch(context.Background(), asked.Questions(), api.Options{Method: method, Timeout: "1m"})
	teams.Check(err)
	each := 100 / float64(len(batch.Results))
	for i, r := range batch.Results {
		right := ml.MatchLabel(batch.Classes, asked.Answer(i))
		if r.Prediction != nil && int(*r.Prediction) == right {
			f.joint += each
		}
		f.sure += each * slices.Max(r.Shares)
		for _, v := range batch.Votes {
			if v.Labels != nil && v.Labels[i] == right && right >= 0 {
				f.alone += each / float64(len(batch.Votes))
			}
		}
	}
	return f
}
