package main

import (
	"context"
	"fmt"
	"log"
	"slices"

	"caucus/bench/teams"
	"caucus/node/api"
)

// A rate counts the pairs of an honest node and a teammate, and those in which the node reports swapped classes.
type rate struct{ reported, pairs int }

// measureSwaps swaps the two classes of one owner in each team, and prints how often "caucus compare" on the other owners'
// nodes reports that owner, and how often an honest one: after joining, and after "caucus evaluate" with their test rows.
func measureSwaps(files []string, setup teams.Setup, maxRows int) {
	var swapped, honest [2]rate // before and after the test file
	for _, file := range files {
		all := teams.Read(file, "answer")
		classes := classesOf(all)
		for seed := 0; seed < splits && len(classes) == 2; seed++ {
			log.Printf("%s, split %d", file, seed+1)
			learnt, asked := split(ownersOf(all, false), uint64(seed), maxRows)
			culprit := seed % len(learnt)
			for _, row := range learnt[culprit].Cells {
				row[len(row)-1] = classes[1-slices.Index(classes, row[len(row)-1])]
			}
			nodes, stop := setup.Start(learnt)
			for i, n := range nodes {
				if i == culprit {
					continue
				}
				countReports(n, culprit, len(nodes), &swapped[0], &honest[0])
				_, err := n.Evaluate(context.Background(), asked[i].Test())
				teams.Check(err)
				countReports(n, culprit, len(nodes), &swapped[1], &honest[1])
			}
			stop()
		}
	}
	for i, when := range []string{"after joining", "after a test file"} {
		fmt.Printf("%-18s swapped teammates found: %d of %d; false alarms: %d of %d\n",
			when, swapped[i].reported, swapped[i].pairs, honest[i].reported, honest[i].pairs)
	}
}

func classesOf(rows teams.Rows) (classes []string) {
	for i := range rows.Cells {
		classes = append(classes, rows.Answer(i))
	}
	slices.Sort(classes)
	return slices.Compact(classes)
}

// countReports adds what an honest node reports about its teammates. culprit is the index of the one with swapped classes.
func countReports(n teams.Node, culprit, members int, swapped, honest *rate) {
	comparison, err := n.Compare(context.Background())
	teams.Check(err)
	swapped.pairs++
	honest.pairs += members - 2
	for _, d := range comparison.Differences {
		for _, name := range d.Members {
			switch {
			case d.Kind != api.InLabels:
			case name == fmt.Sprintf("node-%d", culprit+1):
				swapped.reported++
			default:
				honest.reported++
			}
		}
	}
}
