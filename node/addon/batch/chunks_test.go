package batch

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"caucus/ml/table"
)

func TestNoChunkIsAShortRest(t *testing.T) {
	const header = "id,\"long\nname\"\n"
	for total, want := range map[int][]int{
		40: {40}, 5000: {5000}, 5040: {5040}, 5500: {5000, 500}, 10_499: {5000, 5499}, 11_000: {5000, 5000, 1000},
	} {
		var lines, got strings.Builder
		for id := range total {
			fmt.Fprintf(&lines, "%d,x\n", id)
		}
		in, err := table.Open(strings.NewReader(header+lines.String()), table.Layout{Clean: true})
		if err != nil {
			t.Fatal(err)
		}
		var sizes []int
		for chunks := (chunker{in: in}); ; {
			text, rows, err := chunks.next()
			if err != nil {
				t.Fatal(err)
			}
			if rows == 0 {
				break
			}
			sizes = append(sizes, rows)
			got.WriteString(text[strings.Index(text, "name")+len("name\"\n"):])
		}
		if !slices.Equal(sizes, want) || got.String() != lines.String() {
			t.Errorf("%d rows: chunks of %v, want %v; the same lines: %v", total, sizes, want, got.String() == lines.String())
		}
	}
}
