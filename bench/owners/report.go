package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gonum.org/v1/gonum/stat"

	"caucus/node/api"
)

// printErrors prints geometric means over the owners of each table, and then over the tables.
func printErrors(tables []table) {
	fmt.Printf("%-24s", "squared error, alone = 1")
	for _, t := range tables {
		fmt.Printf(" %8.8s", t.name)
	}
	fmt.Println("      all    worst   over 10 % worse")
	for w, way := range ways {
		fmt.Printf("%-24s", cmp.Or(way, "nothing said"))
		var means, all []float64
		var worse []string
		for _, t := range tables {
			for _, o := range t.owners {
				const tiny = 1e-9 // an owner with one label makes no error
				ratio := (o.together[w] + tiny) / (o.alone + tiny)
				if all = append(all, ratio); ratio > 1.1 {
					worse = append(worse, fmt.Sprintf("%s/%s %.2f", t.name, o.name, ratio))
				}
			}
			means = append(means, stat.GeometricMean(all[len(all)-len(t.owners):], nil))
			fmt.Printf(" %8.2f", means[len(means)-1])
		}
		fmt.Printf(" %8.2f %8.2f   %d of %d  %s\n", stat.GeometricMean(means, nil), slices.Max(all), len(worse), len(all), strings.Join(worse, ", "))
	}
}

// enoughRows is how many rows an owner needs for a figure of its own.
const enoughRows = 200

func printIntervals(tables []table) {
	for _, t := range tables {
		var all []interval
		text := ""
		for _, o := range t.owners {
			if all = append(all, o.intervals...); len(o.rows.Cells) >= enoughRows {
				text += fmt.Sprintf("  %-30s %3.0f\n", o.name, inside(o.intervals))
			}
		}
		if len(all) == 0 {
			continue
		}
		fmt.Printf("\n%s, inside the interval in %%, nothing said\n%s  %-30s", t.name, text, "by quarter of the prediction")
		slices.SortFunc(all, func(a, b interval) int { return cmp.Compare(a.prediction, b.prediction) })
		for q := range 4 {
			fmt.Printf(" %3.0f", inside(all[q*len(all)/4:(q+1)*len(all)/4]))
		}
		fmt.Println()
	}
}

func inside(intervals []interval) (percent float64) {
	for _, i := range intervals {
		if i.holds {
			percent += 100 / float64(len(intervals))
		}
	}
	return percent
}

// printWords prints how often "clear" and the verdicts are said, and how often they are true.
func printWords(tables []table) {
	fmt.Println()
	verdicts, confirmed := map[string]int{}, map[string]int{}
	teammates, tooGood := 0, 0
	for _, t := range tables {
		var all words
		for _, o := range t.owners {
			teammates, tooGood = teammates+o.teammates, tooGood+o.tooGood
			all.labels += o.labels
			all.clear += o.clear
			all.clearAndRight += o.clearAndRight
			for verdict, n := range o.verdicts {
				verdicts[verdict] += n
				confirmed[verdict] += o.confirmed[verdict]
			}
		}
		if all.labels > 0 {
			fmt.Printf("%-10s %3d %% of the rows are clear, and of these %d, %d %% are right\n",
				t.name, 100*all.clear/all.labels, all.clear, 100*all.clearAndRight/max(all.clear, 1))
		}
	}
	for _, verdict := range []string{api.Better, api.Worse} {
		fmt.Printf("%d nodes say %s, and the new rows agree for %d\n", verdicts[verdict], verdict, confirmed[verdict])
	}
	fmt.Println(verdicts[api.Unknown], "cannot tell yet")
	fmt.Println(tooGood, "of", teammates, "teammates are called too good")
}
