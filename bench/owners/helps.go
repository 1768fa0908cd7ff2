package main

import (
	"fmt"
	"log"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"

	"gonum.org/v1/gonum/stat"

	"caucus/bench/teams"
	"caucus/node/api"
)

// This file measures the table "When a team helps" of the README.

// A public is a table of Rdatasets. Its site column says whose row each is.
type public struct{ path, as, target, site, dropped string }

var publics = []public{
	{"sampleSelection/nlswork", "number", "ln_wage", "ind_code", "idcode"},
	{"agridat/lasrosas.corn", "number", "yield", "topo", ""},
	{"HSAUR/Forbes2000", "number", "marketvalue", "country", "rank name"},
	{"Ecdat/Computers", "number", "price", "trend", ""},
	{"ggplot2/diamonds", "number", "price", "cut", ""},
	{"AER/CPSSW8", "number", "earnings", "region", ""},
	{"Stat2Data/SuicideChina", "labels", "Died", "Year", "Person_ID"},
	{"lme4/VerbAgg", "labels", "r2", "btype", "id resp item"},
	{"dplyr/storms", "labels", "status", "month", "name category"},
	{"Ecdat/HI", "labels", "whi", "region", "wght"},
	{"carData/CES11", "labels", "abortion", "province", "id population weight"},
	{"Ecdat/Benefits", "labels", "ui", "state", ""},
}

// A dealt is a team's training rows, and the rows that each member predicts.
type dealt struct {
	kinds          []string
	learnt, asked  []teams.Rows
	lineOfEachNode []string // the line of the result to which a member belongs; "" for none
}

// The columns of the result.
const (
	byDefault = iota
	withSentRows
	forAnyone
	columns
)

// helps holds the ratios of the ensemble's squared error to that of a member's model, by line and column.
type helps struct {
	lines  []string
	ratios map[string]*[columns][]float64
}

func measureHelps(rdatasets string) {
	h := helps{ratios: map[string]*[columns][]float64{}}
	for _, p := range publics {
		for seed := range uint64(2) {
			log.Printf("%s, split %d", p.path, seed+1)
			for _, d := range deal(p.read(rdatasets, seed), p.site) {
				h.measure(teams.Setup{Kinds: d.kinds, As: p.as}, d)
			}
		}
	}
	fmt.Printf("%-22s %5s  %-12s %-12s %s\n", "mean (worst)", "cases", "default", "--send-rows", "--for anyone")
	for _, line := range h.lines {
		fmt.Printf("%-22s %5d", line, len(h.ratios[line][0]))
		for _, ratios := range h.ratios[line] {
			fmt.Printf("  %.2f (%.2f)", stat.GeometricMean(ratios, nil), slices.Max(ratios))
		}
		fmt.Println()
	}
}

// read returns the table's rows that have a target, shuffled.
func (p public) read(rdatasets string, seed uint64) teams.Rows {
	rows := teams.Read(filepath.Join(rdatasets, "csv", p.path+".csv"), p.target)
	rows.Names[len(rows.Names)-1] = "answer"
	rows.Cells = slices.DeleteFunc(rows.Cells, func(row []string) bool { return row[len(row)-1] == "" })
	for name := range strings.FieldsSeq("rownames " + p.dropped) {
		rows = rows.Without(name)
	}
	return rows.Pick(rand.New(rand.NewPCG(seed, 2)).Perm(len(rows.Cells)))
}

func deal(all teams.Rows, site string) []dealt {
	auto := []string{"auto"}
	first, asked := all.Part(0, 300), all.Part(len(all.Cells)-400, len(all.Cells))
	parts := func(sizes ...int) (learnt []teams.Rows) {
		start := 0
		for _, size := range sizes {
			learnt = append(learnt, all.Part(start, start+size))
			start += size
		}
		return learnt
	}
	times := func(rows teams.Rows, n int) []teams.Rows { return slices.Repeat([]teams.Rows{rows}, n) }
	return []dealt{
		{[]string{"knn", "randforest", "svm"}, times(first, 3), times(asked, 3), []string{knnLine, "", ""}},
		{auto, parts(30, 100, 500), times(asked, 3), []string{"30 rows", "100 rows", "500 rows"}},
		{auto, parts(100, 100, 100, 100), times(asked, 4), slices.Repeat([]string{"an equal part"}, 4)},
		dealSites(all, site, 120, 150),
	}
}

const knnLine, bestLine = "knn on one table", "the best on that"

// dealSites makes a team of the four largest sites. Each trains on up to half of its rows, and predicts others.
func dealSites(all teams.Rows, site string, maxLearnt, maxAsked int) dealt {
	column, rowsOf := all.Index(site), map[string][]int{}
	for i, row := range all.Cells {
		rowsOf[row[column]] = append(rowsOf[row[column]], i)
	}
	sites := slices.Sorted(maps.Keys(rowsOf))
	slices.SortStableFunc(sites, func(a, b string) int { return len(rowsOf[b]) - len(rowsOf[a]) })
	d := dealt{kinds: []string{"auto"}}
	for _, name := range sites[:min(4, len(sites))] {
		rows := all.Pick(rowsOf[name]).Without(site)
		half := len(rows.Cells) / 2
		d.learnt = append(d.learnt, rows.Part(0, min(half, maxLearnt)))
		d.asked = append(d.asked, rows.Part(half, half+min(half, maxAsked)))
		d.lineOfEachNode = append(d.lineOfEachNode, "one site")
	}
	return d
}

func (h *helps) measure(setup teams.Setup, d dealt) {
	plain := d.errors(setup)
	setup.SendRows = true
	sending := d.errors(setup)
	anyone := slices.Index(audiences[:], api.ForAnyone)
	isBest := func(o owner) bool {
		return !slices.ContainsFunc(plain, func(other owner) bool { return other.alone < o.alone })
	}
	for i, line := range d.lineOfEachNode {
		o := plain[i]
		ratios := [columns]float64{
			byDefault:    o.together[0] / o.alone,
			withSentRows: sending[i].together[0] / o.alone,
			forAnyone:    o.together[anyone] / o.alone,
		}
		h.add(line, ratios)
		if d.lineOfEachNode[0] == knnLine && isBest(o) {
			h.add(bestLine, ratios)
		}
		if max(ratios[byDefault], ratios[withSentRows]) > 1.1 {
			log.Printf("  %q with %d rows: %.2f", line, len(d.learnt[i].Cells), ratios)
		}
	}
}

// errors starts the team, and returns each member's errors.
func (d dealt) errors(setup teams.Setup) []owner {
	nodes, stop := setup.Start(d.learnt)
	defer stop()
	owners := make([]owner, len(nodes))
	for i, n := range nodes {
		new(table).ask(&owners[i], n, d.learnt[i], d.asked[i])
	}
	return owners
}

func (h *helps) add(line string, ratios [columns]float64) {
	if line == "" {
		return
	}
	if h.ratios[line] == nil {
		h.lines = append(h.lines, line)
		h.ratios[line] = new([columns][]float64)
	}
	for column, ratio := range ratios {
		h.ratios[line][column] = append(h.ratios[line][column], ratio)
	}
}
