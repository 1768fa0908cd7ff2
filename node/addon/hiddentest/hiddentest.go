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
	"crypto/subtle"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/node/addon/hiddentest/board"
	"caucus/node/addon/hiddentest/split"
	"caucus/node/api"
	"caucus/node/privacy"
	"caucus/node/server"
	"caucus/node/team"
)

// topicTable requests the competition's training table from the test's owner. The reply is an encrypted HandOut.
var topicTable = cluster.Topic{Name: "table", Request: cluster.SingleItem(api.SentNothing), Reply: cluster.SingleItem(api.SentTables)}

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

// A Contest runs this node's part in a Kaggle-style competition, as the hidden test's owner (the organiser) or as a participant.
type Contest struct {
	Config
	Board *board.Board

	team *team.Team
	dir  string
	sent *privacy.Counter

	sealing sync.Mutex
	sealed  []byte         // cache of Offered in encrypted form
	token   identity.Token // the team's secret when c.sealed was encrypted; a new one invalidates that cache

	mu             sync.Mutex
	next           split.Offer // describes the table that this node will train on at its next start
	nextEdits      string      // how that table differs from Taken; see HandOut.EditsSince
	firstOrganiser identity.ID // the first member seen to own a hidden test; preferred if several do
}

// Start registers the handlers for the competition's training table and leaderboard. Call it before the cluster starts.
func Start(s *server.Server, config Config) (*Contest, error) {
	t := s.Team
	c := &Contest{Config: config, team: t, dir: t.Folder.Path(split.Dir), sent: s.Sent}
	halfWritten, _ := fs.Glob(os.DirFS(c.dir), "*.tmp") // left by a crash; they may hold columns that the user has since made private
	for _, name := range halfWritten {
		_ = os.Remove(filepath.Join(c.dir, name))
	}
	var err error
	switch {
	case c.Offered != nil: // an organiser takes no table
	case c.Taken != nil:
		c.next, err = c.Taken.Offer, c.Taken.SaveAsTaken(c.dir)
	case c.Takes:
		split.ForgetTaken(c.dir) // a table of an earlier team
	}
	if err != nil {
		return nil, err
	}
	c.Board = board.Start(s, c.boardConfig())
	c.followSupplierName(s)
	s.Route("GET /hand-out", server.AlwaysOpen, server.Wrap(c)) // the handler checks the team's token
	t.Cluster.HandleFetch(topicTable, func(_ identity.ID, _ []byte, w io.Writer) error { return c.send(w) })
	t.Watch(func(_ context.Context, v *team.View) { c.organiserOf(v) })
	if c.Takes {
		t.FetchMissing(5*time.Second, c.hasNewTable, c.fetch)
	}
	return c, nil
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
	if members := c.team.Cluster; c.Taken != nil && members.Joining().IsPending {
		if !members.IsKnownMember(c.Taken.Keeper) || !sharesToken(members, c.Taken.Keeper) {
			return false
		}
	}
	return c.MayHandOut == nil || c.MayHandOut()
}

// sharesToken is false for an inviter whose token this node has not taken yet.
func sharesToken(c *cluster.Cluster, id identity.ID) bool { return c.IsTeammate(id, c.TeamTag()) }

// organiserOf returns the member that runs the team's competition, or nil. If several own a hidden test, it prefers the one that
// supplied this node's training table, then one that hands out a table, then the first one seen.
//
// While the supplier is still in the team, it is hard to replace. If it is offline, organiserOf returns nil. If it is online
// but keeps no test for now, only a member that hands out no table can run the competition.
func (c *Contest) organiserOf(v *team.View) (found *team.Member) {
	c.mu.Lock()
	defer c.mu.Unlock()
	last := c.next.Keeper
	for _, m := range v.Members {
		switch {
		case m.Profile == nil || !m.KeepsTest || !m.Online:
		case m.ID == last:
			return m
		case found == nil || found.HandsOut == "" && (m.HandsOut != "" || m.ID == c.firstOrganiser):
			found = m
		}
	}
	if m := v.Member(last); c.team.Cluster.IsKnownMember(last) && (m == nil || !m.Online || m.CardPending) {
		return nil
	}
	if found != nil && found.HandsOut != "" && c.team.Cluster.IsKnownMember(last) {
		return nil
	}
	if found != nil && !c.team.Cluster.IsKnownMember(c.firstOrganiser) {
		c.firstOrganiser = found.ID
	}
	return found
}

