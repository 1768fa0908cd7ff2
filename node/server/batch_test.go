package server_test

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"caucus/ml"
	"caucus/ml/modeltest"
	"caucus/node"
	"caucus/node/addon/batch"
	"caucus/node/api"
	"caucus/node/nodetest"
	"caucus/tests/simulation"
)

// An upload is the reply of POST /batch/{name}.
type upload struct {
	status  int
	problem string
	lines   []string
	result  api.PredictedFile
}

// postFile sends a body of the given size to /batch. It may run on any goroutine.
func postFile(t *simulation.T, n *node.Node, body io.Reader, size int, headers ...string) (u upload) {
	request, _ := http.NewRequestWithContext(t.Context(), http.MethodPost, n.URL()+"/batch/rows.csv", body)
	request.ContentLength = int64(size)
	for _, header := range headers {
		name, value, _ := strings.Cut(header, ": ")
		request.Header.Set(name, value)
	}
	client := t.Local.Client()
	client.Timeout = 0
	reply, err := client.Do(request)
	if err != nil {
		return upload{problem: err.Error()}
	}
	defer reply.Body.Close()
	text, _ := io.ReadAll(reply.Body)
	if u.status = reply.StatusCode; u.status != http.StatusOK {
		u.problem = string(text)
	}
	for event := range strings.SplitSeq(string(text), "\n\n") {
		var rows api.PredictedRows
		if data, ok := strings.CutPrefix(event, "event:rows\ndata:"); ok && json.Unmarshal([]byte(data), &rows) == nil {
			u.lines = append(u.lines, rows.Lines...)
		}
		if data, ok := strings.CutPrefix(event, "event:result\ndata:"); ok && json.Unmarshal([]byte(data), &u.result) == nil && u.result.Problem != nil {
			u.problem = u.result.Problem.Err
		}
	}
	return u
}

func postText(t *simulation.T, n *node.Node, text string, headers ...string) upload {
	return postFile(t, n, strings.NewReader(text), len(text), headers...)
}

// A trickle is a body that pauses before each of its pieces.
type trickle struct {
	text  *strings.Reader
	piece int
	pause time.Duration
}

func (r trickle) Read(p []byte) (int, error) {
	if r.text.Len() < int(r.text.Size()) {
		time.Sleep(r.pause)
	}
	return r.text.Read(p[:min(len(p), r.piece)])
}

func ages(rows int) string { return "Age,method\n" + strings.Repeat("60,sea\n", rows) }

func temporaryFiles(t *simulation.T) []string {
	files, _ := filepath.Glob(filepath.Join(t.Local.Machine.Home, "*", "*", "files", ".unfinished", "*", "*"))
	return files
}

func TestThirtySlowUploadsLeaveRoomForOtherRequests(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		n := start(t, node.Config{Name: "ana"})
		const guests, rows = 30, 300
		// Each file is larger than a request slot.
		table := "Age,method,note\n" + strings.Repeat("60,sea,"+strings.Repeat("x", 1000)+"\n", rows)
		var uploading sync.WaitGroup
		for range guests {
			uploading.Go(func() {
				u := postFile(t, n, trickle{strings.NewReader(table), 30_000, 20 * time.Second}, len(table))
				if u.problem != "" || len(u.lines) != 1+rows || u.result.Rows != rows {
					t.Errorf("a guest gets %d lines, and the problem %q", len(u.lines), u.problem)
				}
			})
		}
		time.Sleep(time.Minute)
		if files := temporaryFiles(t); len(files) != guests {
			t.Errorf("%d uploads are on the disk, want %d", len(files), guests)
		}
		aMap := `{"columns":["Age"],"instances":[` + strings.Repeat(`[60.`+strings.Repeat("0", 200)+`],`, 2303) + `[20]]}`
		for _, question := range []string{`{"features":{"Age":60},"why":true}`, aMap} {
			began := time.Now()
			if reply, text := ask(t, n, "POST", "/consensus", question); reply.StatusCode != http.StatusOK || time.Since(began) > time.Second {
				t.Errorf("after %v, Ask gets %.200s", time.Since(began), text)
			}
		}
		uploading.Wait()
		if files := temporaryFiles(t); files != nil {
			t.Errorf("the node keeps %v", files)
		}
	})
}

func TestGuestsShareLimitedDiskSpace(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		n := start(t, node.Config{Name: "ana"})
		var stalled sync.WaitGroup
		for range 32 { // 1 GB
			stalled.Go(func() {
				if u := postFile(t, n, trickle{strings.NewReader(ages(2000)), 10_000, 2 * time.Minute}, batch.MaxGuestFile); u.problem == "" {
					t.Error("half an upload is predicted")
				}
			})
		}
		time.Sleep(10 * time.Second)
		if u := postText(t, n, ages(1)); u.status != http.StatusServiceUnavailable {
			t.Errorf("beyond the disk space, a guest gets %+v", u)
		}
		time.Sleep(30 * time.Second)
		if u := postText(t, n, ages(1)); u.result.Rows != 1 || temporaryFiles(t) != nil {
			t.Errorf("after the idle timeout, a guest gets %+v, and the node keeps %v", u, temporaryFiles(t))
		}
		stalled.Wait()
	})
}

