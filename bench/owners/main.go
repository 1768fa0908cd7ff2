// Command owners measures whether people are better off with their team than alone, with real nodes:
//
//	owners [-seeds 3] [-rows 300] [-alike] [-model auto] [-lend] [-tables heart,salary] FOLDER
//
// FOLDER has tables called NAME.labels.csv or NAME.number.csv, also with .gz. Each has the columns owner and answer.
// Every owner learns from half of its rows, and asks its own node about the other half.
package main

import (
	"context"
	"flag"
	"log"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"

	"gonum.org/v1/gonum/stat"

	"caucus/bench/teams"
	"caucus/ml"
	"caucus/node/api"
)

// ways are what an owner can say about whose rows these are.
var ways = [...]string{"", api.ForMe, api.ForAnyone}

// An owner has rows, and what came of asking about them in all splits.
type owner struct {
	name      string
	rows      teams.Rows
	alone     float64 // the sum of the squared errors; for labels, those of the probabilities
	together  [len(ways)]float64
	intervals []interval // if nothing is said
	words
}

// words counts what an owner was told, and how often that was true.
type words struct {
	labels, clear, clearAndRight int            // rows, if nothing is said
	verdicts, confirmed          map[string]int // by the new rows
	teammates, tooGood           int            // all of them are honest
}

// An interval is that of one joint number.
type interval struct {
	prediction float64
	holds      bool
}

type table struct {
	name   string
	owners []*owner
}

func main() {
	log.SetFlags(0)
	seeds := flag.Uint64("seeds", 3, "how often the rows are split anew")
	most := flag.Int("rows", 300, "each owner learns from at most so many")
	alike := flag.Bool("alike", false, "first deal the rows out by chance")
	kind := flag.String("model", "auto", "the kind of model that every owner has")
	lend := flag.Bool("lend", false, "all lend their models")
	only := flag.String("tables", "", "names of tables, with commas between")
	flag.Parse()
	files, _ := filepath.Glob(filepath.Join(flag.Arg(0), "*.*.csv*"))
	var tables []table
	for _, file := range files {
		parts := strings.Split(filepath.Base(file), ".")
		if *only != "" && !slices.Contains(strings.Split(*only, ","), parts[0]) {
			continue
		}
		t := table{parts[0], ownersOf(teams.Read(file, "answer"), *alike)}
		for seed := range *seeds {
			log.Printf("%s, split %d", t.name, seed+1)
			t.measure(teams.Setup{Kinds: []string{*kind}, As: parts[1], Lend: *lend}, seed, *most)
		}
		tables = append(tables, t)
	}
	if len(tables) == 0 {
		log.Fatal("usage: owners [flags] FOLDER, which has tables called NAME.labels.csv or NAME.number.csv")
	}
	printErrors(tables)
	printIntervals(tables)
	printWords(tables)
}

// ownersOf gives each owner its rows. The column with the owner goes: people's own files don't have it.
func ownersOf(all teams.Rows, alike bool) (owners []*owner) {
	k, cells := all.Place("owner"), map[string][][]string{}
	if rows := all.Cells; alike {
		rand.New(rand.NewPCG(0, 0)).Shuffle(len(rows), func(i, j int) { rows[i][k], rows[j][k] = rows[j][k], rows[i][k] })
	}
	without := func(row []string) []string { return slices.Concat(row[:k], row[k+1:]) }
	for _, row := range all.Cells {
		cells[row[k]] = append(cells[row[k]], without(row))
	}
	for _, name := range slices.Sorted(maps.Keys(cells)) {
		o := &owner{name: name, rows: teams.Rows{Names: without(all.Names), Cells: cells[name]}}
		o.verdicts, o.confirmed = map[string]int{}, map[string]int{}
		owners = append(owners, o)
	}
	return owners
}

func (t table) measure(setup teams.Setup, seed uint64, most int) {
	random := rand.New(rand.NewPCG(seed, 1))
	var learnt, asked []teams.Rows
	for _, o := range t.owners {
		order := random.Perm(len(o.rows.Cells))
		half := len(order) / 2
		learnt = append(learnt, o.rows.Pick(order[half:min(half+most, len(order))]))
		asked = append(asked, o.rows.Pick(order[:half]))
	}
	nodes, stop := setup.Start(learnt)
	defer stop()
	for i, o := range t.owners {
		o.ask(nodes[i], learnt[i], asked[i])
	}
}

func (o *owner) ask(n teams.Node, learnt, asked teams.Rows) {
	own, err := n.PredictAll(context.Background(), asked.Questions())
	teams.Check(err)
	gainBefore := o.gain()
	for i, prediction := range own.Predictions {
		r := api.Result{Prediction: prediction}
		if own.Probabilities != nil {
			r.Shares = own.Probabilities[i]
		}
		o.alone += squaredError(r, own.Classes, asked.Answer(i), learnt)
	}
	right := asked.Numbers("answer")
	for w, way := range ways {
		batch := n.Answers(asked, way)
		for i, r := range batch.Results {
			o.together[w] += squaredError(r, batch.Classes, asked.Answer(i), learnt)
			if way == "" && len(batch.Classes) > 0 {
				o.countLabel(r, batch.Classes, asked.Answer(i))
			}
			if way == "" && len(batch.Classes) == 0 && r.Prediction != nil {
				o.intervals = append(o.intervals, interval{*r.Prediction, teams.Inside(r, right[i])})
			}
		}
	}
	weights, err := n.Weights(context.Background())
	teams.Check(err)
	o.teammates, o.tooGood = o.teammates+len(weights.Members)-1, o.tooGood+len(n.TooGood())
	o.countVerdict(weights.Worth.Verdict, o.gain()-gainBefore)
}

// gain is how much smaller the error of the answers for anyone is than that of the own model.
func (o *owner) gain() float64 { return o.alone - o.together[slices.Index(ways[:], api.ForAnyone)] }

func (w *words) countLabel(r api.Result, classes []string, right string) {
	w.labels++
	if r.Clear {
		w.clear++
	}
	if r.Clear && ml.MatchLabel(classes, right) == int(*r.Prediction) {
		w.clearAndRight++
	}
}

// countVerdict counts a verdict. gain is that of its split.
func (w *words) countVerdict(verdict string, gain float64) {
	w.verdicts[verdict]++
	if verdict == api.Better && gain > 0 || verdict == api.Worse && gain < 0 {
		w.confirmed[verdict]++
	}
}

// squaredError says how far off an answer is. A row without one gets the mean of what the owner has learnt from.
func squaredError(r api.Result, classes []string, right string, learnt teams.Rows) float64 {
	if len(classes) == 0 {
		if r.Prediction == nil {
			r.Prediction = new(stat.Mean(learnt.Numbers("answer"), nil))
		}
		x, _ := ml.ReadNumber(right)
		return (*r.Prediction - x) * (*r.Prediction - x)
	}
	off := map[int]float64{ml.MatchLabel(classes, right): -1}
	if r.Prediction == nil {
		for i := range learnt.Cells {
			off[ml.MatchLabel(classes, learnt.Answer(i))] += 1 / float64(len(learnt.Cells))
		}
	} else {
		for l, share := range r.Shares {
			off[l] += share
		}
	}
	sum := 0.0
	for _, x := range off {
		sum += x * x
	}
	return sum
}
