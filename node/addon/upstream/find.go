package upstream

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"time"

	"caucus/ml"
	"caucus/ml/picture"
)

// A failure is a search in which the server was there, but understood nothing.
type failure struct {
	err       error
	since, at time.Time // of the first such search, and of this one
	picky     []guess   // the formats in which it may only dislike the made-up values
	realRows  int       // how many were sent to find the format
}

// mostRealRows limits the rows that a server gets in all formats. The first may be odd, or have gaps.
const mostRealRows = 3

// isFresh reports whether it is too early to search again: that takes over 40 requests. The pause doubles.
func (f *failure) isFresh() bool {
	return time.Since(f.at) < min(max(f.at.Sub(f.since), 5*time.Second), time.Minute)
}

// find returns the format of the server. It tries all until the server has answered once.
func (s *Server) find(ctx context.Context, question ml.Row) (*guess, error) {
	if f := s.format.Load(); f != nil {
		return f, nil
	}
	// The search goes on if this question is given up, so that the next one finds the format.
	found := s.search.DoChan("", func() (any, error) {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*time.Minute)
		defer cancel()
		f, err := s.searchFormat(ctx, question)
		if err == nil {
			f.numbering, f.misfit = s.tryPictures(ctx, f)
			s.format.Store(f)
		}
		return f, err
	})
	select {
	case r := <-found:
		return r.Val.(*guess), r.Err
	case <-ctx.Done():
		return nil, fmt.Errorf("%s is slow: the node still finds out how to ask it", s.base.Host)
	}
}

// searchFormat asks with made-up rows. If the server refuses their values, it asks with the question, which may be nil.
func (s *Server) searchFormat(ctx context.Context, question ml.Row) (*guess, error) {
	columns := s.Card().Columns
	last := *cmp.Or(s.failed.Load(), &failure{since: time.Now()})
	if !last.isFresh() {
		f, picky, err := s.try(ctx, samples(columns))
		if no := asRefusal(err); no == nil || no.busy || ctx.Err() != nil {
			s.failed.Store(nil)
			return f, err
		}
		last.err, last.at, last.picky = err, time.Now(), picky
	}
	defer s.failed.Store(&last)
	if len(question) != len(columns) || last.picky == nil || last.realRows == mostRealRows {
		return nil, last.err
	}
	f, _, no := s.choose(ctx, last.picky, []ml.Row{question}) // perhaps it wants a text where we took a number
	if f != nil {
		return f, nil
	}
	if asRefusal(last.err).telling != needsCodes { // which says more
		last.err = s.notUnderstood(ctx, no)
	}
	last.picky = nil
	last.realRows++
	return nil, last.err
}

// try finds out what the server says about itself, and asks in each format.
func (s *Server) try(ctx context.Context, rows []ml.Row) (_ *guess, picky []guess, _ error) {
	switch c, err := findCard(ctx, s.base); {
	case err == nil:
		if !c.card.Predicts() { // a notebook leaves the labels of its pictures to the node
			c.card.Labels = s.given.Labels
		}
		return &guess{format: c, columns: c.card.Columns, width: len(c.card.Columns)}, nil, nil
	case asRefusal(err) == nil || asRefusal(err).busy:
		return nil, nil, err // the server is away
	}
	columns := s.Card().Columns
	if s.Card().TakesFile() {
		return s.tryUploads(ctx, nil)
	}
	all := slices.Concat(findGradio(ctx, s.base), described(ctx, s.base, columns), findModel(ctx, s.base))
	best, picky, reason := s.choose(ctx, withFixedFields(s.base.URL, append(all, guesses(columns, findServing(ctx, s.base))...)), rows)
	wantsPicture := best != nil && len(best.fields) == 1 && isPictureField(best.fields[0].Name)
	if isNumbered(columns) && (wantsPicture || best == nil && !reason.busy) { // nobody has said that it is about a table
		forPictures, _, _ := s.tryUploads(ctx, nil)
		best = cmp.Or(forPictures, best)
	}
	if best != nil {
		return best, nil, nil
	}
	if !reason.busy {
		reason = cmp.Or(s.wantsCodes(ctx, picky, rows), reason)
	}
	return nil, picky, s.notUnderstood(ctx, reason)
}

func (s *Server) notUnderstood(ctx context.Context, no *refusal) error {
	return fmt.Errorf("%s answers, but not like a model server: %w", s.base.Host, s.advise(ctx, no))
}

