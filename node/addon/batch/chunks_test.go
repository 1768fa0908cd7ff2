package batch

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/table"
	"caucus/ml/tablefile"
	"caucus/node/api"
)

func TestShortRemainderIsMergedIntoLastChunk(t *testing.T) {
	for total, want := range map[int][]int{
		40: {40}, 5000: {5000}, 5040: {5040}, 5500: {5000, 500}, 10_499: {5000, 5499}, 11_000: {5000, 5000, 1000},
	} {
		checkChunks(t, api.Card{}, total, want)
	}
}

func TestAModelServerGetsSmallChunksFirst(t *testing.T) {
	for total, want := range map[int][]int{
		255: {255}, 256: {128, 128}, 1000: {128, 256, 616}, 14_000: {128, 256, 512, 1024, 2048, 4096, 5000, 936},
	} {
		checkChunks(t, api.Card{External: true}, total, want)
	}
	t.Run("but enough rows to check their ids", func(t *testing.T) {
		checkChunks(t, api.Card{External: true, ID: "id"}, 3000, []int{500, 1000, 1500})
	})
	t.Run("but enough rows to choose the scale of percentages", func(t *testing.T) {
		card, percent := api.Card{External: true}, table.Form{Percent: true}
		checkChunks(t, card, 1000, []int{1000}, percent)
		card.Columns = []ml.Column{{Form: percent}}
		checkChunks(t, card, 1000, []int{1000})
	})
}

func checkChunks(t *testing.T, card api.Card, total int, want []int, forms ...table.Form) {
	t.Helper()
	const header = "id,\"long\nname\"\n"
	var lines, got strings.Builder
	for id := range total {
		fmt.Fprintf(&lines, "%d,x\n", id)
	}
	in, err := tablefile.Open(strings.NewReader(header+lines.String()), tablefile.Layout{Clean: true})
	must.NoError(t, err)
	var sizes []int
	for chunks := newChunker(in, card, forms); ; {
		chunk, err := chunks.next()
		must.NoError(t, err)
		if chunk.rows == 0 {
			break
		}
		sizes = append(sizes, chunk.rows)
		got.WriteString(chunk.lines)
	}
	if !slices.Equal(sizes, want) || got.String() != lines.String() {
		t.Errorf("%d rows: chunks of %v, want %v; the same lines: %v", total, sizes, want, got.String() == lines.String())
	}
}
