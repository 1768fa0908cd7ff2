package server

import (
	"cmp"
	"strconv"
	"time"

	"github.com/gin-gonic/gin"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"caucus/node/consensus"
)

// metrics are the figures of GET /metrics. No feature values are in them.
type metrics struct {
	registry     *prometheus.Registry
	requests     *prometheus.CounterVec
	durations    *prometheus.HistogramVec
	rounds       *prometheus.CounterVec
	roundSeconds prometheus.Histogram
	votes        *prometheus.CounterVec
}

func newMetrics(s *Server) *metrics {
	counter := func(name, help string, labels ...string) *prometheus.CounterVec {
		return prometheus.NewCounterVec(prometheus.CounterOpts{Name: "caucus_" + name, Help: help}, labels)
	}
	m := &metrics{
		registry:     prometheus.NewRegistry(),
		requests:     counter("http_requests_total", "HTTP requests.", "route", "code"),
		durations:    prometheus.NewHistogramVec(prometheus.HistogramOpts{Name: "caucus_http_request_duration_seconds", Help: "How long HTTP requests took."}, []string{"route"}),
		rounds:       counter("rounds_total", "Questions to all members.", "status"),
		roundSeconds: prometheus.NewHistogram(prometheus.HistogramOpts{Name: "caucus_round_duration_seconds", Help: "How long a joint answer took."}),
		votes:        counter("votes_total", "What members did with questions.", "member", "outcome"),
	}
	build := prometheus.NewGauge(prometheus.GaugeOpts{Name: "caucus_build_info", Help: "The version of this program.", ConstLabels: prometheus.Labels{"version": s.Version}})
	build.Set(1)
	m.registry.MustRegister(m.requests, m.durations, m.rounds, m.roundSeconds, m.votes, build,
		prometheus.CollectorFunc(s.gauges), prometheus.CollectorFunc(s.gossipCounters),
		collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return m
}

// count is the middleware that counts and times requests.
func (m *metrics) count(c *gin.Context) {
	start := time.Now()
	c.Next()
	route := cmp.Or(c.FullPath(), "other")
	m.requests.WithLabelValues(route, strconv.Itoa(c.Writer.Status())).Inc()
	if route != "/events" && route != "/gossip" { // streams would distort the durations
		m.durations.WithLabelValues(route).Observe(time.Since(start).Seconds())
	}
}

func (m *metrics) round(r *consensus.Round) {
	m.rounds.WithLabelValues(r.Status()).Inc()
	m.roundSeconds.Observe(r.Elapsed.Seconds())
	for name, outcome := range r.Outcomes {
		m.votes.WithLabelValues(name, outcome).Inc()
	}
}

var (
	membersGauge   = prometheus.NewDesc("caucus_members", "Members by state.", []string{"state"}, nil)
	errorGauge     = prometheus.NewDesc("caucus_member_error", "How far off a member's numbers are, on average, on labelled rows.", []string{"member"}, nil)
	recordsCounter = prometheus.NewDesc("caucus_gossip_records_total", "Gossiped rounds that came from peers, by result.", []string{"result"}, nil)
	weightGauge    = prometheus.NewDesc("caucus_member_weight", "The weight of a member, learnt from labels.", []string{"member"}, nil)
)

func (s *Server) gossipCounters(values chan<- prometheus.Metric) {
	stats := s.Team.Cluster.Records().Stats()
	counts := map[string]int64{"accepted": stats.Accepted, "duplicate": stats.Duplicate, "invalid": stats.Invalid, "rate_limited": stats.RateLimited}
	for result, n := range counts {
		values <- prometheus.MustNewConstMetric(recordsCounter, prometheus.CounterValue, float64(n), result)
	}
}

// gauges reads the gauges when somebody asks for them.
func (s *Server) gauges(values chan<- prometheus.Metric) {
	count := map[string]float64{}
	for _, m := range s.Recent.Members(s.Team.Now()) {
		count[m.State]++
	}
	for state, n := range count {
		values <- prometheus.MustNewConstMetric(membersGauge, prometheus.GaugeValue, n, state)
	}
	for _, m := range s.Team.Now().Weights.Members {
		values <- prometheus.MustNewConstMetric(weightGauge, prometheus.GaugeValue, m.Weight, m.Name)
		if m.Error > 0 {
			values <- prometheus.MustNewConstMetric(errorGauge, prometheus.GaugeValue, m.Error, m.Name)
		}
	}
}
