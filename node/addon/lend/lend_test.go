package lend_test

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"io"
	"log/slog"
	"strings"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/state"
	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/modeltest"
	"caucus/ml/train"
	"caucus/node/addon/lend"
	"caucus/node/model/lent"
	"caucus/node/team"
)

func fitted(t testing.TB, kind string) *train.Model {
	t.Helper()
	m, err := train.New(t.Context(), dataset.Iris(), train.Options{Kind: kind})
	must.NoError(t, err)
	return m
}

func pack(t testing.TB, m ml.Model) []byte {
	t.Helper()
	file, err := lent.Encode(m, "")
	must.NoError(t, err)
	return file
}

func open(t testing.TB, root string) (copies *lend.Store, stop func() error) {
	t.Helper()
	folder, err := state.OpenFolder(root, "ana")
	must.NoError(t, err)
	t.Cleanup(func() { folder.Close() })
	if copies, err = lend.Open(folder, slog.New(slog.DiscardHandler), nil); err != nil {
		t.Fatal(err)
	}
	return copies, folder.Close
}

// bo is the member who lends.
var bo = identity.Generate()

// runOf returns the run in which bo has lent the copy that votes, or 0 if there is none.
func runOf(copies *lend.Store) int64 {
	if kept := copies.All()[bo.ID()]; kept != nil {
		return kept.Profile.Edition.Run
	}
	return 0
}

// sender sends a file. The line may break after some bytes.
type sender struct {
	file   []byte
	breaks int64 // 0: it does not
	sends  int   // how many bytes the other side lacked the last time
}

func (s *sender) ask(have []byte) (io.ReadCloser, error) {
	var b bytes.Buffer
	err := lend.Send(&b, s.file, have)
	s.sends = b.Len() - 32
	if s.breaks > 0 {
		return io.NopCloser(io.MultiReader(io.LimitReader(&b, s.breaks), iotest.ErrReader(errors.New("the line broke")))), err
	}
	return io.NopCloser(&b), err
}

func TestLentModelContainsNoTrainingRows(t *testing.T) {
	if _, err := lent.Encode(fitted(t, "knn"), ""); err == nil || !strings.Contains(err.Error(), "randforest") {
		t.Errorf("knn is lent: %v", err)
	}
	m := fitted(t, "tree")
	copied, err := train.Load(bytes.NewReader(pack(t, m)))
	must.NoError(t, err)
	rows := []ml.Row{dataset.Iris().Row(0)}
	own, _ := m.Predict(t.Context(), rows)
	other, _ := copied.Predict(t.Context(), rows)
	if !own[0].Trained || other[0].Trained || own[0].Label != other[0].Label {
		t.Errorf("the model says %+v, and its copy %+v", own[0], other[0])
	}
}

// A bad copy is refused, and the old one stays, also after a restart.
func TestInvalidLentModelIsRejectedAndOldOneKept(t *testing.T) {
	root := t.TempDir()
	copies, stop := open(t, root)
	good := fitted(t, "tree")
	file := pack(t, good)
	must.NoError(t, copies.Borrow(bo, 1, good.Card(), file, (&sender{file: file}).ask))
	var bomb bytes.Buffer
	z := gzip.NewWriter(&bomb)
	z.Write(make([]byte, 40<<20))
	z.Close()
	other := good.Card()
	other.Labels = []string{"a", "b", "c"}
	for i, c := range []struct {
		name string
		file []byte
		card ml.Card
	}{
		{"cut", file[:len(file)/2], good.Card()},
		{"damaged", bytes.Replace(file, file[100:110], make([]byte, 10), 1), good.Card()},
		{"huge", make([]byte, 40<<20), good.Card()},
		{"bomb", bomb.Bytes(), good.Card()},
		{"no model", []byte("<html>"), good.Card()},
		{"another task", file, other},
	} {
		err := copies.Borrow(bo, int64(i+2), c.card, c.file, (&sender{file: c.file}).ask)
		if !errors.Is(err, lend.ErrUnusable) {
			t.Errorf("%s: got %v", c.name, err)
		}
		if runOf(copies) != 1 {
			t.Errorf("%s: the old copy is gone", c.name)
		}
	}
	err := copies.Borrow(bo, 99, good.Card(), pack(t, fitted(t, "bayes")), (&sender{}).ask)
	if !errors.Is(err, lend.ErrUnusable) || runOf(copies) != 1 {
		t.Errorf("after an empty file, the copy of run %d votes: %v", runOf(copies), err)
	}
	stop()
	copies, _ = open(t, root)
	if runOf(copies) != 1 {
		t.Error("after a restart, the old copy is gone")
	}
	copies.Prune(func(identity.ID, team.Edition) bool { return false })
	if runOf(copies) != 0 {
		t.Error("who lends no more is not forgotten")
	}
}

