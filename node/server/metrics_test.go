package server_test

import (
	"flag"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/node"
	"caucus/node/nodetest"
	"caucus/node/server"
	"caucus/tests/simulation"
)

var update = flag.Bool("update", false, "rewrite the generated reference page")

const metricsHeader = `# Metrics

<!-- Generated from node/server/metrics.go by "make docs". Do not edit. -->

Every node serves Prometheus metrics at ~GET /metrics~. The bearer token is the node's password, or a read-only token that opens no other route:

~~~text
curl -H "Authorization: Bearer $(caucus invite --metrics-token)" http://localhost:5001/metrics
~~~

These metrics count each request to all members as a round, also a batch, which ~caucus rounds~ does not list. The [HTTP reference](http-api.md#reply-fields) explains each ~status~ and ~outcome~. A guest is a client without the password. The series of each ~state~, ~status~, ~outcome~ and ~result~ start at 0; others appear with their first value. No label holds a feature value.

| Name | Type | Labels | Description |
| --- | --- | --- | --- |
`

const metricsFooter = "\nThe node also exports the standard `go_*` and `process_*` metrics of the Prometheus Go client.\n"

func TestMetricsReference(t *testing.T) {
	const path = "../../docs/reference/metrics.md"
	page := strings.ReplaceAll(metricsHeader, "~", "`")
	for _, m := range server.Metrics {
		labels := ""
		if m.Labels != nil {
			labels = "`" + strings.Join(m.Labels, "`, `") + "`"
		}
		page += fmt.Sprintf("| `%s` | %s | %s | %s |\n", m.Name, m.Kind, labels, m.Help)
	}
	page += metricsFooter
	if *update {
		must.NoError(t, os.WriteFile(path, []byte(page), 0o644))
	}
	if saved, err := os.ReadFile(path); err != nil || string(saved) != page {
		t.Errorf("%s is out of date: run make docs (error: %v)", path, err)
	}
}

func TestServedMetricsAreDocumented(t *testing.T) { simulation.Run(t, testServedMetricsAreDocumented) }

func testServedMetricsAreDocumented(t *simulation.T) {
	n := start(t, node.Config{Name: "ana"})
	password := nodetest.Password(n)
	ask(t, n, "GET", "/consensus?Age=60", "")
	ask(t, n, "GET", "/weights", "", "Authorization: Bearer "+password) // waits for the weights
	_, text := ask(t, n, "GET", "/metrics", "", "Authorization: Bearer "+password)
	served := regexp.MustCompile(`(?m)^# TYPE caucus_.*`).FindAllString(text, -1)
	var documented []string
	for _, m := range server.Metrics {
		if m.Name != "caucus_member_error" { // only in regression
			documented = append(documented, "# TYPE "+m.Name+" "+m.Kind)
		}
	}
	slices.Sort(served)
	if slices.Sort(documented); !slices.Equal(served, documented) {
		t.Errorf("served:\n%s\ndocumented:\n%s", strings.Join(served, "\n"), strings.Join(documented, "\n"))
	}
}
