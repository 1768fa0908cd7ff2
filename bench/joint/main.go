// Command joint measures the quality of the joint answer of five real nodes whose training data differ.
package main

import (
	"flag"
	"fmt"
	"log"
	"slices"

	"gonum.org/v1/gonum/stat"

	"caucus/bench/teams"
	"caucus/ml/dataset"
	"caucus/node/api"
)

const usage = `joint [-numbers] [-lend] [-for anyone] FOLDER

FOLDER has the tables as people download them: titanic.csv, adult.csv.gz, winequality-red.csv, iris.csv,
wine.csv, breast_cancer.csv, and digits.csv of scikit-learn. Those that are not there are left out.
With -numbers it has CSV files in which the last column is the number to predict. tables.py writes some.
`

const (
	members = 5 // number of nodes among which a table is divided
	seeds   = 2 // number of random repetitions
)

// A sample is one random train/test split of a table.
type sample struct {
	file          string
	seed          uint64
	train         teams.Rows
	taught, asked teams.Rows                      // taught: labelled rows from which a node learns vote weights; asked: test rows
	deal          func(split string) []teams.Rows // divides train among the members; returns nil if the split does not apply
}

// A study holds the setup and results of the classification or the regression benchmark.
type study struct {
	title  string
	splits []string                             // names of the ways to divide rows among members
	joint  func(teams.Node, teams.Rows) float64 // scores the ensemble predictions
	plain  func(teams.Node, teams.Rows) []figure

	setup teams.Setup
	lines []string                // row names of the result table, in order of measurement
	found map[[2]string][]float64 // scores, keyed by row name and split
}

// A figure is one score, with the name of its row in the result table.
type figure struct {
	line  string
	value float64
}

func main() {
	log.SetFlags(0)
	numbers := flag.Bool("numbers", false, "measure regression instead of classification")
	lend := flag.Bool("lend", false, "also measure with models that are lent; then a tree takes the place of knn, which cannot be lent")
	whose := flag.String("for", "", "the --for of all nodes: anyone or me (default: not set)")
	flag.Usage = func() {
		log.Print(usage)
		flag.PrintDefaults()
	}
	flag.Parse()
	if flag.NArg() != 1 || !slices.Contains([]string{"", api.ForAnyone, api.ForMe}, *whose) {
		log.Fatal(usage)
	}
	s, read := study{title: "accuracy in %", splits: labelSplits, joint: accuracy, plain: plainAccuracy}, labelSamples
	if *numbers {
		s, read = study{title: "R²", splits: numberSplits, joint: rSquared, plain: plainRSquared}, numberSamples
		s.setup.As = dataset.Regression
	}
	s.setup.For, s.setup.Kinds = *whose, []string{"randforest", "boost", "knn", "svm"}
	if *lend {
		s.setup.Kinds[2] = "tree"
	}
	s.found = map[[2]string][]float64{}
	for _, sample := range read(flag.Arg(0)) {
		s.measure(sample, *lend)
	}
	s.print()
}

// measure starts a team for each split of the sample, and records its scores.
func (s *study) measure(x sample, lend bool) {
	nodes, stop := s.setup.Start([]teams.Rows{x.train})
	forest := figure{"a forest on all rows", s.joint(nodes[0], x.asked)}
	stop()

	setup, first := s.setup, int(x.seed)%len(s.setup.Kinds) // the seed rotates the model kinds among the members
	setup.Kinds = slices.Concat(setup.Kinds[first:], setup.Kinds[:first])
	lending := setup
	lending.Lend = true
	for _, split := range s.splits {
		dealt := x.deal(split)
		if dealt == nil {
			continue
		}
		nodes, stop := setup.Start(dealt)
		figures := append(s.plain(nodes[0], x.asked), figure{"ensemble", s.joint(nodes[0], x.asked)})
		nodes[0].Teach(x.taught)
		figures = append(figures, figure{"ensemble, labelled rows", s.joint(nodes[0], x.asked)})
		stop()
		if lend {
			nodes, stop := lending.Start(dealt)
			figures = append(figures, figure{"ensemble, models lent", s.joint(nodes[0], x.asked)})
			stop()
		}
		s.add(x.file, split, append(figures, forest))
	}
}

// add records and logs the scores of one team.
func (s *study) add(file, split string, figures []figure) {
	text := fmt.Sprintf("%-20s %-30s", file, split)
	s.lines = nil
	for _, f := range figures {
		key := [2]string{f.line, split}
		s.found[key] = append(s.found[key], f.value)
		s.lines = append(s.lines, f.line)
		text += fmt.Sprintf(" %6.2f", f.value)
	}
	log.Print(text)
}

// print prints the means over all teams.
func (s *study) print() {
	if s.lines == nil {
		log.Fatal("the folder has no table: see -h")
	}
	splits := slices.DeleteFunc(s.splits, func(split string) bool { return s.found[[2]string{s.lines[0], split}] == nil })
	fmt.Printf("%-26s", s.title)
	for _, split := range splits {
		fmt.Print("   ", split)
	}
	fmt.Println("    mean")
	for _, line := range s.lines {
		fmt.Printf("%-26s", line)
		means := make([]float64, len(splits))
		for i, split := range splits {
			means[i] = stat.Mean(s.found[[2]string{line, split}], nil)
			fmt.Printf("%*.2f", len(split)+3, means[i])
		}
		fmt.Printf("%8.2f\n", stat.Mean(means, nil))
	}
}
