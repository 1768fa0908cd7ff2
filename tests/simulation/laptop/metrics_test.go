//go:build full

package laptop_test

import (
	"context"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/node/api"
	"caucus/tests/simulation"
	"caucus/tests/simulation/laptop"
)

// scrape returns a node's metrics by series, such as caucus_members{state="online"}.
func scrape(t *simulation.T, l *laptop.Laptop) map[string]float64 {
	t.Helper()
	status, text, err := l.Send("GET /metrics", nil, "Authorization", "Bearer "+l.Password)
	if status != 200 {
		t.Fatal(status, err)
	}
	values := map[string]float64{}
	for _, sample := range regexp.MustCompile(`(?m)^(caucus_.*) (\S+)$`).FindAllStringSubmatch(text, -1) {
		values[sample[1]], _ = strconv.ParseFloat(sample[2], 64)
	}
	return values
}

func expectMetric(t *simulation.T, l *laptop.Laptop, series string, want float64) {
	t.Helper()
	if got, isExported := scrape(t, l)[series]; !isExported || got != want {
		t.Errorf("%s is %v, want %v; exported: %v", series, got, want, isExported)
	}
}

func expectStates(t *simulation.T, l *laptop.Laptop, online, offline, left float64) {
	t.Helper()
	for state, want := range map[string]float64{"online": online, "offline": offline, "left": left, "other task": 0} {
		expectMetric(t, l, `caucus_members{state="`+state+`"}`, want)
	}
}

func TestMetricsCountCrashButNotShutdownAsOffline(t *testing.T) {
	for name, flags := range map[string][]string{"voters": nil, "lenders": {"--lend"}} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			team := newTeam(t, "ana")
			ana := team[0]
			crashed := join(t, "bo", team, flags...)
			retired := join(t, "cy", team, flags...)
			time.Sleep(time.Minute)
			expectStates(t, ana, 3, 0, 0)

			crashed.Kill()
			retired.Stop()
			for _, wait := range []time.Duration{time.Minute, time.Hour} {
				time.Sleep(wait)
				expectStates(t, ana, 1, 1, 1)
			}
			ana.Stop()
			mustServe(t, ana, "--name", "ana")
			time.Sleep(time.Minute)
			expectStates(t, ana, 1, 1, 1)

			mustServe(t, crashed, "--name", "bo")
			time.Sleep(time.Minute)
			expectStates(t, ana, 2, 0, 1)
		})
	}
}

func TestScalingDownChangesNoSeriesOfAnAlert(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		team := newTeam(t, "ana", "bo", "cy", "di")
		team[2].Stop()
		team[3].Stop()
		time.Sleep(time.Minute)
		askAt(t, team[0], api.Options{})
		expectStates(t, team[0], 2, 0, 2)
		expectMetric(t, team[0], `caucus_rounds_total{status="minority"}`, 0)
		expectMetric(t, team[0], "caucus_joined", 1)
	})
}

func TestANodeThatCannotJoinSaysSoInItsMetrics(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := join(t, "ana", nil)
		link := membersOf(t, ana).JoinLink
		ana.Stop()
		bo := join(t, "bo", nil, "--join", link)
		time.Sleep(time.Minute)
		expectMetric(t, bo, "caucus_joined", 0)
		mustServe(t, ana, "--name", "ana")
		time.Sleep(10 * time.Minute)
		expectMetric(t, bo, "caucus_joined", 1)
	})
}

const rulesFolder = "../../../configs/prometheus/"

func TestTheAlertRulesPassPromtool(t *testing.T) {
	for _, args := range [][]string{{"check", "rules", "alerts.yaml"}, {"test", "rules", "alerts_test.yaml"}} {
		cmd := exec.CommandContext(t.Context(), "promtool", args...)
		cmd.Dir = rulesFolder
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Errorf("promtool %s (Debian's package prometheus): %v\n%s", args, err, out)
		}
	}
}

// increase() misses the first event of a counter that was absent before it.
func TestANewNodeExportsEachSeriesOfTheAlertRules(t *testing.T) {
	rules, err := os.ReadFile(rulesFolder + "alerts.yaml")
	must.NoError(t, err)
	selectors := regexp.MustCompile(`(caucus_\w+)(?:\{(.*?)\})?`).FindAllStringSubmatch(withoutAlternatives(string(rules)), -1)
	if len(selectors) == 0 {
		t.Fatal("the rules use no metric")
	}
	simulation.Run(t, func(t *simulation.T) {
		exported := scrape(t, join(t, "ana", nil))
		for _, selector := range selectors {
			isExported := false
			for series := range exported {
				isExported = isExported || matches(series, selector[1], selector[2])
			}
			if !isExported {
				t.Errorf("no series matches %s", selector[0])
			}
		}
	})
}

// withoutAlternatives replaces each selector such as m{a=~"1|2"} with m{a="1"} m{a="2"}.
func withoutAlternatives(rules string) string {
	selector := regexp.MustCompile(`(\w+\{\w+)=~"(.*?)"\}`)
	return selector.ReplaceAllStringFunc(rules, func(text string) string {
		parts := selector.FindStringSubmatch(text)
		return parts[1] + `="` + strings.ReplaceAll(parts[2], "|", `"} `+parts[1]+`="`) + `"}`
	})
}

// matches reports whether a series has a name, and all labels of a list such as a="1", b="2".
func matches(series, name, labels string) bool {
	ownName, ownLabels, _ := strings.Cut(strings.TrimSuffix(series, "}"), "{")
	for label := range strings.SplitSeq(labels, ",") {
		if label != "" && !slices.Contains(strings.Split(ownLabels, ","), strings.TrimSpace(label)) {
			return false
		}
	}
	return ownName == name
}

func TestStreamsAreExcludedFromLatencyMetric(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := join(t, "ana", nil)
		page := ana.OpenEvents()
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		ana.API().Monitor(ctx, true, func(api.Event) error { return nil })
		page.Close()
		time.Sleep(time.Minute)
		for _, route := range []string{"/monitor", "/events"} {
			expectMetric(t, ana, `caucus_http_requests_total{code="200",route="`+route+`"}`, 1)
			if seconds := scrape(t, ana)[`caucus_http_request_duration_seconds_sum{route="`+route+`"}`]; seconds > 0 {
				t.Errorf("%s has taken %v s", route, seconds)
			}
		}
	})
}

func TestMinorityMetricCountsOnlyRoundsWithLostVotes(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		const minority = `caucus_rounds_total{status="minority"}`
		team := newTeam(t, "ana", "bo")
		ana := team[0]
		private := join(t, "cy", team, "--here")
		time.Sleep(time.Minute)
		askAt(t, private, api.Options{})
		expectMetric(t, private, minority, 0)

		guest := api.NewClient(ana.URL, "").On(ana.Browser.Machine)
		row := api.Features{List: ml.Row{ml.Number(5), ml.Number(3), ml.Number(1), ml.Number(0.2)}}
		if reply, err := guest.Consensus(t.Context(), row, api.Options{Here: true}); reply.Status != api.StatusMinority {
			t.Errorf("the reply should still say that few voted: %q, %v", reply.Status, err)
		}
		guest.Batch(t.Context(), []api.Features{row, row}, api.Options{Here: true})
		askAt(t, ana, api.Options{Weights: api.FixedWeights{"bo": 0, "cy": 0}})
		expectMetric(t, ana, `caucus_rounds_total{status="single"}`, 3)
		expectMetric(t, ana, minority, 0)

		team[1].Kill()
		private.Kill()
		time.Sleep(time.Minute)
		askAt(t, ana, api.Options{})
		expectMetric(t, ana, minority, 1)
	})
}
