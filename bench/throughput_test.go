//go:build bench

package bench

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"caucus/bench/goal"
	"caucus/internal/must"
	testprogram "caucus/tests/program"
)

// TestThroughput prints the first rows of the table in docs/reference/benchmarks.md. scoring.py prints the others.
func TestThroughput(t *testing.T) {
	if _, err := exec.LookPath("wrk"); err != nil {
		t.Fatal("this measurement needs wrk: apt-get install wrk")
	}
	now, old := serveTargets(t, build(t)), serveTargets(t, buildRelease(t))
	empty := load{url: serveEmpty(t, get(t, now.predict[0].url)) + "/predict" + row}
	cases := []struct {
		what                  string
		now, old              load
		baseline, oldBaseline load
		isGated               bool       // a regression fails the benchmark
		goals                 [2]float64 // for 1 and 32 connections
	}{
		{"/consensus ÷ a fan-out", now.consensus, old.consensus, now.fanOut, old.fanOut, true, [2]float64{1.8, 2.8}},
		{"/predict, knn ÷ an empty handler", now.predict[0], old.predict[0], empty, empty, true, [2]float64{0.85, 0.8}},
		{"/predict, randforest ÷ the same", now.predict[1], old.predict[1], empty, empty, false, [2]float64{}},
		{"/predict, svm ÷ the same", now.predict[2], old.predict[2], empty, empty, false, [2]float64{}},
		{"POST /consensus, 12 features ÷ the same", now.post, old.post, empty, empty, false, [2]float64{}},
	}
	for _, c := range cases {
		for i, connections := range []int{1, 32} {
			rounds := 15
			if !c.isGated {
				rounds = 5
			}
			rates := ratesInTurn(t, rounds, connections, c.now, c.old, c.baseline, c.oldBaseline)
			gain, ratio := rates.of(c.now, c.old), rates.of(c.now, c.baseline)
			what := fmt.Sprintf("%s, wrk -c%d", c.what, connections)
			unit := fmt.Sprintf("%s; %s: %.2f", ratio.Unit(), testprogram.Previous, rates.of(c.old, c.oldBaseline).Median())
			gainWhat := "  its rate ÷ that of " + testprogram.Previous
			if !c.isGated {
				goal.Print(what, ratio.Median(), unit)
				goal.Print(gainWhat, gain.Median(), gain.Unit())
				continue
			}
			goal.AtLeast(what, ratio.Median(), unit, c.goals[i])
			goal.Print(gainWhat, gain.Median(), gain.Unit())
			if costs := rates.of(c.old, c.now); costs.IsRegression() {
				t.Errorf("regression: %s. Was the machine idle?", what)
			}
		}
	}
	count, unit := allocations(t, now), fmt.Sprintf("on three nodes; %s: %.0f", testprogram.Previous, allocations(t, old))
	goal.AtMost("POST /consensus, 12 features: allocations", count, unit, 150)
	if !goal.RequireAtMost("  the same", count, "on three nodes", 270) {
		t.Error("POST /consensus allocates too often")
	}
}

// A load is a request that is sent again and again. With a body, it is a POST.
type load struct{ url, body string }

// targets are the requests to the teams of one release.
type targets struct {
	consensus, fanOut load
	predict           []load // one for each of demoModels
	post              load
	postTeam          []string // the URLs of the nodes that vote on post
}

func serveTargets(t *testing.T, program string) (all targets) {
	demo := serveDemo(t, program)
	all.consensus = load{url: demo[0] + "/consensus" + row}
	all.fanOut = load{url: serveFanOut(t, demo) + "/" + row}
	for _, url := range demo {
		all.predict = append(all.predict, load{url: url + "/predict" + row})
	}
	table, body := namedFeatures(t)
	token := writeFile(t, "token", metricsToken)
	all.postTeam, _ = serveTeam(t, program, func(i int) []string {
		return []string{table, "--model", demoModels[i], "--metrics-token-file", token}
	})
	waitForAll(t, all.postTeam[0]+"/consensus?features=0,0,0,0,0,0,0,0,0,0,0,0")
	all.post = load{all.postTeam[0] + "/consensus", body}
	return all
}

// serveDemo starts the three models of caucus up, each in its own process, and returns their URLs.
func serveDemo(t *testing.T, program string) []string {
	urls, _ := serveTeam(t, program, func(i int) []string { return []string{"--model", demoModels[i]} })
	waitForAll(t, urls[0]+"/consensus"+row)
	return urls
}

