//go:build full

package cli

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"caucus/node/api"
)

func TestFiftySettingsChangesLeakNoResources(t *testing.T) {
	t.Parallel()
	l := newLaptop(t).start("caucus", "serve")
	teammate := newLaptop(t).start("caucus", "serve", "--join", l.members().JoinLink)
	asking, stop := context.WithCancel(t.Context())
	asked := make(chan string)
	go func() {
		for ; asking.Err() == nil; time.Sleep(30 * time.Millisecond) {
			if status, reply := l.send("POST /predict", strings.NewReader(`{"features":[5.1,3.5,1.4,0.2]}`)); status != 200 {
				asked <- reply
				return
			}
		}
		close(asked)
	}()
	used := func() (now [4]float64) {
		metrics := l.want(200, "", "GET /metrics", "")
		for i, name := range []string{"go_goroutines", "process_open_fds", "go_memstats_next_gc_bytes"} {
			if found := regexp.MustCompile(`\n` + name + ` (\S+)`).FindStringSubmatch(metrics); found != nil { // not each system counts files
				now[i], _ = strconv.ParseFloat(found[1], 64)
			}
		}
		kept, _ := os.ReadDir(filepath.Join(l.home, "nodes", "node"))
		now[3] = float64(len(kept))
		return now
	}
	var before [4]float64
	for i := range 55 {
		if i == 5 {
			before = used()
		}
		l.want(200, "", "PATCH /settings", fmt.Sprintf(`{"params":{"n_neighbors":"%d"}}`, i+1))
	}
	stop()
	if problem := <-asked; problem != "" {
		t.Errorf("a question has failed: %s", problem)
	}
	l.until("the team", func() bool {
		team := teammate.members().Members
		return len(team) == 2 && team[1].State != api.Offline
	})
	t.Log("goroutines, open files, memory and kept files:", before, used())
	l.until("as much as before", func() bool {
		now := used()
		return now[0] < before[0]+25 && now[1] < before[1]+10 && now[2] < before[2]+8e6 && now[3] < before[3]+5
	})
}
