package cluster_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"caucus/cluster/identity"
)

// BenchmarkAsk asks three members a small question at once. The baseline does the same with
// plain HTTP requests.
func BenchmarkAsk(b *testing.B) {
	question := strings.Repeat("x", 60)
	root := b.TempDir()
	asker := start(b, root, "asker")
	var ids []identity.ID
	var urls []string
	for _, name := range []string{"knn", "randforest", "svm"} {
		n := start(b, root, name)
		n.join(asker)
		ids = append(ids, n.Self().ID)
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			fmt.Fprintf(w, "%s answers %s", name, body)
		}))
		b.Cleanup(server.Close)
		urls = append(urls, server.URL)
	}
	asker.sees("knn randforest svm")
	client := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 100}}
	ask := func(i int) error {
		_, err := asker.Ask(b.Context(), ids[i], predict, []byte(question))
		return err
	}
	call := func(i int) error {
		response, err := client.Post(urls[i], "application/json", strings.NewReader(question))
		if err != nil {
			return err
		}
		defer response.Body.Close()
		_, err = io.Copy(io.Discard, response.Body)
		return err
	}
	for _, connections := range []int{1, 32} {
		b.Run(fmt.Sprintf("members/%d", connections), func(b *testing.B) { bench(b, connections, ask) })
		b.Run(fmt.Sprintf("http/%d", connections), func(b *testing.B) { bench(b, connections, call) })
	}
}

// bench runs rounds of three calls at once, several rounds at a time.
func bench(b *testing.B, rounds int, call func(int) error) {
	var left atomic.Int64
	left.Store(int64(b.N))
	var all sync.WaitGroup
	for range rounds {
		all.Go(func() {
			for left.Add(-1) >= 0 {
				var round sync.WaitGroup
				for i := range 3 {
					round.Go(func() {
						if err := call(i); err != nil {
							b.Error(err)
						}
					})
				}
				round.Wait()
			}
		})
	}
	all.Wait()
}