func TestTransferResumesAfterDisconnect(t *testing.T) {
	copies, _ := open(t, t.TempDir())
	m := fitted(t, "tree")
	s := &sender{file: pack(t, m), breaks: 32 + 100}
	if err := copies.Borrow(bo, 1, m.Card(), s.file, s.ask); err == nil {
		t.Error("the line did not break")
	}
	s.breaks = 0
	if err := copies.Borrow(bo, 1, m.Card(), s.file, s.ask); err != nil || s.sends != len(s.file)-100 || runOf(copies) != 1 {
		t.Errorf("%d of %d bytes came again: %v", s.sends, len(s.file), err)
	}
	s.sends = 0 // now only its node starts again
	if err := copies.Borrow(bo, 2, m.Card(), s.file, s.ask); err != nil || s.sends != 0 || runOf(copies) != 2 {
		t.Errorf("%d bytes of the same model came again: %v", s.sends, err)
	}
}

func FuzzCopy(f *testing.F) {
	m := fitted(f, "tree")
	z, err := gzip.NewReader(bytes.NewReader(pack(f, m)))
	must.NoError(f, err)
	text, err := io.ReadAll(z)
	must.NoError(f, err)
	f.Add(text)
	copies, _ := open(f, f.TempDir())
	run := int64(0)
	f.Fuzz(func(t *testing.T, text []byte) {
		var file bytes.Buffer
		z := gzip.NewWriter(&file)
		z.Write(text)
		z.Close()
		run++
		if copies.Borrow(bo, run, m.Card(), file.Bytes(), (&sender{file: file.Bytes()}).ask) != nil {
			return
		}
		_, err := copies.All()[bo.ID()].Model.Predict(t.Context(), []ml.Row{dataset.Iris().Row(0)})
		if err != nil {
			t.Error(err)
		}
	})
}

// Teammates refuse more than 32 MB, unpacked. The file is much smaller.
func TestALargeModelIsNotLent(t *testing.T) {
	table := *dataset.Iris()
	table.Labels = []string{"a", "b", strings.Repeat("c", 33<<20)}
	m, err := train.New(t.Context(), &table, train.Options{Kind: "tree"})
	must.NoError(t, err)
	if file, err := lent.Encode(m, ""); err == nil || !strings.Contains(err.Error(), "larger than 32 MB") {
		t.Errorf("a file of %d bytes is lent: %v", len(file), err)
	}
}

// stalling returns m, but its first answers take long.
func stalling(m ml.Model, times int) ml.Model {
	return modeltest.Before(m, func(context.Context, []ml.Row) error {
		if times > 0 {
			times--
			time.Sleep(5 * time.Second)
		}
		return nil
	})
}

func TestSpeedCheckRejectsOnlyConsistentlySlowModel(t *testing.T) {
	m := fitted(t, "tree")
	synctest.Test(t, func(t *testing.T) {
		if err := lent.CheckSpeed(stalling(m, 1), m.Card()); err != nil {
			t.Error("after one stall: ", err)
		}
		if err := lent.CheckSpeed(stalling(m, 9), m.Card()); err == nil || !strings.Contains(err.Error(), "it takes 5s") {
			t.Error("a slow model: ", err)
		}
	})
}
