package node_test

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/ml/dataset"
	"caucus/node/addon/batch"
	"caucus/node/api"
	"caucus/node/model/upstream"
	"caucus/node/nodetest"
	"caucus/node/note"
	"caucus/tests/simulation"
)

// flakyApp is a model server for Iris that can be slow, or down behind its tunnel.
type flakyApp struct {
	delay, requests atomic.Int64
	isDown          atomic.Bool
	isLimited       atomic.Bool // it refuses the largest flower with status 429
}

func (a *flakyApp) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	a.requests.Add(1)
	select {
	case <-time.After(time.Duration(a.delay.Load())):
	case <-r.Context().Done():
	}
	switch {
	case a.isDown.Load():
		w.Header().Set("Ngrok-Error-Code", "ERR_NGROK_8012")
		w.WriteHeader(http.StatusBadGateway)
	case a.isLimited.Load() && strings.Contains(r.URL.RawQuery, "=7.7"):
		w.WriteHeader(http.StatusTooManyRequests)
	case r.URL.Path != "/predict" || r.Method != http.MethodGet:
		http.NotFound(w, r)
	case strings.Contains(r.URL.RawQuery, "=0."):
		fmt.Fprint(w, `{"prediction": 0}`)
	default:
		fmt.Fprint(w, `{"prediction": 2}`)
	}
}

func startApp(t *simulation.T, name string, join ...*running) (*running, *flakyApp) {
	app, iris := &flakyApp{}, dataset.Iris()
	options := upstream.Options{Machine: t.Local.Machine, Labels: iris.Labels, Columns: iris.Columns}
	model, err := upstream.Open(t.Context(), t.Local.Serve("127.0.0.1:0", app), options)
	must.NoError(t, err)
	return start(t, t.TempDir(), name, model, join...), app
}

// predictFile predicts a file with one flower, and returns the output file and the messages.
func predictFile(t *simulation.T, n *running, o api.Options) (output, messages string, err error) {
	folder := t.TempDir()
	f := batch.File{Data: filepath.Join(folder, "in.csv"), Save: filepath.Join(folder, "out.csv")}
	f.Say = func(format string, args ...any) { messages += fmt.Sprintf(format, args...) }
	f.Progress = func(string) func(float64) { return func(float64) {} }
	f.Show = func(notes ...note.Note) {
		for _, n := range notes {
			f.Say("%s", n)
		}
	}
	f.Escaped = func(file *os.File) io.Writer { return file }
	must.WriteFile(t, f.Data, "sepal_length,sepal_width,petal_length,petal_width\n5.1,3.5,1.4,0.2\n")
	connect := func() (*api.Client, api.Card, error) {
		card, err := clientOf(n).Card(t.Context())
		return clientOf(n), card, err
	}
	err = f.Predict(t.Context(), connect, o)
	saved, _ := os.ReadFile(f.Save) // a failed run may leave no file
	return string(saved), messages, err
}

func TestAFileWaitsForASlowTeammateButNotAHungOne(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, _ := startApp(t, "ana")
		_, app := startApp(t, "bo", ana)
		for _, c := range []struct {
			delay time.Duration
			votes string
		}{{4 * time.Minute, ",setosa,setosa\n"}, {24 * time.Hour, ",setosa,\n"}} {
			app.delay.Store(int64(c.delay))
			start := time.Now()
			output, messages, err := predictFile(t, ana, api.Options{})
			if err != nil || !strings.HasSuffix(output, c.votes) || !strings.Contains(messages, "waiting") || time.Since(start) > 6*time.Minute {
				t.Errorf("delay %v, after %v: %q, %q, %v", c.delay, time.Since(start), output, messages, err)
			}
		}
		shows(t, ana, "/members", `"state":"online","down":true`)
	})
}

func TestAFileWithoutVotesFails(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, app := startApp(t, "ana")
		app.delay.Store(int64(3 * time.Second))
		if output, _, err := predictFile(t, ana, api.Options{Timeout: "1s"}); !errors.Is(err, batch.ErrNoVotes) || output != "" {
			t.Errorf("too slow: %q, %v", output, err)
		}
		app.isDown.Store(true)
		if output, _, err := predictFile(t, ana, api.Options{}); !errors.Is(err, batch.ErrNoVotes) || output != "" {
			t.Errorf("down: %q, %v", output, err)
		}
	})
}

func TestTeammatesSeeAnAppGoDownAndComeBack(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		const flower = "/consensus?features=5.1,3.5,1.4,0.2&wait=all"
		ana, _ := startApp(t, "ana")
		bo, app := startApp(t, "bo", ana)
		app.isDown.Store(true)
		shows(t, ana, flower, "bo is down")
		late, _ := startApp(t, "cy", ana)
		for _, n := range []*running{ana, bo, late} {
			shows(t, n, "/members", `"state":"online","down":true`)
		}
		app.isDown.Store(false)
		for _, n := range []*running{ana, bo, late} {
			eventually(t, "3", func() string {
				return fmt.Sprint(strings.Count(get(n, "/members", nodetest.Password(n.Node)), `"state":"online","since"`))
			})
		}
		before := app.requests.Load()
		reply := post(ana, "/consensus", `{"instances": [[5.1, 3.5, 1.4, 0.2]], "no_external": true}`)
		time.Sleep(2 * time.Minute)
		if sent := app.requests.Load() - before; sent != 0 || !strings.Contains(reply, "external model") {
			t.Errorf("an idle app got %d requests; no_external gave %s", sent, reply)
		}
	})
}

func TestAnAppThatRepliesWith429IsBusy(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, _ := startApp(t, "ana")
		bo, app := startApp(t, "bo", ana)
		app.isLimited.Store(true)
		for _, n := range []*running{ana, bo} {
			shows(t, n, "/consensus?feature0=7.7&feature1=3&feature2=6.1&feature3=2.3&wait=all", "bo is busy")
		}
		batch := crowd(ana, 1, "/consensus", `{"instances": [[5.1, 3.5, 1.4, 0.2], [7.7, 3, 6.1, 2.3]]}`, nodetest.Password(ana.Node))
		if !strings.Contains(batch[0], "the model server of bo was too busy for some rows") {
			t.Error(batch)
		}
		if !strings.Contains(batch[0], `"reason":"its model server was too busy for some rows"`) {
			t.Errorf("bo's vote has no reason for the missing row: %s", batch)
		}
	})
}

func TestRowsThatAnAppWasTooBusyForAreAskedAgain(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, _ := startApp(t, "ana")
		_, app := startApp(t, "bo", ana)
		eventually(t, "setosa ok 2/2: all 2 predict setosa", consensus(ana, "feature0=5.1&feature1=3.5&feature2=1.4&feature3=0.2"))
		app.isLimited.Store(true)
		teach(t, ana, "sepal_length,sepal_width,petal_length,petal_width,species\n5.1,3.5,1.4,0.2,setosa\n7.7,3,6.1,2.3,virginica\n")
		time.Sleep(time.Minute)
		app.isLimited.Store(false)
		time.Sleep(3 * time.Minute)
		if bo := settledWeights(t, ana).Members[1]; bo.Counted != 2 {
			t.Errorf("bo is scored on %d of 2 rows", bo.Counted)
		}
	})
}
