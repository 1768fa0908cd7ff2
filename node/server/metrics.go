package server

import (
	"cmp"
	"strconv"
	"time"

	"github.com/gin-gonic/gin"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"caucus/cluster/identity"
	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/team"
)

// A Metric describes one of the node's own metrics. docs/reference/metrics.md is generated from these.
type Metric struct {
	Name, Kind, Help string
	Labels           []string
}

var (
	requestsMetric = Metric{
		"caucus_http_requests_total", "counter",
		"HTTP requests, by route pattern and status code. The web UI and unknown paths have the route other.",
		[]string{"route", "code"},
	}
	durationsMetric = Metric{
		"caucus_http_request_duration_seconds", "histogram",
		"Duration of HTTP requests, except /gossip and open-ended streams, such as /events and /monitor.",
		[]string{"route"},
	}
	roundsMetric = Metric{
		"caucus_rounds_total", "counter",
		"Voting rounds for this node's clients, by status: ok, partial, minority, single, tie or unsure. " +
			"Unlike in a reply, it ignores members that were left out on purpose, as with the option here.",
		[]string{"status"},
	}
	roundSecondsMetric = Metric{
		"caucus_round_duration_seconds", "histogram",
		"Duration of those rounds.", nil,
	}
	votesMetric = Metric{
		"caucus_votes_total", "counter",
		"Each member's outcome in those rounds: ok, abstain, timeout, offline, error, busy or not asked.",
		[]string{"member", "outcome"},
	}
	membersMetric = Metric{
		"caucus_members", "gauge",
		"Members, this node included, by state: online, offline, left (shut down gracefully) or other task.",
		[]string{"state"},
	}
	joinedMetric = Metric{
		"caucus_joined", "gauge",
		"0 while this node fails to join its team, else 1.", nil,
	}
	weightMetric = Metric{
		"caucus_member_weight", "gauge",
		"Learned weight of a member. The weights add up to 1.",
		[]string{"member"},
	}
	errorMetric = Metric{
		"caucus_member_error", "gauge",
		"Mean absolute error of a member on labelled rows. Only in regression.",
		[]string{"member"},
	}
	queueMetric = Metric{
		"caucus_model_queue_depth", "gauge",
		"Requests that wait for this node's external model.", nil,
	}
	batchMetric = Metric{
		"caucus_model_batch_rows", "summary",
		"Rows per call of that model, after merging. The sum divided by the count is the mean batch size.", nil,
	}
	shedMetric = Metric{
		"caucus_model_shed_requests_total", "counter",
		"Guests' requests that were refused because that model was busy.", nil,
	}
	recordsMetric = Metric{
		"caucus_gossip_records_total", "counter",
		"Gossiped rounds received from peers, by result: accepted, duplicate, invalid or rate_limited.",
		[]string{"result"},
	}
	buildMetric = Metric{
		"caucus_build_info", "gauge",
		"Always 1. The label has the node's Caucus version.",
		[]string{"version"},
	}

	// Metrics lists the node's own metrics.
	Metrics = []Metric{
		requestsMetric, durationsMetric, roundsMetric, roundSecondsMetric, votesMetric,
		membersMetric, joinedMetric, weightMetric, errorMetric,
		queueMetric, batchMetric, shedMetric, recordsMetric, buildMetric,
	}
)

// stateLeft is a state only in the metrics. GET /members lists such a member as offline.
const stateLeft = "left"

// These label values are exported from the start, as 0. PromQL's increase() misses the event that creates a series.
var (
	roundStatuses = []string{
		api.StatusOK, api.StatusPartial, api.StatusMinority, api.StatusSingle, api.StatusTie, api.StatusUnsure,
	}
	voteOutcomes = []string{api.OK, api.Abstain, api.Timeout, api.Offline, api.Error, api.Busy, api.NotAsked}
)

func (m Metric) counter() *prometheus.CounterVec {
	return prometheus.NewCounterVec(prometheus.CounterOpts{Name: m.Name, Help: m.Help}, m.Labels)
}

func (m Metric) histogram() *prometheus.HistogramVec {
	return prometheus.NewHistogramVec(prometheus.HistogramOpts{Name: m.Name, Help: m.Help}, m.Labels)
}

// sample returns the current value of a metric that is read at each scrape.
func (m Metric) sample(kind prometheus.ValueType, value float64, labels ...string) prometheus.Metric {
	return prometheus.MustNewConstMetric(m.description(), kind, value, labels...)
}

func (m Metric) description() *prometheus.Desc {
	return prometheus.NewDesc(m.Name, m.Help, m.Labels, nil)
}

// metrics collects what GET /metrics serves. No feature values are in it.
type metrics struct {
	registry     *prometheus.Registry
	requests     *prometheus.CounterVec
	durations    *prometheus.HistogramVec
	rounds       *prometheus.CounterVec
	roundSeconds prometheus.Observer
	votes        *prometheus.CounterVec
}

