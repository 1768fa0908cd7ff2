//go:build bench

package bench

import (
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/gin-gonic/gin"
)

// TestMain is also what the baselines run: like a node, each is a process of its own.
func TestMain(m *testing.M) {
	switch kind, argument, _ := strings.Cut(os.Getenv("BASELINE"), " "); kind {
	case "fan-out":
		listen(fanOut(strings.Fields(argument)))
	case "empty":
		gin.SetMode(gin.ReleaseMode)
		empty, reply := gin.New(), []byte(argument)
		empty.GET("/predict", func(c *gin.Context) { c.Data(http.StatusOK, "application/json", reply) })
		listen(empty)
	}
	os.Exit(m.Run())
}

// serveFanOut starts the baseline for /consensus, and returns its URL.
func serveFanOut(t *testing.T, nodes []string) string {
	t.Setenv("BASELINE", "fan-out "+strings.Join(nodes, " "))
	url, _ := serve(t, os.Args[0], nil)
	return url
}

// serveEmpty starts the baseline for /predict, which always sends one reply, and returns its URL.
func serveEmpty(t *testing.T, reply []byte) string {
	t.Setenv("BASELINE", "empty "+string(reply))
	url, _ := serve(t, os.Args[0], nil)
	return url
}

func listen(h http.Handler) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err == nil {
		fmt.Printf("http://localhost:%d\n", l.Addr().(*net.TCPAddr).Port)
		err = http.Serve(l, h)
	}
	panic(err)
}

// fanOut is what a competent programmer would write by hand: it asks three nodes at once and
// counts the majority.
func fanOut(nodes []string) http.Handler {
	client := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 64}}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var votes [3]atomic.Int32
		var wg sync.WaitGroup
		for _, node := range nodes {
			wg.Go(func() {
				resp, err := client.Get(node + "/predict?" + r.URL.RawQuery)
				if err != nil {
					return
				}
				defer resp.Body.Close()
				var answer struct{ Prediction int }
				if json.NewDecoder(resp.Body).Decode(&answer) == nil {
					votes[answer.Prediction].Add(1)
				}
				io.Copy(io.Discard, resp.Body)
			})
		}
		wg.Wait()
		best := 0
		for i := range votes {
			if votes[i].Load() > votes[best].Load() {
				best = i
			}
		}
		json.NewEncoder(w).Encode(map[string]int{"prediction": best})
	})
}
