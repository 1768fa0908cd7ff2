package upstream

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"caucus/ml"
	"caucus/ml/picture"
)

// A failure records a format detection in which the server was reachable, but refused every format.
type failure struct {
	err       error
	since, at time.Time   // times of the first and the latest failed detection
	retryable []candidate // formats that may have failed only because of the synthetic values
	realRows  int         // number of real rows sent so far to detect the format
	outages   int64       // health.outages after the latest detection
	isFinal   bool        // only a restart of the server or the node can help
}

// maxRealRows limits the real rows used for format detection. One is too few: it may be unusual or have missing values.
const maxRealRows = 3

// inBackoff reports whether it is too early to repeat the detection, which takes over 40 requests. The delay is the time from
// the first failure to the latest, so it doubles with each attempt. It is at least 5 s and at most a minute.
func (f *failure) inBackoff() bool {
	return f.isFinal || time.Since(f.at) < min(max(f.at.Sub(f.since), 5*time.Second), time.Minute)
}

// detectFormat returns the server's cached request format. It searches for it if there is none, or the server may have changed.
func (s *Server) detectFormat(ctx context.Context, question ml.Row) (*candidate, error) {
	if f := s.currentFormat(); f != nil {
		return f, nil
	}
	// The search continues if the caller cancels, so that the next request can use its result.
	found := s.search.DoChan("", func() (any, error) {
		if f := s.currentFormat(); f != nil { // another search has just ended
			return f, nil
		}
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*time.Minute)
		defer cancel()
		f, err := s.findFormat(ctx, question)
		if err == nil {
			s.format.Store(f)
			s.failed.Store(nil)
			s.refused.Store(nil)
			s.outages.Store(s.base.health.outages.Load())
		}
		if err == nil || s.format.Load() != nil {
			s.recordError(ctx, err) // the caller may have given up
		}
		return f, err
	})
	select {
	case r := <-found:
		return r.Val.(*candidate), r.Err
	case <-ctx.Done():
		return nil, fmt.Errorf("%s is slow: its request format is still being detected", s.base.Host)
	}
}

// findFormat detects and verifies the request format.
func (s *Server) findFormat(ctx context.Context, question ml.Row) (*candidate, error) {
	if old := s.format.Load(); old != nil {
		return s.findFormatAgain(ctx, old, question)
	}
	f, err := s.searchFormat(ctx, question)
	if err == nil {
		s.verify(ctx, f)
	}
	return f, err
}

// lastFailure returns the latest failed detection, or nil if there is none, or the server has restarted since.
func (s *Server) lastFailure() *failure {
	last := s.failed.Load()
	if last != nil && last.outages != s.base.health.outages.Load() && !s.IsDown() {
		return nil
	}
	return last
}

// searchFormat finds a request format that the server accepts. It tries synthetic rows first, then the user's row, if any.
func (s *Server) searchFormat(ctx context.Context, question ml.Row) (*candidate, error) {
	columns := s.Card().Columns
	last := *cmp.Or(s.lastFailure(), &failure{since: time.Now()})
	if !last.inBackoff() {
		f, retryable, err := s.tryFormats(ctx, samples(columns))
		if no := asRefusal(err); no == nil || no.busy || ctx.Err() != nil {
			s.failed.Store(nil)
			return f, err
		}
		last.err, last.at, last.retryable = err, time.Now(), retryable
		last.outages = s.base.health.outages.Load()
	}
	defer s.failed.Store(&last)
	if len(question) != len(columns) || last.retryable == nil || last.realRows == maxRealRows {
		return nil, last.err
	}
	f, _, no := s.choose(ctx, last.retryable, []ml.Row{question}) // retry with the real row: a synthetic value may have had the wrong type
	if f != nil {
		return f, nil
	}
	if asRefusal(last.err).kind != needsCodes { // an earlier "encode categories as numbers" error is more helpful, so keep it
		last.err = s.notUnderstood(ctx, no)
	}
	last.retryable = nil
	last.realRows++
	return nil, last.err
}