func TestOnlyTheOwnerUploadsOtherFormatsAndSizes(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		n := start(t, node.Config{Name: "ana"})
		password := nodetest.Password(n)
		inDocker := []string{"Authorization: Bearer " + password, "Via: 1.1 docker"}
		var packed bytes.Buffer
		z := gzip.NewWriter(&packed)
		fmt.Fprint(z, ages(3))
		z.Close()
		const needsPassword, parquet = "needs the node's password", "PAR1\x15\x04"
		for _, c := range []struct {
			name, file string
			headers    []string
			problem    string
		}{
			{"a guest's text", ages(3), nil, ""},
			{"a header that begins like a zip file", "PK,Age,method\n1,60,sea\n", nil, ""},
			{"a guest's gzip", packed.String(), nil, needsPassword},
			{"a guest's zip", "PK\x03\x04...", nil, needsPassword},
			{"a guest's Parquet", parquet, nil, needsPassword},
			{"a guest's folder", "--x--", []string{"Content-Type: multipart/form-data; boundary=x"}, needsPassword},
			{"another type of folder", "--x--", []string{"Content-Type: Multipart/Mixed; boundary=x"}, needsPassword},
			{"a guest's long row", "Age,method\n60," + strings.Repeat("x", 3<<20) + "\n", nil, needsPassword},
			{"no rows", ages(0), nil, "no rows"},
			{"the owner's gzip", packed.String(), inDocker, ""},
			{"the owner's Parquet from elsewhere", parquet, inDocker, "Parquet"},
		} {
			u := postText(t, n, c.file, c.headers...)
			if !strings.Contains(u.problem, c.problem) || (c.problem == "") != (u.result.Rows > 0) || strings.Contains(u.problem, "unfinished") {
				t.Errorf("%s gives %d rows, and the problem %q", c.name, u.result.Rows, u.problem)
			}
		}
		large := trickle{strings.NewReader(ages(2000)), 10_000, time.Minute}
		if u := postFile(t, n, large, batch.MaxGuestFile+1); u.status != http.StatusRequestEntityTooLarge {
			t.Errorf("a guest's large file gives %+v", u)
		}
		time.Sleep(time.Minute) // until that body is read no more
	})
}

// startCounting starts a node with survival. It counts its rows, and takes ten seconds for a chunk.
func startCounting(t *simulation.T, name string, team ...*node.Node) (*node.Node, *atomic.Int64) {
	count := new(atomic.Int64)
	model := modeltest.Before(survival(), func(_ context.Context, rows []ml.Row) error {
		count.Add(int64(len(rows)))
		if len(rows) >= 5000 {
			time.Sleep(10 * time.Second)
		}
		return nil
	})
	c := node.Config{Name: name, Model: model, Machine: t.Local.Machine}
	return nodetest.Launch(t, c, team...), count
}

func TestSmallFileGetsATurnBetweenTheChunksOfALargeOne(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, _ := startCounting(t, "ana")
		large := make(chan upload, 1)
		go func() { large <- postText(t, ana, ages(20_000)) }()
		time.Sleep(time.Second)
		if u := postText(t, ana, ages(5)); u.result.Rows != 5 || len(large) > 0 {
			t.Errorf("the small file has waited for the large one, or has failed: %q", u.problem)
		}
		if u := <-large; u.result.Rows != 20_000 {
			t.Errorf("the large file has %d rows, and the problem %q", u.result.Rows, u.problem)
		}
	})
}

// The page has named the recipients when the upload began.
func TestMemberThatJoinsDuringAnUploadGetsNoRow(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, _ := startCounting(t, "ana")
		ended := make(chan upload)
		go func() { ended <- postText(t, ana, ages(15_000)) }()
		time.Sleep(time.Second)
		_, bos := startCounting(t, "bo", ana)
		if u := <-ended; u.result.Rows != 15_000 || bos.Load() > 0 || u.result.Revision != api.MixedRevision {
			t.Errorf("of %d rows of the revision %s, bo has got %d: %q", u.result.Rows, u.result.Revision, bos.Load(), u.problem)
		}
		if u := postText(t, ana, ages(1000)); bos.Load() != 1000 {
			t.Errorf("of the next file, bo has got %d rows: %q", bos.Load(), u.problem)
		}
	})
}
