package upstream

import (
	"cmp"
	"context"
	"net/url"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/curl"
	"caucus/node/model/upstream/formats"
	"caucus/node/model/upstream/sniff"
	"caucus/node/model/upstream/wire"
)

// maxStatedRequests limits the test requests, redirects included, to an app whose request and reply are stated.
const maxStatedRequests = 5

// A statement holds the parts of the contract that the app's owner has stated.
type statement struct {
	request  *binding // nil if only a URL is known
	settings contract.Settings
	reply    contract.Shape // the parsed settings
	secrets  wire.Secrets   // hidden in errors, notes and reports
	notes    []string
	isRoot   bool // the URL's path is "/", which may be the route, or just how a browser writes the host
}

// parseStatement parses a URL or a curl command, and the settings for replies. It also returns the server's URL.
func parseStatement(text string, o Options) (st statement, base *url.URL, err error) {
	st.settings = o.Reply
	if st.reply, err = o.Reply.Parse(); err != nil {
		return st, nil, err
	}
	if err := st.reply.Check(ml.Card{Target: o.Target, Labels: o.Labels, Number: o.Number}); err != nil {
		return st, nil, err
	}
	if !curl.IsTemplate(text) || o.hasLiteralBraces(text) {
		if base, err = wire.ParseURL(text); err != nil {
			return st, nil, err
		}
		address, _, _ := strings.Cut(strings.TrimSpace(text), "?")
		st.isRoot = base.Path == "" && strings.HasSuffix(address, "/")
		formats.RemoveExampleRow(base, o.Columns)
		st.secrets = wire.NewSecrets(curl.SecretsIn(base))
		if curl.IsTemplate(text) {
			st.notes = []string{literalBracesNote}
		}
		return st, base, nil
	}
	template, err := curl.Parse(text)
	if err != nil {
		return st, nil, err
	}
	if st.request, err = bind(template, o); err == nil {
		st.secrets = wire.NewSecrets(st.request.template.Secrets())
	}
	return st, template.Origin(), err
}

func (s *Server) statedCandidate() *candidate {
	request, columns := s.stated.request, s.Card().Columns
	f := &candidate{Candidate: formats.Candidate{Format: wire.NewCurlFormat(request.template)}, width: len(columns)}
	f.setSamples(nil)
	f.forms = map[string]contract.Form{}
	unquoted := request.template.Unquoted()
	for j, name := range request.template.Features() {
		f.forms[columns[j].Name] = contract.AsInTable
		if unquoted[name] {
			f.forms[columns[j].Name] = contract.AsParsed
		}
	}
	return f
}

// statedRows returns test rows for a stated request. question is a real row, or nil.
func (s *Server) statedRows(question ml.Row) (rows []ml.Row) {
	card := s.Card()
	if len(question) == len(card.Columns) {
		rows = append(rows, question)
	}
	rows = append(rows, s.trainingTrial(card, 2).Rows...) // of two classes
	return slices.Concat(rows, samples(s.withExamples(card.Columns)), s.probeRows(card))
}

// withExamples returns the columns with the values of a pasted command as their ranges, if nothing better is known.
func (s *Server) withExamples(columns []ml.Column) []ml.Column {
	if s.stated.request != nil && s.stated.request.examples != nil {
		return s.stated.request.examples
	}
	return columns
}

// tryStated sends a few rows in the stated request, to detect the parts of the contract that were left open.
func (s *Server) tryStated(ctx context.Context, question ml.Row) (*candidate, error) {
	f := s.statedCandidate()
	budget, cost := maxStatedRequests, 1
	outages := s.base.Outages()
	var firstErr error
	for _, row := range s.statedRows(question) {
		if budget < cost {
			break
		}
		var trace wire.Trace
		reply, err := s.askOne(wire.WithTrace(ctx, &trace), f, row)
		isUnavailable := s.base.Outages() != outages || isInterrupted(ctx, err)
		if err != nil && isUnavailable {
			return nil, err
		}
		cost = max(cost, trace.Requests)
		budget -= max(1, trace.Requests)
		firstErr = cmp.Or(firstErr, err)
		if err == nil {
			f.addSample(sniff.Sample{Row: row, Reply: reply})
		}
	}
	if f.samples() == nil {
		return f, firstErr
	}
	if err := s.detected(f).err; err != nil {
		return f, wire.RefusePublicly("%v", contract.WithoutQuote(err, f.samples()[0].Reply))
	}
	return f, nil
}

// findStated completes the contract of a stated request. If the test rows fail, as made-up values may, each real row
// is tried in their place until one gets a vote.
func (s *Server) findStated(ctx context.Context, question ml.Row) (*candidate, error) {
	if s.lastFailure() != nil && question != nil {
		if err := s.tryRealRow(ctx, question); err != nil {
			return nil, err
		}
	}
	f, err := s.tryStated(ctx, question)
	if f != nil && err != nil {
		s.failed.Store(&failure{err: err, outages: s.base.Outages()})
	}
	if err != nil {
		return nil, err
	}
	if s.stated.reply.Prediction.IsZero() || s.Card().TakesFile() {
		s.verify(ctx, f)
	}
	return f, nil
}

func (s *Server) tryRealRow(ctx context.Context, row ml.Row) error {
	f := s.statedCandidate()
	reply, err := s.askOne(ctx, f, row)
	if err != nil {
		return err
	}
	f.addSample(sniff.Sample{Row: row, Reply: reply})
	if err := s.detected(f).err; err != nil {
		return wire.RefusePublicly("%v", contract.WithoutQuote(err, reply))
	}
	return nil
}

// redact hides the pasted values in a text from the app.
func (s *Server) redact(text string) string { return s.stated.secrets.Redact(text) }

// redactMessage hides them in a message of ours, which may quote the app.
func (s *Server) redactMessage(text string) string { return s.stated.secrets.RedactMessage(text) }

func (s *Server) redactError(err error) error { return s.stated.secrets.RedactError(err) }