// namedFeatures writes a table with 12 numeric features, and returns its path and a request for one row.
func namedFeatures(t *testing.T) (path, body string) {
	names := strings.Fields("alcohol acid ash alkalinity magnesium phenols flavanoids tannins colour hue dilution proline")
	random := rand.New(rand.NewPCG(1, 1))
	table := strings.Join(names, ",") + ",kind\n"
	for i := range 600 {
		for range names {
			table += fmt.Sprintf("%.2f,", float64(i%3)/2+random.NormFloat64())
		}
		table += []string{"red", "white", "rose"}[i%3] + "\n"
	}
	features := map[string]float64{}
	for i, name := range names {
		features[name] = float64(i) / 8
	}
	text, _ := json.Marshal(map[string]any{"features": features}) // cannot fail: these are finite numbers
	return writeFile(t, "wines.csv", table), string(text)
}

func writeFile(t *testing.T, name, content string) (path string) {
	return must.WriteFile(t, filepath.Join(t.TempDir(), name), content)
}

// rates has each load's requests per second, by round.
type rates map[load][]float64

// ratesInTurn measures some loads in an odd number of rounds, each of which begins with another one.
func ratesInTurn(t *testing.T, rounds, connections int, loads ...load) rates {
	measured := rates{}
	for round := range rounds {
		for i := range loads {
			if l := loads[(round+i)%len(loads)]; len(measured[l]) == round {
				measured[l] = append(measured[l], rate(t, l, connections))
			}
		}
	}
	return measured
}

// of divides the rates of a by those of b, round by round.
func (r rates) of(a, b load) (ratios goal.Ratios) {
	for round := range r[a] {
		ratios = append(ratios, r[a][round]/r[b][round])
	}
	return ratios
}

// rate returns how many requests get a reply in a second. wrk takes less of the CPU than Go's client would.
func rate(t *testing.T, l load, connections int) (perSecond float64) {
	args := []string{"-t1", fmt.Sprint("-c", connections), "-d1s", strings.Replace(l.url, "localhost", "127.0.0.1", 1)}
	if l.body != "" {
		const lua = `wrk.method, wrk.body, wrk.headers["Content-Type"] = "POST", %q, "application/json"`
		args = append(args, "-s", writeFile(t, "post.lua", fmt.Sprintf(lua, l.body)))
	}
	report := output(t, "wrk", args...)
	_, figure, _ := strings.Cut(report, "Requests/sec:")
	if _, err := fmt.Sscan(figure, &perSecond); err != nil || strings.Contains(report, "Non-2xx") {
		t.Fatalf("wrk reports:\n%s", report)
	}
	return perSecond
}

// allocations returns how often the three nodes together allocate memory for one POST, by their own metrics.
func allocations(t *testing.T, all targets) float64 {
	const requests = 20_000
	before := mallocs(t, all.postTeam)
	for range requests {
		reply := send(t, http.MethodPost, all.post, "Content-Type", "application/json")
		if !bytes.Contains(reply, []byte(`"counted":3`)) {
			t.Fatalf("not all have voted: %s", reply)
		}
	}
	return (mallocs(t, all.postTeam) - before) / requests
}

const metricsToken = "the-metrics-token-of-the-benchmark"

func mallocs(t *testing.T, nodes []string) (total float64) {
	for _, url := range nodes {
		metrics := send(t, http.MethodGet, load{url: url + "/metrics"}, "Authorization", "Bearer "+metricsToken)
		_, figure, _ := bytes.Cut(metrics, []byte("\ngo_memstats_mallocs_total "))
		var count float64
		if _, err := fmt.Sscan(string(figure), &count); err != nil {
			t.Fatalf("the metrics of %s do not count allocations: %v", url, err)
		}
		total += count
	}
	return total
}

// send makes a request with one header, and returns the body of the reply.
func send(t *testing.T, method string, l load, header, value string) []byte {
	request, err := http.NewRequest(method, l.url, strings.NewReader(l.body))
	must.NoError(t, err)
	request.Header.Set(header, value)
	response, err := http.DefaultClient.Do(request)
	must.NoError(t, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != http.StatusOK {
		t.Fatalf("%s: %s %v", l.url, response.Status, err)
	}
	return body
}
