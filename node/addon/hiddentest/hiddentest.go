// Package hiddentest runs a Kaggle-style competition: one member, the organiser, hands out a training table to the others,
// and ranks their models on a hidden test set.
//
//	package split ──┬─> HandOut ──GET /hand-out──> FetchHandOut ──> a member's own table
//	                └─> TestSet ──> package board ──votes──> the leaderboard, package scoring
//
// Package split decides which rows stay hidden, and package board keeps the leaderboard. This package connects them to a
// node, finds the organiser, and moves the table. Nothing leaves before the [Gate] opens.
//
// A member needs the table to train its model, before its node can start. So the table is served over plain HTTP,
// encrypted with the team's token. Every member relays it, because an invitation link can point to any member. Running
// nodes fetch the same bytes over their cluster session, and save them for their next start.
package hiddentest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"caucus/cluster/identity"
	"caucus/node/addon/hiddentest/board"
	"caucus/node/addon/hiddentest/split"
	"caucus/node/api"
	"caucus/node/server"
	"caucus/node/team"
)

// Config describes this node's role in a competition. The zero value is an ordinary member with its own table.
type Config struct {
	Test    *split.Test    // the hidden test, if this node owns it
	Offered *split.HandOut // the training table that this node gives to the members, if any
	Takes   bool           // the node has no table or model of its own, so it accepts the competition's training table
	Taken   *split.HandOut // the competition's training table, if this node received it and trained on it
	State   split.State    // the competition state that Test and Offered belong to
	Gate    *Gate          // holds back the table and the test's rows until State is saved to disk
	Edits   string         // see split.Impact.Edits

	MayHandOut func() bool // reports whether Offered and Test are meant for the node's current team; nil means yes
}

// A Contest runs this node's part in a competition, as the hidden test's owner (the organiser) or as a participant. It
// follows who the organiser is, and keeps that member's latest table for the node's next start.
type Contest struct {
	Config
	Board *board.Board

	team *team.Team
	dir  string // the path of split.Dir

	mu             sync.Mutex
	next           split.Offer // describes the table that this node will train on at its next start
	nextEdits      string      // how that table differs from Taken; see HandOut.EditsSince
	firstOrganiser identity.ID // the first member seen to own a hidden test; preferred if several do
}

// Start registers the handlers for the competition's training table and leaderboard. Call it before the cluster starts.
func Start(s *server.Server, config Config) (*Contest, error) {
	t := s.Team
	c := &Contest{Config: config, team: t, dir: t.Folder.Path(split.Dir)}
	if err := c.prepareDir(); err != nil {
		return nil, err
	}
	c.Board = board.Start(s, c.boardConfig())
	c.followSupplierName(s)

	out := &sender{
		team:       t,
		sent:       s.Sent,
		organiser:  c.organiserOf,
		table:      c.Offered,
		gate:       c.Gate,
		mayHandOut: c.MayHandOut,
	}
	s.Route("GET /hand-out", server.AlwaysOpen, server.Wrap(out)) // the handler checks the team's token
	t.Cluster.HandleFetch(topicTable, func(_ identity.ID, _ []byte, w io.Writer) error { return out.send(w) })

	t.Watch(func(_ context.Context, v *team.View) { c.organiserOf(v) }) // it remembers the first organiser
	if c.Takes {
		t.FetchMissing(5*time.Second, c.hasNewTable, c.fetch)
	}
	return c, nil
}

// prepareDir removes what a crash has left, and records which table this node has taken.
func (c *Contest) prepareDir() error {
	halfWritten, _ := fs.Glob(os.DirFS(c.dir), "*.tmp") // they may hold columns that the user has since made private
	for _, name := range halfWritten {
		_ = os.Remove(filepath.Join(c.dir, name))
	}
	switch {
	case c.Offered != nil: // an organiser takes no table
	case c.Taken != nil:
		c.next = c.Taken.Offer
		return c.Taken.SaveAsTaken(c.dir)
	case c.Takes:
		split.ForgetTaken(c.dir) // a table of an earlier team
	}
	return nil
}

func (c *Contest) boardConfig() board.Config {
	config := board.Config{
		Saved:     c.State.Tests,
		HandsOut:  c.Offered != nil,
		HasTaken:  c.Taken != nil,
		Organiser: c.organiserOf,
		IsActive:  c.isTestActive,
	}
	if c.Test != nil {
		config.Test = &c.Test.TestSet
	}
	return config
}

// followSupplierName makes the settings show the current name of the member who has supplied this node's table.
func (c *Contest) followSupplierName(s *server.Server) {
	atStart := s.Setup.Now
	if atStart == nil || c.Taken == nil {
		return
	}
	s.Setup.Now = func() api.Setup {
		setup := atStart()
		if setup.Taken == c.Taken.KeeperName { // after PATCH /settings, setup may describe a node with another table
			setup.Taken = c.organiserName(c.Taken.Offer)
		}
		return setup
	}
}

