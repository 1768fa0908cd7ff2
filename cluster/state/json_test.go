package state_test

import (
	"errors"
	"io/fs"
	"maps"
	"math"
	"sync/atomic"
	"testing"

	"caucus/cluster/state"
	"caucus/internal/must"
)

type scores = map[string]float64

const scoresFile state.File[scores] = "scores.json"

func TestFileLoad(t *testing.T) {
	for _, test := range []struct {
		name    string
		text    []byte // nil for no file
		want    scores
		wantErr error
	}{
		{name: "valid", text: []byte(`{"ana":1}`), want: scores{"ana": 1}},
		{name: "missing", wantErr: fs.ErrNotExist},
		{name: "empty", text: []byte{}, wantErr: state.ErrDamaged},
		{name: "truncated", text: []byte(`{"ana":1`), wantErr: state.ErrDamaged},
		{name: "one wrong type voids all", text: []byte(`{"ana":1,"bo":"x"}`), wantErr: state.ErrDamaged},
	} {
		t.Run(test.name, func(t *testing.T) {
			dir := state.Dir(t.TempDir())
			if test.text != nil {
				must.WriteFile(t, dir.Path("scores.json"), test.text)
			}
			got, err := scoresFile.Load(dir)
			if !maps.Equal(got, test.want) || !errors.Is(err, test.wantErr) {
				t.Errorf("Load = %v, %v, want %v, %v", got, err, test.want, test.wantErr)
			}
			if errors.Is(err, fs.ErrNotExist) && errors.Is(err, state.ErrDamaged) {
				t.Error("a missing file counts as damaged")
			}
			if got := scoresFile.LoadOrZero(dir); !maps.Equal(got, test.want) {
				t.Errorf("LoadOrZero = %v, want %v", got, test.want)
			}
		})
	}
}

func TestFileSave(t *testing.T) {
	for _, test := range []struct {
		name   string
		save   func(*state.Folder, scores) error
		score  float64
		isFull bool
		want   string
	}{
		{name: "Save writes compact JSON", save: scoresFile.Save, score: 2, want: `{"ana":2}`},
		{name: "Save gives up on a full disk", save: scoresFile.Save, score: 2, isFull: true, want: `{"ana":1}`},
		{name: "Save refuses NaN", save: scoresFile.Save, score: math.NaN(), want: `{"ana":1}`},
		{name: "SaveOrRetry retries", save: scoresFile.SaveOrRetry, score: 2, isFull: true, want: `{"ana":2}`},
		{name: "SaveOrRetry refuses NaN", save: scoresFile.SaveOrRetry, score: math.NaN(), want: `{"ana":1}`},
	} {
		t.Run(test.name, func(t *testing.T) {
			var isFull atomic.Bool
			disk := state.Disk(func(path string, data []byte) error {
				if isFull.Load() {
					return errors.New("disk full")
				}
				return state.Replace(path, data)
			})
			folder, err := disk.OpenFolder(t.TempDir(), "ana")
			must.NoError(t, err)
			must.NoError(t, test.save(folder, scores{"ana": 1}))

			isFull.Store(test.isFull)
			err = test.save(folder, scores{"ana": test.score})
			if wantErr := test.isFull || math.IsNaN(test.score); (err != nil) != wantErr {
				t.Errorf("got the error %v, want one: %v", err, wantErr)
			}
			isFull.Store(false)
			folder.Close() // retries once more
			if got, _ := folder.ReadFile("scores.json"); string(got) != test.want {
				t.Errorf("the file has %s, want %s", got, test.want)
			}
		})
	}
}
