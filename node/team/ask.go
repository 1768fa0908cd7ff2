package team

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/ml/train"
	"caucus/node/api"
	"caucus/node/vote"
)

// Topics of the questions that members ask each other.
var (
	topicVote    = cluster.Topic{Name: "vote", Question: askedRows, Answer: givenVotes}    // see wire.go
	topicPredict = cluster.Topic{Name: "predict", Question: askedRows, Answer: givenVotes} // the same, as 0.1.0 asks
)

func askedRows(ctx context.Context, body []byte) (string, int) {
	rows, _ := binary.Uvarint(body)
	return About(ctx), int(rows)
}

func givenVotes(_ context.Context, body []byte) (string, int) {
	votes, _ := binary.Uvarint(body)
	return api.SentVotes, int(votes)
}

const (
	patience = 1500 * time.Millisecond // for a member's answer, unless its card or the question asks for more
	perRow   = 5 * time.Millisecond    // more for each row of a batch: a Flask app needs that
)

// Patience returns how long the slowest voter may need for so many rows.
func (v *View) Patience(rows int) time.Duration {
	if v.Form.IsPictures() && v.NeedsPixels() {
		return max(v.wish, patienceForFiles(rows))
	}
	return max(v.wish, patience+time.Duration(rows)*perRow)
}

// Vote has a member predict rows, which have its columns. A timeout of 0 means: as long as it needs.
func (m *Member) Vote(ctx context.Context, rows []ml.Row, timeout time.Duration) ([]vote.Ballot, error) {
	predictions, err := m.Predict(ctx, rows, timeout)
	if err != nil {
		return nil, err
	}
	return m.Ballots(rows, predictions)
}

// Predict is Vote, with the answers as the member gives them: in its own labels and unit.
func (m *Member) Predict(ctx context.Context, rows []ml.Row, timeout time.Duration) ([]ml.Prediction, error) {
	if m.Model == nil {
		return nil, errors.New("it has just started again")
	}
	predict := m.Model.Predict
	if len(m.Columns) == 1 && m.Columns[0].Picture { // as TakesFile, whose copy of the card makes the stack of each vote grow
		timeout = cmp.Or(timeout, max(m.wish, patienceForFiles(len(rows))))
		predict = m.predictFiles
	}
	timeout = cmp.Or(timeout, m.wish, patience+time.Duration(len(rows))*perRow)
	if end, ok := ctx.Deadline(); !m.Instant && (!ok || time.Until(end) > timeout) { // mostly, a round has one limit for all
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, timeout)
		defer cancel()
	}
	predictions, err := predict(ctx, rows)
	if _, far := m.Model.(*remote); err != nil && (far || ctx.Err() != nil) {
		return nil, cmp.Or(ctx.Err(), err)
	} else if err != nil && m.inExam {
		return nil, errDown
	} else if err != nil {
		predictions, err = abstain(len(rows), err.Error()), nil // for instance, its model server is down
	}
	if len(predictions) != len(rows) {
		return nil, fmt.Errorf("it answered %d of %d rows", len(predictions), len(rows))
	}
	if _, far := m.Model.(*remote); !far {
		m.cleanReasons(m.Model, predictions)
	}
	if m.inExam && m.lookUp != nil {
		m.lookUp(m.ID, rows, predictions)
	}
	return predictions, nil
}

var errDown = errors.New("its model does not answer")

