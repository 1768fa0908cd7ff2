// Package upstream wraps an external model server as an ml.Model, so that it can vote: a Flask app, MLflow, TensorFlow
// Serving, Triton, or a notebook. The parts of the server's contract that the owner has not stated are detected by trial.
//
//	upstream  votes, keeps the server's health, and adopts a teammate's names
//	detect    sends test rows, and detects the request, the features' forms and their order
//	formats   the requests that a server may take
//	sniff     detects from the test replies where the prediction is, and what it means
//	ordering  tries whether another order of the features fits better
//	contract  the result, and the executor that follows it
//	wire      HTTP, and each kind of request
//	curl      a request that the owner has stated
//	naming    feature names and their placeholders
//
// Each of these packages imports only later ones. For language models, see package llm.
package upstream

import (
	"context"
	"time"

	"caucus/cluster/machine"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/images"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/curl"
	"caucus/node/model/upstream/detect"
	"caucus/node/model/upstream/naming"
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

	// Inspection is from detect.NewInspection, for a server that is opened only to Inspect it. Otherwise it is nil.
	Inspection *detect.Run

	isLiteral bool // no braces in the URL are a placeholder
}

// Server is an ml.Model that sends its rows to an external model server over HTTP.
type Server struct {
	app        detect.App
	known      *detect.Known
	inspection *detect.Run
	*health
	*SendCounter
}

var (
	_ ml.Detector     = (*Server)(nil)
	_ ml.Nameless     = (*Server)(nil)
	_ ml.SendReporter = (*Server)(nil)
)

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
	known, err := parseKnown(text, o)
	if err != nil {
		return nil, err
	}
	s := &Server{known: known, inspection: o.Inspection, health: &health{}, SendCounter: &SendCounter{}}
	s.app = detect.App{
		Endpoint: wire.Endpoint{URL: known.URL, Client: wire.NewClient(o.Machine, known.URL)},
		OnSend:   s.Add,
	}
	timeout := probeTimeout
	if o.Table != nil {
		timeout += detect.VerifyTimeout
	}
	if wire.WaitsOutRateLimit(ctx) {
		timeout += wire.RateLimitWait
	}
	s.Probe(ctx, timeout)
	if known, reordered, ok := s.Detected().TakeBetterOrder(); ok {
		s.known = known
		s.found.Store(reordered)
	}
	return s, nil
}

// Detected returns all that is known about the server at present. It has no format before a detection has succeeded.
func (s *Server) Detected() *detect.Detected { return s.known.With(s.found.Load()) }

// Card describes the model.
func (s *Server) Card() ml.Card { return s.Detected().Card() }

// Reads implements ml.Detector.
func (s *Server) Reads() string { return s.Detected().Reads() }

// Properties implements ml.Declarer. A notebook's model predicts for one request at a time, and any others would
// wait there in a thread each.
//
// A Server is not RowWise: nothing tells whether an app's prediction depends on the other rows of a request.
func (s *Server) Properties() ml.Properties {
	if found := s.found.Load(); found != nil && found.Traits().Serial {
		return ml.Properties{Concurrency: 1}
	}
	return ml.Properties{Concurrency: wire.MaxCalls}
}

// Named implements ml.Nameless.
func (s *Server) Named(team ml.Card) ml.Model { return s.WithNames(team) }

// WithNames returns a copy of s whose missing label, target and column names are taken from a teammate's model card.
func (s *Server) WithNames(team ml.Card) *Server {
	known := *s.known
	if !s.Card().HasTarget() {
		known.Adopted = ml.Card{} // drop the previously adopted names, which did not fit
	}
	known.Adopted = naming.WithNames(known.Adopted, team)
	named := *s
	named.known = &known
	if s.found.Load() == nil && known.Stated.Request == nil {
		named.health = &health{} // restart format detection with the new columns
		named.problem.Store(s.lastProblem())
	}
	return &named
}

// Origin returns the URL of the server without its path.
func (s *Server) Origin() string { return s.app.Scheme + "://" + s.app.Host }
