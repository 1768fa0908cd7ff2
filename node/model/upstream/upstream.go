// Package upstream wraps an external model server as an ml.Model, so that it can vote: a Flask app, MLflow, TensorFlow
// Serving, Triton, or a notebook. It detects by trial the parts of the server's contract that the owner has not stated.
//
//	upstream  sends test rows, and detects the request, the features' forms and their order
//	sniff     detects from the test replies where the prediction is, and what it means
//	contract  the result, and the executor that follows it
//	wire      HTTP, and each kind of request
//	curl      a request that the owner has stated
//
// Each of these packages imports only later ones. For language models, see package llm.
package upstream

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/singleflight"

	"caucus/cluster/machine"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/images"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/curl"
	"caucus/node/model/upstream/formats"
	"caucus/node/model/upstream/naming"
	"caucus/node/model/upstream/ordering"
	"caucus/node/model/upstream/wire"
)

// Options describe the model, for servers that cannot describe it themselves.
type Options struct {
	Target  string            // name of the column that the model predicts
	Labels  []string          // class names, in the order of the model's class indexes
	Number  *ml.NumberCard    // set instead of Labels for a regression model
	Columns []ml.Column       // input columns, in the order that the model expects
	Ordered bool              // the user gave the order of Columns; if false, it may just be a table's order
	Images  []images.File     // the model's training pictures
	Table   *dataset.Dataset  // the model's training table, or nil
	Reply   contract.Settings // what the owner has stated about replies

	Machine *machine.Machine // provides the network connections; nil means this computer

	isLiteral bool // no braces in the URL are a placeholder
}

// Server is an ml.Model that sends its rows to an external model server over HTTP.
type Server struct {
	base        wire.Endpoint
	stated      statement
	given       ml.Card // the card built from Options
	names       ml.Card // labels, columns and target adopted from a teammate
	ordered     bool    // given.Columns are known to be in the order that the server expects
	images      []images.File
	table       *dataset.Dataset
	tableInputs func() []ml.Input
	*state
	*SendCounter
}

// state holds the mutable fields of a Server, which its copies share (see Named and Pair).
type state struct {
	format   atomic.Pointer[candidate] // the detected request format; nil until detection succeeds
	search   singleflight.Group
	problem  atomic.Value // string: the error of the last request, or "" if it succeeded
	failed   atomic.Pointer[failure]
	attempts atomic.Pointer[attemptLog] // of the first search; see Inspect

	outages atomic.Int64              // health.outages when the format was detected
	refused atomic.Pointer[candidate] // a format whose route or method the server has refused since
	isTrial bool                      // the format is being verified, and is never detected again
	retries sync.Map                  // the *state for each teammate's features and classes; see withNamesOf
}

const probeTimeout = 20 * time.Second

// Open returns the model behind a URL, a curl command or @FILE. It fails only if what was stated is invalid. An
// unreachable server is reported by Notes, and votes as soon as it is up.
func Open(ctx context.Context, source string, o Options) (*Server, error) {
	text, err := curl.Load(source)
	if err != nil {
		return nil, err
	}
	s, err := connect(ctx, text, o)
	if err != nil {
		return nil, err
	}
	return s.orWithLiteralBraces(ctx, text, o), nil
}

func connect(ctx context.Context, text string, o Options) (*Server, error) {
	stated, base, err := parseStatement(text, o)
	if err != nil {
		return nil, err
	}
	if stated.request != nil {
		o.Columns = stated.request.columns
		o.Ordered = true
	}
	s := &Server{base: wire.Endpoint{URL: base, Client: wire.NewClient(o.Machine, base)}, ordered: o.Ordered, images: o.Images, state: &state{}, SendCounter: &SendCounter{}}
	s.stated = stated
	s.given = ml.Card{Kind: "server", Target: o.Target, Labels: o.Labels, Number: o.Number, Columns: o.Columns, Asks: wire.RemoteHost(base)}
	if len(o.Columns) == 0 {
		s.given.Columns = naming.Placeholders(4) // assume the four Iris features, the most common case
	}
	timeout := probeTimeout
	if o.Table != nil {
		s.table, s.tableInputs = o.Table, sync.OnceValue(o.Table.Inputs)
		timeout += verifyTimeout
	}
	if wire.WaitsOutRateLimit(ctx) {
		timeout += wire.RateLimitWait
	}
	s.Probe(ctx, timeout)
	if f := s.format.Load(); f != nil && f.betterOrder != nil && !naming.IsNumbered(f.Columns) {
		// Pairing inputs that have other names was a guess, so take the better one while nobody has seen the card.
		s.given.Columns = f.betterOrder
		f.order, f.betterOrder = ordering.Right, nil
	}
	return s, nil
}

