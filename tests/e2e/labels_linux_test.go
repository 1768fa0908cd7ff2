//go:build full || bench

package e2e

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/node/api"
)

// received returns how many bytes came to a machine.
func (m *machine) received() int {
	text, _ := os.ReadFile("/proc/net/dev") // has the other end of its cable
	_, line, _ := strings.Cut(string(text), m.name+":")
	sent, _ := strconv.Atoi(strings.Fields(line)[8])
	return sent
}

// learnsFrom returns how many labelled rows a node has.
func (n *node) learnsFrom() int {
	req, _ := http.NewRequest(http.MethodGet, n.URL+"/labels", nil)
	req.Header.Set("Authorization", "Bearer "+n.Password)
	resp, err := http.DefaultClient.Do(req)
	must.NoError(n.t, err)
	defer resp.Body.Close()
	var labels api.Labels
	json.NewDecoder(resp.Body).Decode(&labels)
	return labels.Used
}

// shareLargeRows labels and shares rows of 16,600 bytes each. Only a fetch carries their long original text.
func (n *node) shareLargeRows(from, to int) {
	var rows []api.Labelled
	for i := from; i < to; i++ {
		var original strings.Builder
		for j := 0; original.Len() < 16_500; j++ {
			fmt.Fprint(&original, float64(i*j)/7)
		}
		length := ml.Number(5 + float64(i)/1000).WithOriginal(original.String())
		row := api.Features{ByName: map[string]ml.Value{"sepal_length": length}}
		rows = append(rows, api.Labelled{Features: &row, Label: "setosa"})
	}
	if _, err := n.AddLabels(n.t.Context(), rows); err != nil {
		n.t.Fatal(err)
	}
	if _, err := n.ShareLabels(n.t.Context(), ""); err != nil {
		n.t.Fatal(err)
	}
}

// On a slow line, a member fetches many labelled rows. Votes do not wait for them. When the line breaks,
// it goes on where it was, and later only new rows are sent.
func TestLabelledRowsTransferResumesAndDoesNotBlockVotes(t *testing.T) {
	t.Parallel()
	knn := newMachine(t).serve("--name", "knn", "--model", "knn")
	svm := newMachine(t).serve("--model", "svm", "--labels-from", "members", "--join", knn.invite)
	sh(t, "tc qdisc add dev NAME root tbf rate 8mbit burst 32kb latency 200ms", "NAME", svm.machine.name)
	answer(t, "ok 2/2", knn, svm)

	const size = 300 * 16_600 // bytes
	knn.shareLargeRows(0, 300)
	var waits []time.Duration
	waitFor(t, "half of the rows came", func() bool {
		start := time.Now()
		if got := svm.ask(); got != "ok 2/2" {
			t.Errorf("while rows come, it answers %s", got)
		}
		waits = append(waits, time.Since(start))
		return svm.machine.received() > size/2
	})
	slices.Sort(waits)
	t.Logf("while rows came, votes took %s, and %s at most", waits[len(waits)/2], waits[len(waits)-1])

	knn.stop(syscall.SIGKILL)
	*knn = *knn.machine.serve("--name", "knn")
	waitFor(t, "all rows came", func() bool { return svm.learnsFrom() == 300 })
	if got := svm.machine.received(); got > size*5/4 {
		t.Errorf("%d bytes came, and the rows have %d: some came twice", got, size)
	}
	before := svm.machine.received()
	knn.shareLargeRows(300, 310)
	waitFor(t, "the new rows came", func() bool { return svm.learnsFrom() == 310 })
	if got := svm.machine.received() - before; got > size/10 {
		t.Errorf("%d bytes came for 10 new rows", got)
	}
}
