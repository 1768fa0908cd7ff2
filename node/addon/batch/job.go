package batch

import (
	"context"
	"maps"
	"slices"

	"caucus/ml"
	"caucus/node/api"
)

// A predictor replies to chunks, as POST /consensus/table does.
type predictor interface {
	// send starts a request.
	send(ctx context.Context, request api.Table) waitFunc
	// overlaps reports whether a request should be sent before the reply to the last one has come.
	overlaps() bool
}

// A waitFunc waits for the reply to a request. done is the number of finished rows, for messages about progress.
type waitFunc func(done int) (api.ScoredTable, error)

// A destination receives the replies of a job, in the order of the input.
type destination interface {
	// begin receives the reply that has set the columns, before write does. A resumed job may know them without one.
	begin(first reply) error
	write(r reply) error
}

// A job predicts the remaining rows of a source. It sends them in chunks, so the input may be larger than memory.
type job struct {
	in        *source
	predictor predictor
	out       destination
	options   api.Options
	columns   *columns
	summary   *summary

	models map[string]string // each member's first hash in api.Ensemble.Models; never changed in place
}

// An inputError is a job's failure to read its input.
type inputError struct{ error }

func (e inputError) Unwrap() error { return e.error }

// A pending is a request that has been sent.
type pending struct {
	wait    waitFunc
	raw     []ml.Row // the chunk's rows, if the input is Parquet
	isBrief bool     // the reply will not repeat them
}

// run passes each chunk to the predictor, and its reply to the destination.
func (j *job) run(ctx context.Context) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var inFlight []pending
	for first := j.summary.done(); ; {
		chunk, err := j.in.chunks.next()
		if err != nil {
			return inputError{err}
		}
		request := j.newRequest()
		imageNotes := j.in.fill(ctx, &request, chunk, first)
		j.summary.notes = append(j.summary.notes, imageNotes...)
		first += chunk.rows

		mayStayInFlight := 0
		if chunk.rows > 0 {
			inFlight = append(inFlight, j.send(ctx, request, chunk.raw))
			if j.predictor.overlaps() && j.columns.areKnown() { // the first reply decides who gets a vote column
				mayStayInFlight = 1
			}
		}
		for len(inFlight) > mayStayInFlight {
			if err := j.receive(inFlight[0]); err != nil {
				return err
			}
			inFlight = slices.Delete(inFlight, 0, 1)
		}
		if chunk.rows == 0 {
			return nil
		}
	}
}

// newRequest returns a request without rows.
func (j *job) newRequest() api.Table {
	options := j.options
	options.Models = j.models
	return api.Table{
		Forms:         j.in.forms,
		Options:       options,
		Members:       j.columns.members,
		Labels:        j.columns.labels,
		Probabilities: j.columns.hasProbabilities,
		Sure:          j.columns.hasConfidence,
		Exact:         j.columns.areExact,
		OwnSpelling:   len(j.columns.spelling.Classes) > 0,
	}
}

// send starts a request. raw has its rows, if the input is Parquet.
func (j *job) send(ctx context.Context, request api.Table, raw []ml.Row) pending {
	return pending{wait: j.predictor.send(ctx, request), raw: raw, isBrief: request.Raw != nil}
}

// await waits for the reply to the oldest request, and parses it.
func (j *job) await(p pending) (reply, error) {
	scored, err := p.wait(j.summary.done())
	if err != nil {
		return reply{}, err
	}
	r := reply{ScoredTable: scored, first: j.summary.done(), raw: p.raw, isBrief: p.isBrief}
	err = r.parse(j.in.rows.Header())
	return r, err
}

// receive waits for the reply to the oldest request, writes it, and counts it.
func (j *job) receive(p pending) error {
	r, err := j.await(p)
	if err != nil {
		return err
	}
	if err := j.setColumns(r); err != nil {
		return err
	}
	j.rememberModels(r.Ensemble)
	if err := j.out.write(r); err != nil {
		return err
	}
	j.summary.addReply(r)
	return nil
}

// setColumns takes the columns from a reply, unless they are known.
func (j *job) setColumns(r reply) error {
	if j.columns.areKnown() {
		return nil
	}
	j.columns.header = r.header
	j.columns.labels = r.Labels
	j.columns.members = r.Members
	return j.out.begin(r)
}

// rememberModels adds the members that could not vote on earlier chunks to j.models.
func (j *job) rememberModels(e *api.Ensemble) {
	if e != nil && e.Models != nil {
		models := maps.Clone(e.Models)
		maps.Copy(models, j.models)
		j.models = models
	}
}
