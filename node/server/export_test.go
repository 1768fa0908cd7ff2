package server

// A Metric is a metric's description, for the test of the reference page.
type Metric struct {
	Name, Kind, Help string
	Labels           []string
}

// Metrics lists the node's own metrics.
func Metrics() (all []Metric) {
	for _, m := range allMetrics {
		all = append(all, Metric{m.name, m.kind, m.help, m.labels})
	}
	return all
}