// tryFormats sends rows in each format that the server describes, then in the common ones, and returns one that works. On
// failure, retryable lists the formats that may still work with other values.
func (s *Server) tryFormats(ctx context.Context, rows []ml.Row) (_ *candidate, retryable []candidate, _ error) {
	switch c, err := findCard(ctx, s.base); {
	case err == nil:
		if !c.card.Predicts() { // a notebook's picture model may lack labels; use those from Options
			c.card.Labels = s.given.Labels
		}
		return &candidate{format: c, columns: c.card.Columns, width: len(c.card.Columns)}, nil, nil
	case asRefusal(err) == nil || asRefusal(err).busy:
		return nil, nil, err // the server is unreachable or busy
	}
	columns := s.Card().Columns
	if s.Card().TakesFile() {
		return s.tryUploads(ctx, nil)
	}
	spellings := s.spellings()
	all := slices.Concat(
		findGradio(ctx, s.base),
		findOpenAPI(ctx, s.base, columns),
		findOpenInference(ctx, s.base, spellings),
		commonFormats(spellings, findServing(ctx, s.base)),
	)
	best, retryable, reason := s.choose(ctx, withFixedFields(s.base.URL, all), rows)
	if best == nil && !reason.busy && !s.isSentAsParsed(rows[0]) {
		best, _, _ = s.choose(ctx, withForm(asParsed, retryable), rows)
	}
	if best == nil && !reason.busy && slices.ContainsFunc(columns, s.mayBeText) {
		best, _, _ = s.choose(ctx, withForm(asText, retryable), rows)
	}
	wantsPicture := best != nil && len(best.fields) == 1 && isPictureField(best.fields[0].Name)
	if isNumbered(columns) && (wantsPicture || best == nil && !reason.busy) { // no column names, so it may take pictures
		forPictures, _, _ := s.tryUploads(ctx, nil)
		best = cmp.Or(forPictures, best)
	}
	if best != nil {
		return best, nil, nil
	}
	if reason.status == 0 && reason.kind == noRoute && s.IsDown() {
		return nil, nil, errors.New(reason.reason)
	}
	if !reason.busy {
		reason = cmp.Or(s.wantsCodes(ctx, retryable, rows), reason)
	}
	return nil, retryable, s.notUnderstood(ctx, reason)
}

func (s *Server) notUnderstood(ctx context.Context, no *refusal) error {
	return fmt.Errorf("%s responds, but not like a model server: %w", s.base.Host, s.advise(ctx, no))
}

// choose tries the request formats and returns one that works. It prefers one that gets different answers for different
// rows, because a server may ignore unknown fields and predict from its defaults. If none works, it returns the formats
// whose URL exists but rejected the request, and the most informative error.
func (s *Server) choose(ctx context.Context, all []candidate, rows []ml.Row) (_ *candidate, refused []candidate, reason *refusal) {
	var same []*candidate
	var retryable *candidate
	ignoreFieldErrors := s.Card().TakesFile() // once true, field names in error replies are ignored; a picture model needs none
	for i := 0; i < len(all); i++ {
		g := all[i]
		differ, err := s.test(ctx, &g, rows)
		if err == nil && (differ || len(rows) == 1 || g.fields != nil) {
			return &g, nil, nil
		}
		if err == nil {
			same = append(same, &g)
			continue
		}
		// Treat a network error as a refusal: some servers drop the connection on an unexpected request, but keep running.
		no := cmp.Or(asRefusal(err), &refusal{reason: err.Error()})
		if no.busy || ctx.Err() != nil {
			return nil, nil, no
		}
		if no.kind != noRoute || no.status == 0 {
			refused = append(refused, all[i])
		}
		if g.wantsRealRows(no) {
			retryable = cmp.Or(retryable, &g)
		}
		if g.fields != nil && no.kind > noRoute {
			no.kind = max(no.kind, explained) // rank this error higher: the request followed the server's own schema
		}
		if reason == nil || no.kind > reason.kind {
			reason = no
		}
		if next := g.describedBy(no, s.Card().Columns); next != nil && !ignoreFieldErrors {
			ignoreFieldErrors = true
			all = slices.Insert(all, i+1, withFixedFields(s.base.URL, next)...)
		}
	}
	if retryable != nil {
		return retryable, refused, reason
	}
	best := s.chooseAmongConstant(ctx, same)
	if best != nil && reason != nil && reason.kind == wrongLabel {
		if ignores, _ := s.ignoresInvalidRow(ctx, best); ignores { // the server reads only the format that got an unknown class
			return nil, refused, reason
		}
	}
	return best, refused, reason
}