// send writes the encrypted table to w, after recording on disk that it has been handed out.
func (c *Contest) send(w io.Writer) error {
	if c.Offered == nil || !c.Gate.Wait(c.team.Context().Done()) {
		return errors.New("this node hands out no table")
	}
	sealed, err := c.seal()
	if err == nil {
		_, err = w.Write(sealed)
	}
	return err
}

func (c *Contest) seal() ([]byte, error) {
	c.sealing.Lock()
	defer c.sealing.Unlock()
	token, _ := c.team.Folder.Token() // before the check, or it could be the next team's
	if c.MayHandOut != nil && !c.MayHandOut() {
		return nil, errors.New("this node's table is meant for another team")
	}
	if c.sealed == nil {
		if err := c.Offered.MarkSent(c.team.Folder); err != nil {
			c.team.Log.Warn("the table is not handed out", "error", err)
			return nil, err
		}
		// Send nothing once this node is stopping. A restart may have checked LastSent before the note above was written, and
		// the new node would then treat the sent rows as still secret.
		if err := c.team.Context().Err(); err != nil {
			return nil, err
		}
	}
	if c.sealed == nil || token != c.token {
		table := *c.Offered
		table.Keeper, table.KeeperName = c.team.Folder.Key().ID(), c.team.Folder.Name()
		c.sealed, c.token = seal(&table, token), token
	}
	return c.sealed, nil
}

// ServeHTTP serves the competition's training table to a client that proves it knows the team's secret token. With ?rows=false,
// it serves only the table's description.
func (c *Contest) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if c.team.Cluster.AvoidsOldTeam() {
		http.Error(w, "This node is joining another team.", http.StatusServiceUnavailable)
		return
	}
	token, _ := c.team.Folder.Token()
	if subtle.ConstantTimeCompare([]byte(r.Header.Get(proofHeader)), []byte(proofOf(token))) != 1 {
		http.Error(w, "This is for members: caucus table LINK", http.StatusForbidden)
		return
	}
	w.Header().Set("Cache-Control", "no-store")
	v := c.team.CurrentView()
	m, offer := c.organiserOf(v), split.Offer{}
	if m == nil {
		m = v.Self
	}
	if m.HasTarget() {
		offer = split.NewOffer(m.Target, m.Number != nil)
	}
	if m.HandsOut != "" {
		offer.Keeper, offer.KeeperName, offer.Digest = m.ID, m.Name, m.HandsOut
		offer.IsRelayed = m != v.Self
	}
	var err error
	switch {
	case offer.Digest == "" || r.URL.Query().Get("rows") == "false":
		_, err = w.Write(seal(&split.HandOut{Offer: offer}, token))
	case m == v.Self:
		if err = c.send(w); err == nil {
			c.sent.Add(privacy.LinkHolders, api.SentTables, 1)
		}
	default:
		var sealed io.ReadCloser
		if sealed, err = c.team.Cluster.Fetch(r.Context(), m.ID, topicTable, nil); err == nil {
			defer sealed.Close()
			_, err = io.Copy(w, sealed)
		}
	}
	if err != nil { // if part of the body was sent already, the error text makes the client's decryption fail
		http.Error(w, "The table cannot be sent now.", http.StatusServiceUnavailable)
	}
}

func (c *Contest) hasNewTable(m *team.Member) bool {
	organiser := c.organiserOf(c.team.CurrentView())
	c.mu.Lock()
	defer c.mu.Unlock()
	return organiser != nil && organiser.ID == m.ID && !organiser.CardPending && organiser.HandsOut != "" && organiser.HandsOut != c.next.Digest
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
	if t.Keeper = m.ID; m.Profile == nil || t.Digest != m.HandsOut || len(t.CSV) == 0 {
		return errors.New("the table does not match the sender's model card")
	}
	if err := t.SaveAsTaken(c.dir); err != nil {
		return err
	}
	edits := t.EditsSince(c.Taken)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.next, c.nextEdits = t.Offer, edits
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
	switch {
	case !c.Takes || c.next.Digest == "" || c.Taken != nil && c.Taken.Digest == c.next.Digest:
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