// Ballots turns the predictions of a member into votes of the team: with its labels, or in its unit.
func (m *Member) Ballots(rows []ml.Row, predictions []ml.Prediction) (ballots []vote.Ballot, err error) {
	ballots = make([]vote.Ballot, len(rows))
	for i, p := range predictions {
		switch b := &ballots[i]; {
		case p.Abstain != "":
		case m.Number != nil:
			number := m.Number.Clamp(p.Number * m.factor) // older members and other programs don't
			*b, err = vote.NewNumber(number, m.Number.MostAt(number))
			b.Usual = m.Number.Most
		default:
			*b, err = vote.New(p.Label, p.Probabilities, m.Accuracy, m.Places, len(m.Classes))
			if b.Unseen = m.Unseen; err == nil && m.hasFewRows() {
				b.Humble(m.Rows)
			}
		}
		if err != nil {
			return nil, err
		}
		ballots[i].Abstain, ballots[i].Table, ballots[i].Pool = p.Abstain, m.Table, m.Pool
		ballots[i].Origin, ballots[i].Twins = originOf(p), p.Twins
		ballots[i].Unread = m.Needs.Unread(rows[i])
		if m.Number != nil {
			outside, _ := m.Needs.Beyond(rows[i])
			ballots[i].Beyond = outside + max(0, m.OffAtMost(rows[i])-m.Number.Most) // the second is for later dates
		}
	}
	return ballots, nil
}

// originOf returns the origin of a vote as its member tells it.
func originOf(p ml.Prediction) vote.Origin {
	switch {
	case p.HeldOut:
		return vote.HeldOut
	case p.KnowsPart:
		return vote.KnowsPart
	case p.Trained:
		return vote.Learnt
	}
	return vote.NewRow
}

// cleanReasons takes out of the reasons of a model what its card does not tell. Other programs say what they like,
// and our own models name rounded ranges.
func (p *Profile) cleanReasons(model ml.Model, predictions []ml.Prediction) {
	var clean func(string) string
	for i, prediction := range predictions {
		if prediction.Abstain == "" {
			continue
		}
		if clean == nil {
			if _, ours := model.(*train.Model); ours && model.Card().HiddenRanges(p.Card.Card) == nil {
				return
			}
			clean = model.Card().Cleaner(p.Card.Card)
		}
		predictions[i].Abstain = clean(prediction.Abstain)
	}
}

func abstain(rows int, why string) []ml.Prediction {
	return slices.Repeat([]ml.Prediction{{Abstain: why}}, rows)
}

// remote is the model of another member, which is asked over the session with it.
type remote struct {
	cluster *cluster.Cluster
	id      identity.ID
	card    Card
	inExam  bool
}

func (r *remote) Card() ml.Card { return r.card.Card }

func (r *remote) Predict(ctx context.Context, rows []ml.Row) ([]ml.Prediction, error) {
	if most := r.card.MaxRows; most > 0 && len(rows) > most {
		return nil, fmt.Errorf("it answers at most %d rows at once", most)
	}
	topic := topicVote
	if r.card.Format == 0 {
		topic = topicPredict
	}
	reply, err := r.cluster.Ask(ctx, r.id, topic, encodeRows(rows, r.inExam))
	if err != nil {
		return nil, err
	}
	return DecodePredictions(reply, len(rows))
}

// answerVote returns the other end of a remote. Members with 0.1.0 count heads: all votes are the same to them.
func (t *Team) answerVote(countsHeads bool) func(context.Context, identity.ID, []byte) ([]byte, error) {
	return func(ctx context.Context, from identity.ID, question []byte) ([]byte, error) {
		own := t.view.Load().Self
		rows, inExam, err := decodeRows(question)
		switch {
		case err != nil:
			return nil, err
		case len(rows) > 0 && len(rows[0]) != len(own.Columns):
			return nil, fmt.Errorf("a row has %d values, and the model has %d columns", len(rows[0]), len(own.Columns))
		case countsHeads && len(own.Labels) == 1:
			return EncodePredictions(abstain(len(rows), "it knows only "+own.Labels[0]+". Update your Caucus, and its vote counts where it should")), nil
		}
		predictions, err := own.model.Predict(ctx, rows)
		switch {
		case err != nil && inExam:
			return nil, errDown
		case err != nil:
			predictions = abstain(len(rows), err.Error())
		case inExam && own.lookUp != nil:
			own.lookUp(from, rows, predictions)
		}
		own.cleanReasons(own.model, predictions)
		if m := t.Now().Member(from); m != nil && m.IsConverted() && m.Format < 4 {
			for i := range predictions {
				predictions[i].Number /= m.factor // as cardFor has told it
			}
		}
		return EncodePredictions(predictions), nil
	}
}