// describedBy returns the format to try next if the refusal of f lists the fields, as those of FastAPI and MLflow do.
func (f candidate) describedBy(no *refusal, own []ml.Column) []candidate {
	m, isMLflow := f.format.(mlflow)
	switch {
	case isMLflow && no.signature != nil:
		return []candidate{m.withSignature(no.signature, own)}
	case len(no.missing) < 2:
		return nil
	case no.inURL:
		return []candidate{byName(query{post: is[jsonBody](&f)}, no.missing, own)}
	}
	return []candidate{byName(jsonBody{}, no.missing, own)}
}

// chooseAmongConstant returns the most plausible of the formats that got one answer for all rows, or nil if there are none.
// It prefers one whose values the server reads, and then one with the user's column names.
func (s *Server) chooseAmongConstant(ctx context.Context, all []*candidate) *candidate {
	if len(all) < 2 {
		return cmp.Or(all...)
	}
	i := slices.IndexFunc(all, func(f *candidate) bool {
		ignores, _ := s.ignoresInvalidRow(ctx, f) // an error shows that it reads the row
		return !ignores
	})
	if i < 0 {
		i = slices.IndexFunc(all, func(f *candidate) bool { return sameOrder(f.columns, s.Card().Columns) })
	}
	return all[max(i, 0)]
}

// wantsRealRows reports whether the format is probably right although the server refused it: the request followed the
// server's own schema, so the server may have rejected only the synthetic values.
func (f candidate) wantsRealRows(no *refusal) bool {
	if f.fields == nil || no.missing != nil {
		return false
	}
	guessed := slices.ContainsFunc(f.fields, func(in field) bool { return in.Required && in.Schema.Type == "string" && in.Schema.Enum == nil })
	return no.status == http.StatusUnprocessableEntity || no.status == http.StatusBadRequest ||
		guessed && (no.status == http.StatusInternalServerError || no.status == 0 && no.kind == explained)
}

// wantsCodes checks whether the server accepts the refused rows once their categories are replaced by numbers. If so, it
// returns a refusal with advice, because only the model's owner knows the right encoding. Otherwise it returns nil.
func (s *Server) wantsCodes(ctx context.Context, refused []candidate, rows []ml.Row) *refusal {
	var names []string
	coded := ml.CloneRows(rows)
	for j, c := range s.Card().Columns {
		if len(c.Values) == 0 {
			continue
		}
		names = append(names, c.Name)
		for i := range coded {
			coded[i][j] = ml.Number(float64(i))
		}
	}
	if names == nil {
		return nil
	}
	works, _, _ := s.choose(ctx, withForm(asParsed, refused), coded)
	if works == nil {
		return nil
	}
	_, err := s.test(ctx, works, rows)
	if asRefusal(err) == nil {
		return nil
	}
	const text = "%v. It works if the categories in %s are replaced by numbers. " +
		"Encode them in the app, or in the table of --data"
	return &refusal{reason: fmt.Sprintf(text, err, strings.Join(names[:min(len(names), 12)], ", ")), kind: needsCodes}
}