func newMetrics(s *Server) *metrics {
	roundSeconds := roundSecondsMetric.histogram()
	m := &metrics{
		registry:     prometheus.NewRegistry(),
		requests:     requestsMetric.counter(),
		durations:    durationsMetric.histogram(),
		rounds:       roundsMetric.counter(),
		roundSeconds: roundSeconds.WithLabelValues(),
		votes:        votesMetric.counter(),
	}
	for _, status := range roundStatuses {
		m.rounds.WithLabelValues(status)
	}
	votes := prometheus.CollectorFunc(func(values chan<- prometheus.Metric) { m.collectVotes(s.Team.CurrentView(), values) })
	joined := prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: joinedMetric.Name, Help: joinedMetric.Help}, s.joined)
	m.registry.MustRegister(m.requests, m.durations, m.rounds, roundSeconds, votes, joined,
		prometheus.CollectorFunc(s.gauges), prometheus.CollectorFunc(s.gossipCounters),
		prometheus.CollectorFunc(s.queueMetrics),
		collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return m
}

// count is the middleware that counts and times requests.
func (m *metrics) count(c *gin.Context) {
	start := time.Now()
	c.Next()
	route := cmp.Or(c.FullPath(), "other")
	m.requests.WithLabelValues(route, strconv.Itoa(c.Writer.Status())).Inc()
	if !c.GetBool(isFeedKey) && route != "/gossip" { // these last for as long as the client stays
		m.durations.WithLabelValues(route).Observe(time.Since(start).Seconds())
	}
}

func (m *metrics) round(r *consensus.Round, status string) {
	m.rounds.WithLabelValues(status).Inc()
	m.roundSeconds.Observe(r.Elapsed.Seconds())
	for i := range r.Voters {
		if v := &r.Voters[i]; !v.NotNeeded {
			m.votes.WithLabelValues(v.Name, v.Outcome).Inc()
		}
	}
}

// collectVotes sends the vote counters, with every outcome of each current voter.
func (m *metrics) collectVotes(view *team.View, values chan<- prometheus.Metric) {
	for _, voter := range view.Asked.Voters {
		for _, outcome := range voteOutcomes {
			m.votes.WithLabelValues(voter.Name, outcome)
		}
	}
	m.votes.Collect(values)
}

func (s *Server) joined() float64 {
	if s.NotJoined != nil && s.NotJoined() {
		return 0
	}
	return 1
}

func (s *Server) gossipCounters(values chan<- prometheus.Metric) {
	stats := s.Team.Cluster.Records().Stats()
	counts := map[string]int64{"accepted": stats.Accepted, "duplicate": stats.Duplicate, "invalid": stats.Invalid, "rate_limited": stats.RateLimited}
	for result, n := range counts {
		values <- recordsMetric.sample(prometheus.CounterValue, float64(n), result)
	}
}

func (s *Server) queueMetrics(values chan<- prometheus.Metric) {
	stats := s.Team.Queue.Stats()
	values <- queueMetric.sample(prometheus.GaugeValue, float64(stats.Waiting))
	values <- prometheus.MustNewConstSummary(batchMetric.description(), stats.Calls, float64(stats.Rows), nil)
	values <- shedMetric.sample(prometheus.CounterValue, float64(stats.Shed))
}

// gauges reads the gauges at each scrape.
func (s *Server) gauges(values chan<- prometheus.Metric) {
	values <- buildMetric.sample(prometheus.GaugeValue, 1, s.Version)
	for state, n := range countMembers(s.Team.CurrentView()) {
		values <- membersMetric.sample(prometheus.GaugeValue, n, state)
	}
	for _, m := range s.Team.CurrentView().MeanWeights().Members {
		values <- weightMetric.sample(prometheus.GaugeValue, m.Weight, m.Name)
		if m.Error > 0 {
			values <- errorMetric.sample(prometheus.GaugeValue, m.Error, m.Name)
		}
	}
}

// countMembers counts each known member once, by state. The result has all states.
func countMembers(view *team.View) map[string]float64 {
	states := map[identity.ID]string{}
	for _, m := range view.Members {
		switch {
		case m.IsMailed(): // nobody waits for the author of a model file, unless view.Away has it as a teammate
			states[m.ID] = stateLeft
		case !m.Online:
			states[m.ID] = api.Offline
		case m.OtherTask != "" && !m.HasConflict:
			states[m.ID] = api.OtherTask
		default:
			states[m.ID] = api.Online
		}
	}
	for _, m := range view.Away { // view.Members drops these after ten minutes, and does not know if a lender has left
		if listed := view.Member(m.ID); listed != nil && listed.Online {
			continue
		}
		states[m.ID] = api.Offline
		if m.Left {
			states[m.ID] = stateLeft
		}
	}
	counts := map[string]float64{api.Online: 0, api.Offline: 0, stateLeft: 0, api.OtherTask: 0}
	for _, state := range states {
		counts[state]++
	}
	return counts
}