// StartMeasuring starts scoring the members on this node's hidden test, if any. Call it after heldout.Start and a
// Team.Refresh, so that this node's model recognises its training rows.
func (c *Contest) StartMeasuring() {
	if c.Test == nil {
		return
	}
	c.team.Go(func(ctx context.Context) {
		if c.Gate.Wait(ctx.Done()) {
			c.Board.Scorekeeper.Open()
		}
	})
}

// isTestActive reports whether the leaderboard may change. It may not if the node has left the team of its test, or is
// still joining the team whose table it is trained on.
func (c *Contest) isTestActive() bool {
	if members := c.team.Cluster; c.Taken != nil && members.Joiner.State().IsPending {
		sharesToken := members.IsTeammate(c.Taken.Keeper, members.Membership().Tag()) // false until this node has taken its token
		if !members.IsKnownMember(c.Taken.Keeper) || !sharesToken {
			return false
		}
	}
	return c.MayHandOut == nil || c.MayHandOut()
}

// organiserOf returns the member that runs the team's competition, or nil. If several own a hidden test, it prefers the one that
// supplied this node's training table, then one that hands out a table, then the first one seen.
//
// While the supplier is still in the team, it is hard to replace. If it is offline, organiserOf returns nil. If it is online
// but keeps no test for now, only a member that hands out no table can run the competition.
func (c *Contest) organiserOf(v *team.View) (found *team.Member) {
	c.mu.Lock()
	defer c.mu.Unlock()
	supplier := c.next.Keeper
	for _, m := range v.Members {
		switch {
		case m.Profile == nil || !m.KeepsTest || !m.Online:
		case m.ID == supplier:
			return m
		case found == nil:
			found = m
		case found.HandsOut == "" && (m.HandsOut != "" || m.ID == c.firstOrganiser):
			found = m
		}
	}
	if c.team.Cluster.IsKnownMember(supplier) {
		m := v.Member(supplier)
		isAway := m == nil || !m.Online || m.CardPending
		hasRival := found != nil && found.HandsOut != ""
		if isAway || hasRival {
			return nil
		}
	}
	if found != nil && !c.team.Cluster.IsKnownMember(c.firstOrganiser) {
		c.firstOrganiser = found.ID
	}
	return found
}

// hasNewTable reports whether m is the organiser, and hands out a table that this node has not saved yet.
func (c *Contest) hasNewTable(m *team.Member) bool {
	organiser := c.organiserOf(c.team.CurrentView())
	if organiser == nil || organiser.ID != m.ID || organiser.CardPending {
		return false
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return organiser.HandsOut != "" && organiser.HandsOut != c.next.Digest
}

// fetch downloads the table that m hands out, and saves it for this node's next start.
func (c *Contest) fetch(ctx context.Context, m *team.Member) error {
	sealed, err := c.team.Cluster.Fetch(ctx, m.ID, topicTable, nil)
	if err != nil {
		return err
	}
	defer sealed.Close()
	token, _ := c.team.Folder.Token()
	t, err := unseal(sealed, token)
	if err != nil {
		return err
	}
	t.Keeper = m.ID
	if m.Profile == nil || t.Digest != m.HandsOut || len(t.CSV) == 0 {
		return errors.New("the table does not match the sender's model card")
	}
	if err := t.SaveAsTaken(c.dir); err != nil {
		return err
	}
	edits := t.EditsSince(c.Taken)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.next = t.Offer
	c.nextEdits = edits
	return nil
}

// FetchTable downloads the team's training table for this node's next start, unless it has that table already.
func (c *Contest) FetchTable(ctx context.Context) error {
	m := c.organiserOf(c.team.CurrentView())
	if m == nil || !c.hasNewTable(m) {
		return nil
	}
	ctx, cancel := c.team.Cluster.WithTimeout(ctx, m.ID, 5*time.Minute)
	defer cancel()
	if err := c.fetch(ctx, m); err != nil {
		return fmt.Errorf("downloading the table of %s: %w. Try again in a moment", m.Name, err)
	}
	return nil
}

// organiserName returns the present name of the member who made an offer.
func (c *Contest) organiserName(o split.Offer) string {
	return cmp.Or(c.team.Cluster.Name(o.Keeper), o.KeeperName)
}

// NewTableNotice returns a message for the user if a new table is waiting for the next start, and "" otherwise.
func (c *Contest) NewTableNotice() string {
	const next = "Your node trains on it at its next start."
	c.mu.Lock()
	defer c.mu.Unlock()
	isTrainedOnNext := c.Taken != nil && c.Taken.Digest == c.next.Digest
	switch {
	case !c.Takes || c.next.Digest == "" || isTrainedOnNext:
		return ""
	case c.Taken == nil:
		return fmt.Sprintf("%s hands out a table. %s", c.organiserName(c.next), next)
	case c.nextEdits != "":
		return fmt.Sprintf("%s has changed the table: %s. %s", c.organiserName(c.next), c.nextEdits, next)
	}
	return fmt.Sprintf("%s hands out another table now. %s", c.organiserName(c.next), next)
}

// IsHandedOut reports whether the team has a competition that supplies a training table, so that a new member need not bring
// one.
func (c *Contest) IsHandedOut() bool {
	m := c.organiserOf(c.team.CurrentView())
	return m != nil && m.HandsOut != ""
}