// Probe tries to detect the format of a server that has been unreachable so far. Card may change as a result.
func (s *Server) Probe(ctx context.Context, timeout time.Duration) {
	if s.format.Load() != nil || s.lastFailure() != nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	_, err := s.detectFormat(ctx, nil)
	s.recordError(ctx, err)
}

// Card describes the model.
func (s *Server) Card() ml.Card { return s.cardOf(s.format.Load()) }

// cardOf returns the model card, assuming the request format f, which is nil before detection. Its sources are, in order of
// precedence: the server's own description, the Options, and the card of a teammate with matching columns.
func (s *Server) cardOf(f *candidate) ml.Card {
	card, names := s.given, s.names
	if s.stated.request != nil {
		f = &candidate{Candidate: formats.Candidate{Format: &wire.CurlFormat{}}, width: len(card.Columns)} // the card needs no detection
	}
	if f == nil {
		return naming.WithNames(card, names)
	}
	if own, ok := f.OwnCard(); ok {
		card = own
		card.Asks = cmp.Or(s.given.Asks, card.Asks) // the host that gets the rows; a local Caucus node may forward them to one
	} else if f.Columns != nil {
		card.Columns = f.PairColumns(card.Columns)
		if naming.IsNumbered(s.given.Columns) && slices.Equal(ml.Names(f.Columns), ml.Names(names.Columns)) {
			card.Columns = names.Columns // the teammate's columns have more detail, such as typical values
		}
	} else if naming.IsNumbered(card.Columns) {
		card.Columns = naming.Placeholders(f.width)
	}
	card.Kind = f.Kind()
	card.IgnoresInput = card.IgnoresInput || f.ignoresRow
	if f.BatchSize() == 1 && card.Asks != "" {
		card.MaxRows = 100 // each row costs a request, and tunnels such as ngrok limit requests
	}
	hasGenericNames := f.Traits().GenericNames && len(card.Columns) == len(names.Columns)
	if !hasGenericNames && !naming.CanTakeNames(card, names) {
		return card
	}
	return naming.WithNames(card, names)
}

// Notes returns the server's current error, or else the warnings about its setup.
func (s *Server) Notes() []string { return append(s.findings(), s.stated.notes...) }

func (s *Server) findings() []string {
	if problem, _ := s.problem.Load().(string); problem != "" {
		return []string{problem}
	}
	f := s.format.Load()
	if f == nil {
		return nil
	}
	if f.warning != "" {
		return []string{f.warning}
	}
	notes := s.warnings(f)
	for i := range notes {
		notes[i] = s.redactMessage(notes[i])
	}
	return notes
}

func (s *Server) recordError(ctx context.Context, err error) {
	switch {
	case err == nil:
		s.problem.Store("")
	case !errors.Is(ctx.Err(), context.Canceled): // a cancelled request does not count as a server failure
		s.problem.Store(s.redactMessage(err.Error()))
	}
}

// Named implements ml.Nameless.
func (s *Server) Named(team ml.Card) ml.Model { return s.WithNames(team) }

// WithNames returns a copy of s whose missing label, target and column names are taken from a teammate's model card.
func (s *Server) WithNames(team ml.Card) *Server {
	named := *s
	if !s.Card().HasTarget() {
		named.names = ml.Card{} // drop the previously adopted names, which did not fit
	}
	named.names = naming.WithNames(named.names, team)
	if s.format.Load() == nil && s.stated.request == nil {
		named.state = &state{} // restart format detection with the new columns
		named.problem.Store(strings.Join(s.findings(), ""))
	}
	return &named
}

// Origin returns the URL of the server without its path.
func (s *Server) Origin() string { return s.base.Scheme + "://" + s.base.Host }
