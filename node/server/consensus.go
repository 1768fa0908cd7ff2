package server

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/gin-gonic/gin"

	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/consensus/explain"
	"caucus/node/consensus/reply"
	"caucus/node/team"
)

// consensus serves /consensus: the ensemble prediction, with every vote.
func (s *Server) consensus(c *gin.Context) (any, error) {
	v := s.viewFor(c, s.Team.CurrentView()).Asked
	q, rows, err := s.questionRows(c, v)
	if err != nil {
		return nil, err
	}
	o, err := s.ParseOptions(c, &q.Options, nil) // questionRows has merged the URL's options already
	switch {
	case err != nil:
		return nil, err
	case q.Features == nil:
		v = s.AwaitWeights(c, &o)
	default:
		v = s.awaitStudentsEvaluation(c, v, &o)
	}
	if q.NoExternal && v.HasExternalVoter() {
		return nil, problem(http.StatusConflict, "a member serves an external model: leave out no_external to query it")
	}
	if q.Features != nil && o.Explain && !rows.AreImages() {
		if err := s.reserveRows(c, explain.MaxRows, rowBytes(v, len(rows.List))+rows.Size(0)); err != nil {
			return nil, err
		}
	}
	if q.Features != nil && c.GetHeader("Accept") == "text/event-stream" {
		s.stream(c, v, rows, o, q.Quorum)
		return nil, nil
	}
	if q.Features == nil {
		batch, err := s.askBatch(c, v, rows, o, q.Options)
		if err == nil && isColumnar(c) {
			return nil, sendColumnar(c, batch)
		}
		return batch, err
	}
	r := consensus.Ask(c.Request.Context(), v, rows, o)
	answer, err := s.finishRound(c, r, q.Quorum)
	if err != nil {
		return nil, err
	}
	return answer, nil
}

// patientFoldsTimeout is how long the owner's patient request waits for cross-validation. A notebook's usually takes under 90 s.
const patientFoldsTimeout = 3 * time.Minute

// AwaitWeights waits until the members' vote weights are learned, if o needs them, and returns the team to ask. It is for
// requests with many rows. The wait takes at most half of o.Timeout, and is subtracted from it. If the weights are still not
// ready, it sets o.WeightsPending.
func (s *Server) AwaitWeights(c *gin.Context, o *consensus.Options) *team.View {
	wait := 20 * time.Second
	if o.Timeout > 0 {
		wait = o.Timeout
	}
	if o.Here { // only local models vote, so don't wait long for an evaluation that a hanging teammate delays
		wait = weightsTimeout
	}
	s.awaitNewcomers(c, o)
	if o.MinTimeout > 0 && usesWeights(o) && s.HasPassword(c.Request) {
		s.Await(c, patientFoldsTimeout, func(v *team.View) bool {
			// In a class, some student is always cross-validating.
			isFitting := v.Self.IsCrossValidating() || !o.Here && v.Role == "" && v.AnyIsCrossValidating()
			return v.Measured || len(v.Voters) == 1 || !isFitting
		})
	}
	v := s.awaitEvaluation(c, o, wait, func(v *team.View) bool { return v.Measured })
	o.WeightsPending = usesWeights(o) && !v.Measured && len(v.Voters) > 1
	return v
}

// awaitNewcomers lets a request that wants every vote wait for the cards of members that have just joined. A member
// whose card is overdue delays no request.
func (s *Server) awaitNewcomers(c *gin.Context, o *consensus.Options) {
	const cardTimeout = 3 * time.Second
	if o.Here || !o.WaitAll && o.MinTimeout == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(c.Request.Context(), min(cardTimeout, cmp.Or(o.Timeout/2, cardTimeout)))
	defer cancel()
	s.Team.Await(ctx, func(v *team.View) bool {
		return !slices.ContainsFunc(v.Members, func(m *team.Member) bool {
			return m.Online && m.IsArriving() && time.Since(m.Since) < cardTimeout
		})
	})
}

// usesWeights reports whether the voting method of o needs the learned weights.
func usesWeights(o *consensus.Options) bool { return o.Method != api.Majority && o.Method != api.Soft }

// awaitStudentsEvaluation is AwaitWeights for a single row. It waits only on a student's node, which learns the vote weights only
// when a request needs them. It does not wait for classmates to finish cross-validating, because in a class there is always
// one who has not.
func (s *Server) awaitStudentsEvaluation(c *gin.Context, v *team.View, o *consensus.Options) *team.View {
	if s.Team.CurrentView().Role != api.Student || o.Unlisted {
		return v
	}
	return s.awaitEvaluation(c, o, weightsTimeout, func(v *team.View) bool {
		return v.Measured || v.OwnValidation.Fingerprint == v.Fingerprint
	})
}

func (s *Server) awaitEvaluation(c *gin.Context, o *consensus.Options, wait time.Duration, isDone func(*team.View) bool) *team.View {
	if o.Timeout > 0 {
		start := time.Now()
		wait = min(wait, o.Timeout/2)
		defer func() { o.Timeout -= min(wait, time.Since(start)) }()
	}
	v := s.Await(c, wait, func(v *team.View) bool { return isDone(v) || !usesWeights(o) })
	return s.viewFor(c, v).Asked
}

// finishRound records a round in the counters and the history, and returns its reply if it has one row. It fails if fewer
// than quorum members voted.
func (s *Server) finishRound(c *gin.Context, r *consensus.Round, quorum int) (answer *api.Consensus, err error) {
	isTie := false
	if r.Rows.Len() == 1 {
		result := r.Count(0)
		answer = reply.Consensus(r, result)
		isTie = result.Tie
		if r.Options.Show {
			answer.Revision = s.revision(r.View)
		}
	}
	if answer != nil && r.Options.Explain {
		explain.Add(c.Request.Context(), r, answer)
	}
	status := r.Status(r.Asked(), isTie) // unlike in a reply: nothing has failed if members were left out on purpose
	s.CountSent(c, api.SentVotes, r.Rows.Len())
	s.metrics.round(r, status)
	s.Recent.Record(r, answer, status)
	if !r.Options.Unlisted {
		for _, notify := range s.OnRound {
			notify()
		}
	}
	if r.Counted() >= quorum {
		return answer, nil
	}
	missing := cmp.Or(reply.Absent(r), "there are no other members")
	fix := "Try again later, or lower the quorum."
	isExcluded := func(m *team.Member) bool { return m.OtherTask != "" }
	if known := r.View.Known(); len(slices.DeleteFunc(slices.Clone(known), isExcluded)) < min(quorum, len(known)) {
		fix = "Otherwise, lower the quorum." // waiting does not end an exclusion
	}
	p := problem(http.StatusServiceUnavailable, fmt.Sprintf("only %d voted, but the quorum is %d: %s. %s", r.Counted(), quorum, missing, fix))
	if answer != nil {
		p.Votes = answer.Votes
	}
	return nil, p
}
