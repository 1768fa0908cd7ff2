package batch

import (
	"context"
	"errors"
	"io"
	"os"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/table"
	"caucus/node/api"
	"caucus/node/note"
)

func TestTheLastRowOfAPipeShowsHowToReadItsFirstChunk(t *testing.T) {
	pipe, writer, err := os.Pipe()
	must.NoError(t, err)
	defer func(old *os.File) { os.Stdin = old; pipe.Close() }(os.Stdin)
	os.Stdin = pipe
	go func() {
		io.WriteString(writer, "day,x\n"+strings.Repeat("10/03/2022,1\n", 2*chunkRows)+"14/03/2022,1\n")
		writer.Close()
	}()
	f := File{Data: Stdin}
	f.Show = func(...note.Note) {}
	f.Progress = func(string) func(float64) { return nil }
	errAsked := errors.New("the first chunk is enough")
	err = f.PredictWith(t.Context(), ml.Card{Columns: []ml.Column{{Name: "day"}, {Name: "x"}}}, func(q api.Table) (api.ScoredTable, error) {
		if len(q.Forms) != 2 || q.Forms[0].KnownOrder() != table.DayFirst {
			t.Errorf("the forms are %+v", q.Forms)
		}
		return api.ScoredTable{}, errAsked
	})
	if !errors.Is(err, errAsked) {
		t.Error(err)
	}
}

func TestCancellingEndsTheWaitForAnOpenPipe(t *testing.T) {
	pipe, writer := io.Pipe()
	defer writer.Close()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := spool(ctx, Stdin, pipe); !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
}
