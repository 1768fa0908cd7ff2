package lend

import (
	"os"
	"strconv"
	"sync"
	"time"

	"caucus/cluster/membership"
	"caucus/cluster/state"
	"caucus/node/team"
)

// runFile, in the state directory, has the Edition.Run of the last start. It exists once the node has lent something.
const runFile = "lent-run"

// HasLent reports whether the node of a state directory has ever lent something.
func HasLent(folder *state.Folder) bool { return state.Exists(folder.Path(runFile)) }

// A lender signs this node's manifests: for its copy or, if the node has stopped lending, a withdrawal.
type lender struct {
	Config
	team *team.Team
	run  int64 // 0 if the node has never lent anything

	mu          sync.Mutex
	signedModel *SignedModel
	left        membership.Tag // the team that this node is leaving
}

func newLender(t *team.Team, c Config) *lender {
	l := &lender{Config: c, team: t}
	saved, err := os.ReadFile(t.Folder.Path(runFile))
	if err != nil && c.File == nil {
		return l
	}
	// run must grow with each start. Using last+1 covers a clock that was set back. Using the clock covers a file that is
	// damaged or was restored from a backup.
	last, _ := strconv.ParseInt(string(saved), 10, 63)
	l.run = max(last+1, time.Now().UnixMilli())
	if err := t.Folder.WriteOrRetry(runFile, strconv.AppendInt(nil, l.run, 10)); err != nil {
		t.Log.Warn("saving lending state failed", "error", err)
	}
	t.NewEdition(l.run)
	return l
}

// current returns this node's SignedModel, and signs it anew if the card or the team's token has changed. It returns
// nil if the node has never lent anything.
func (l *lender) current() *SignedModel {
	if l.run == 0 {
		return nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	old, tag, key := l.signedModel, l.team.Cluster.Membership().Tag(), l.team.Folder.Key()
	if old != nil && old.Team != tag {
		l.team.NewEdition(l.run)
	}
	card := l.team.OwnCard()
	if old != nil && old.edition() == card.Edition {
		return old
	}
	p := &SignedModel{}
	m := manifest{Name: l.team.Folder.Name(), Team: tag, Card: team.Card{Edition: card.Edition}, Left: tag == l.left}
	switch {
	case l.File == nil || m.Left:
	case old != nil && !old.isWithdrawal() && old.Card.Folds == card.Folds:
		p.file, p.votes = old.file, old.votes
		m.Card, m.ModelSum, m.VotesSum = card, old.ModelSum, old.VotesSum
	default:
		p.file, p.votes = l.File, l.HeldOut.Seal(key.ID())
		m.Card, m.ModelSum, m.VotesSum = card, sumOf(p.file), sumOf(p.votes)
	}
	p.manifest = m.signedBy(key)
	l.signedModel = p
	return p
}

// leave withdraws this node's copy from the current team only. If the node later has a new team, it lends there as usual.
func (l *lender) leave() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.left = l.team.Cluster.Membership().Tag()
	l.team.NewEdition(l.run)
}