// choose returns a format that works, or those that a route has refused and the most telling refusal. It prefers one
// with different answers to different rows: a server that does not understand may answer for its default values.
func (s *Server) choose(ctx context.Context, all []guess, rows []ml.Row) (_ *guess, refused []guess, reason *refusal) {
	var same, picky *guess
	learnt := s.Card().TakesFile() // then no columns are to be learnt
	for i := 0; i < len(all); i++ {
		g := all[i]
		differ, err := s.test(ctx, &g, rows)
		if err == nil && (differ || len(rows) == 1 || g.fields != nil) {
			return &g, nil, nil
		}
		if err == nil {
			same = cmp.Or(same, &g)
			continue
		}
		// Some programs crash on a question that they do not expect, and go on.
		no := cmp.Or(asRefusal(err), &refusal{reason: err.Error()})
		if no.busy || ctx.Err() != nil {
			return nil, nil, no
		}
		if no.telling != notHere || no.status == 0 {
			refused = append(refused, all[i])
		}
		if g.wantsRealRows(no) {
			picky = cmp.Or(picky, &g)
		}
		if g.fields != nil && no.telling > notHere {
			no.telling = max(no.telling, inWords) // it was asked as it wants to be
		}
		if reason == nil || no.telling > reason.telling {
			reason = no
		}
		if len(no.missing) > 1 && !learnt { // FastAPI names all fields that it wants
			learnt = true
			_, isPost := g.format.(body)
			next := format(body{})
			if no.inURL {
				next = query{post: isPost}
			}
			all = slices.Insert(all, i+1, withFixedFields(s.base.URL, []guess{byName(next, no.missing, s.Card().Columns)})...)
		}
	}
	return cmp.Or(picky, same), refused, reason
}

// wantsRealRows reports whether a server was asked as it describes, and may only dislike the made-up values.
func (g guess) wantsRealRows(no *refusal) bool {
	if g.fields == nil || no.missing != nil {
		return false
	}
	guessed := slices.ContainsFunc(g.fields, func(f field) bool { return f.Required && f.Schema.Type == "string" && f.Schema.Enum == nil })
	return no.status == http.StatusUnprocessableEntity || no.status == http.StatusBadRequest ||
		guessed && (no.status == http.StatusInternalServerError || no.status == 0 && no.telling == inWords)
}

// advise says what to do about a server that does not say what is wrong.
func (s *Server) advise(ctx context.Context, no *refusal) error {
	if no.telling == inWords && no.status == http.StatusBadRequest && s.base.RawQuery == "" {
		return fmt.Errorf("%w. If it wants a fixed field beside the row, add it to the URL, as in ?model=small", no)
	}
	if no.telling > wordless || no.status == 0 || no.busy {
		return no
	}
	home := *s.base.URL
	home.Path = "/"
	if _, err := s.base.send(ctx, home.String(), "", nil); asRefusal(err) != nil && asRefusal(err).hasForm {
		return err
	}
	if no.telling == notHere {
		return refuse("it takes no row at %s. Write the path of your app in the URL, such as %s://%s/api/iris",
			cmp.Or(s.base.Path, "/predict"), home.Scheme, home.Host)
	}
	const advice = "If it wants other columns, name them with --feature-names or --data"
	if isNumbered(s.Card().Columns) { // nobody has said that it is about a table
		return fmt.Errorf("%w. If it takes a picture, call its field file or image. %s", no, advice)
	}
	return fmt.Errorf("%w. %s", no, advice)
}

// test reports whether the server gives different answers to the rows. It is an error if one
// has no answer.
func (s *Server) test(ctx context.Context, g *guess, rows []ml.Row) (differ bool, err error) {
	if own := s.Card().Columns; len(g.columns) > 0 && (len(g.columns) != len(rows[0]) || common(own, g.columns) > 0 && !sameOrder(own, g.columns)) {
		rows = samples(g.columns)
	}
	g.width = len(rows[0])
	card := s.cardOf(g)
	var first answer
	for i, row := range rows {
		row = slices.Clone(row)
		for j, f := range g.fields {
			row[j] = f.Schema.allowed(row[j], i > 0)
		}
		s.Add(1)
		said, err := g.ask(ctx, s.base, []ml.Row{row})
		if err != nil {
			return false, err
		}
		a, err := read(said[0], card)
		if err != nil {
			return false, err
		}
		anyIndex := numbering{card.Labels, card.TakesFile()} // tryPictures finds the right one
		if p := anyIndex.named(a).fitting(card); p.Abstain != "" && card.Predicts() {
			return false, &refusal{reason: p.Abstain, telling: wrongName}
		}
		if i == 0 {
			first = a
		}
		differ = differ || !reflect.DeepEqual(a, first)
	}
	// Without labels, it cannot be told from an error. The node asks again when it has some.
	if isSentence := strings.ContainsAny(first.label, " '"); isSentence && !card.Predicts() && g.fields == nil && (!differ || len(first.label) > 60) {
		return false, refuse("the server answers %.200q", first.label)
	}
	return differ, nil
}

// samples returns two rows that should have different labels: a small and a large flower, or the
// smallest and the largest values if they are known.
func samples(columns []ml.Column) []ml.Row {
	small, large := make(ml.Row, len(columns)), make(ml.Row, len(columns))
	for i, c := range columns {
		switch {
		case c.Picture:
			small[i], large[i] = picture.Sample(), picture.Sample()
		case len(c.Values) > 0:
			small[i], large[i] = ml.Text(c.Values[0]), ml.Text(c.Values[len(c.Values)-1])
		case c.Text:
			small[i], large[i] = ml.Text("a"), ml.Text("b")
		case c.Min < c.Max:
			small[i], large[i] = ml.Number(c.Min), ml.Number(c.Max)
		default:
			small[i] = ml.Number([]float64{5.1, 3.5, 1.4, 0.2}[i%4])
			large[i] = ml.Number([]float64{6.3, 3.3, 6.0, 2.5}[i%4])
		}
	}
	return []ml.Row{small, large}
}
