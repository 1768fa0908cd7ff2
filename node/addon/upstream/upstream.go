// Package upstream lets model servers vote: a Flask app, MLflow, TensorFlow Serving, Triton, or a
// notebook. Language models have the room llm below it.
package upstream

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sync/singleflight"

	"caucus/cluster/machine"
	"caucus/ml"
	"caucus/ml/picture"
)

// Options say what the server cannot tell.
type Options struct {
	Target   string         // the name of the column that it predicts
	Labels   []string       // in the order of its class numbers
	Number   *ml.NumberCard // in place of Labels, if it predicts a number
	Columns  []ml.Column    // in its order
	Ordered  bool           // its owner has said so; else they may be in that of a table
	Pictures []picture.File // that it has learnt from

	Machine *machine.Machine // that calls it; by default this computer
}

// Server is a model server of somebody else.
type Server struct {
	base     site
	given    ml.Card // what the options say
	names    ml.Card // of its cluster: only labels, columns and target
	ordered  bool    // the given columns are known to be in its order
	pictures []picture.File
	*state
	*Sent
}

type state struct {
	format  atomic.Pointer[guess] // nil until the server has answered
	search  singleflight.Group
	problem atomic.Value // a string: why it does not answer just now
	failed  atomic.Pointer[failure]
}

// Open returns the model behind a URL such as http://localhost:5000. The error is about the URL
// and the options only: a server that is away now votes as soon as it is there. Notes says so.
func Open(ctx context.Context, address string, o Options) (*Server, error) {
	base, err := ParseURL(address)
	if err != nil {
		return nil, err
	}
	s := &Server{base: site{base, NewClient(o.Machine)}, ordered: o.Ordered, pictures: o.Pictures, state: &state{}, Sent: &Sent{}}
	s.given = ml.Card{Kind: "server", Target: o.Target, Labels: o.Labels, Number: o.Number, Columns: o.Columns, Asks: OtherHost(base)}
	if len(o.Columns) == 0 {
		s.given.Columns = columnsOf(numbered("feature", 0, 4)) // most likely it is about Iris
	}
	s.Look(ctx, 20*time.Second)
	return s, nil
}

// Look asks a server that was away until now. Then Card may change.
func (s *Server) Look(ctx context.Context, patience time.Duration) {
	if s.format.Load() != nil || s.failed.Load() != nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	_, err := s.find(ctx, nil)
	s.note(ctx, err)
}

// Card describes the model.
func (s *Server) Card() ml.Card { return s.cardOf(s.format.Load()) }

// cardOf describes the model if the server has this format; nil if it has not answered. What the server says of itself
// comes first, then the options, then the names of the cluster if they fit.
func (s *Server) cardOf(f *guess) ml.Card {
	card, names := s.given, s.names
	if f == nil {
		return WithNames(card, names)
	}
	if c, ok := f.format.(caucus); ok {
		card = c.card
		card.Asks = cmp.Or(s.given.Asks, card.Asks) // a node on this machine may pass rows on
	} else if f.columns != nil && !canName(card.Columns, f.columns) {
		card.Columns = f.columns
		if slices.Equal(ml.Names(f.columns), ml.Names(names.Columns)) {
			card.Columns = names.Columns // they say more, such as typical values
		}
	}
	card.Kind = f.kind()
	if f.most() == 1 && card.Asks != "" {
		card.MaxRows = 100 // each row is a request, and tunnels have few of them
	}
	fit := common(card.Columns, names.Columns) > 0 || len(names.Columns) == 0
	if _, tensors := f.format.(openInference); tensors || isNumbered(card.Columns) { // these names say nothing
		fit = fit || len(card.Columns) == len(names.Columns)
	}
	if !fit {
		return card
	}
	return WithNames(card, names)
}

// canName reports whether these can be our names for the columns of a server. If only some are the same, the others may
// be at another place.
func canName(names, columns []ml.Column) bool {
	return len(names) == len(columns) && !isNumbered(names) && (common(names, columns) == 0 || sameOrder(names, columns))
}

func sameOrder(a, b []ml.Column) bool {
	return slices.EqualFunc(a, b, func(a, b ml.Column) bool { return ml.ColumnKey(a.Name) == ml.ColumnKey(b.Name) })
}

// Notes says what people should know about the server just now.
func (s *Server) Notes() []string {
	if problem, _ := s.problem.Load().(string); problem != "" {
		return []string{problem}
	}
	if f := s.format.Load(); f != nil && f.misfit != "" {
		return []string{f.misfit}
	}
	if pairing := s.pairing(); pairing != "" && !s.ordered {
		return []string{pairing}
	}
	return nil
}

func (s *Server) note(ctx context.Context, err error) {
	switch {
	case err == nil:
		s.problem.Store("")
	case !errors.Is(ctx.Err(), context.Canceled): // else nobody waited for the answer
		s.problem.Store(err.Error())
	}
}

// Named implements Nameless.
func (s *Server) Named(team ml.Card) ml.Model {
	named := *s
	if !s.Card().Predicts() {
		named.names = ml.Card{} // those of before did not fit
	}
	named.names = WithNames(named.names, team)
	if s.format.Load() == nil {
		named.state = &state{} // search again, with the new columns
		named.problem.Store(strings.Join(s.Notes(), ""))
	}
	return &named
}

// WithNames fills in what a card lacks.
func WithNames(card, names ml.Card) ml.Card {
	if !card.Predicts() {
		if card.Labels = names.Labels; names.Number != nil {
			card.Number = &ml.NumberCard{} // nobody knows how good this model is
		}
	}
	sameTask := slices.Equal(card.Labels, names.Labels) && (card.Number == nil) == (names.Number == nil)
	if card.Target == "" && sameTask { // else the names may be those of another task
		card.Target = names.Target
	}
	if isNumbered(card.Columns) && len(names.Columns) > 0 {
		card.Columns = names.Columns
	}
	return card
}

// Origin returns the URL of the server without its path.
func (s *Server) Origin() string { return s.base.Scheme + "://" + s.base.Host }