// advise returns the refusal with advice for the user, if the server's reply does not explain the problem well enough.
func (s *Server) advise(ctx context.Context, no *refusal) error {
	if no.kind == explained && no.status == http.StatusBadRequest && s.base.RawQuery == "" {
		return fmt.Errorf("%w. If it needs a constant field besides the features, add it to the URL, as in ?model=small", no)
	}
	if no.kind > statusOnly || no.status == 0 || no.busy {
		return no
	}
	home := *s.base.URL
	home.Path = "/"
	if _, err := s.base.send(ctx, home.String(), "", nil); asRefusal(err) != nil && asRefusal(err).hasForm {
		return err
	}
	if no.kind == noRoute {
		return refuse("it has no prediction route at %s. Add your app's route to the URL, such as %s://%s/api/iris",
			cmp.Or(s.base.Path, "/predict"), home.Scheme, home.Host)
	}
	const advice = "If it needs other features, name them with --feature-names or --data"
	if isNumbered(s.Card().Columns) { // without column names, the model may be one for pictures
		return fmt.Errorf("%w. If it takes an image, name its field file or image. %s", no, advice)
	}
	return fmt.Errorf("%w. %s", no, advice)
}

// test sends each row in format g and reports whether the answers differ. It fails if any row gets no usable answer.
func (s *Server) test(ctx context.Context, g *candidate, rows []ml.Row) (differ bool, err error) {
	if own := s.Card().Columns; len(g.columns) > 0 && (len(g.columns) != len(rows[0]) || countCommon(own, g.columns) > 0 && !sameOrder(own, g.columns)) {
		rows = samples(s.cardOf(g).Columns)
	}
	g.width = len(rows[0])
	card := s.cardOf(g)
	for i, row := range rows {
		row = slices.Clone(row)
		for j, f := range g.fields {
			row[j] = f.Schema.allowed(row[j], i > 0)
		}
		start := time.Now()
		a, err := s.askOne(ctx, g, row)
		if took := time.Since(start); i == 0 || took < g.latency {
			g.latency = took
		}
		if err != nil {
			return false, err
		}
		anyIndex := numbering{card.Labels, true} // any label order will do here; verify finds the true one
		if p := anyIndex.apply(a).toPrediction(card); p.Abstain != "" && card.Predicts() {
			return false, &refusal{reason: p.Abstain, kind: wrongLabel}
		}
		g.answers = append(g.answers, a)
	}
	first := g.answers[0]
	differ = !allEqual(g.answers)
	// While the labels are unknown, an answer cannot be checked against them. One with several words may be an error message,
	// so reject it if it is long or the same for all rows. Detection runs again once the labels are known.
	if isSentence := strings.ContainsAny(first.label, " '"); isSentence && !card.Predicts() && g.fields == nil && (!differ || len(first.label) > 60) {
		return false, refuse("the server returned %.200q", first.label)
	}
	return differ, nil
}

// samples returns two synthetic rows that should get different labels: each column's minimum and maximum if known, and
// otherwise the measurements of a small and a large Iris flower.
func samples(columns []ml.Column) []ml.Row {
	small, large := make(ml.Row, len(columns)), make(ml.Row, len(columns))
	for i, c := range columns {
		switch {
		case c.Picture:
			small[i], large[i] = picture.Sample(), picture.Sample()
		case len(c.Values) > 0:
			small[i], large[i] = category(c.Values[0]), category(c.Values[len(c.Values)-1])
		case c.Text:
			small[i], large[i] = ml.Text("a"), ml.Text("b")
		case c.Date != "":
			small[i], large[i] = date(c.Min, c.Date), date(c.Max, c.Date)
		case c.Min < c.Max:
			small[i], large[i] = ml.Number(c.Min), ml.Number(c.Max)
		default:
			small[i] = ml.Number([]float64{5.1, 3.5, 1.4, 0.2}[i%4])
			large[i] = ml.Number([]float64{6.3, 3.3, 6.0, 2.5}[i%4])
		}
	}
	return []ml.Row{small, large}
}

// category returns a text as a file would give it, in which True is a Boolean.
func category(text string) ml.Value { return ml.Text(text).WithOriginal(text) }

// date returns days since 1970 as a file with this layout would give them.
func date(days float64, layout string) ml.Value {
	return ml.Number(days).WithOriginal(time.Unix(int64(days*86_400), 0).UTC().Format(layout))
}
