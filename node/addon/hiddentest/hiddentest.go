// Package hiddentest has a test that one member keeps, the table that it hands out, and the board.
//
//	Load ──> State ──┐                        ┌─> a Question for the keeper, if something kept back would leave
//	                 ├──Change──> Outcome ────┼─> State ──Keep──> State ──Commit──> the disk; then the Gate opens
//	the file ─> Wish ┘                        ├─> Table ──GET /hand-out──> Take ──> a member's own table
//	                                          └─> Test ──its rows──> each member ──votes──> the board, and the exam
//	a file or folder ──OpenTest───────────────────^
//
// A contest is a stored value, the State. It has a hash of each cell and the side of each row: handed out, hidden or
// withheld. Change is a pure function. It finds the rows of the State in the new file (match.go), leaves each on its
// side, and draws hidden rows only when a contest begins (draw.go).
//
// A member needs the table before it has a model, so before it has a node. Therefore the table travels by plain HTTP,
// encrypted with the team's token. Any member passes it on, since a link may lead to any. Nodes that run fetch the same
// bytes on their session, and keep them for their next start.
package hiddentest

import (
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
	"caucus/node/api"
	"caucus/node/team"
)

// The answer is a sealed Table.
var topicTable = cluster.Topic{Name: "table", Question: cluster.One(api.SentNothing), Answer: cluster.One(api.SentTables)}

// Config says which part a node has in a contest. The zero value is that of a member with a table of its own.
type Config struct {
	Test    *Test    // that it keeps
	Offered *HandOut // that it hands out
	Takes   bool     // it has no table or model of its own
	Taken   *HandOut // that its model has learnt from
	State   State    // with Test and Offered
	Gate    *Gate    // opens when State is written
}

// A Contest is the part of one node.
type Contest struct {
	Config
	team   *team.Team
	dir    string
	sent   func() // counts a table that leaves by HTTP
	keeper *keeper
	closed chan struct{} // when the node stops

	sealing sync.Mutex
	sealed  []byte         // Offered, and
	token   identity.Token // for whom

	mu    sync.Mutex
	next  Offer       // of the table for the next start
	first identity.ID // see keeperOf
}

// Start begins to hand out, to take and to measure. With here, only copies get the rows of the test. Call it before the
// cluster starts.
func Start(t *team.Team, config Config, here bool, sent func()) (*Contest, error) {
	c := &Contest{Config: config, team: t, dir: t.Folder.Path(Dir), sent: sent, closed: make(chan struct{})}
	t.Go(func(ctx context.Context) { <-ctx.Done(); close(c.closed) })
	halfWritten, _ := fs.Glob(os.DirFS(c.dir), "*.tmp") // by a node that was killed; it may have columns that are dropped now
	for _, name := range halfWritten {
		_ = os.Remove(filepath.Join(c.dir, name))
	}
	var err error
	switch {
	case c.Offered != nil:
		err = t.Folder.ProtectTest()
	case c.Taken != nil:
		c.next, err = c.Taken.Offer, c.Taken.keep(c.dir)
	case c.Takes:
		_ = os.Remove(filepath.Join(c.dir, takenFile)) // that of another team, if there is one
	}
	if err != nil {
		return nil, err
	}
	if c.Test != nil {
		c.keeper = newKeeper(t, c.Test, c.dir, here)
	}
	t.Cluster.Handle(topicBoard, c.tellBoard)
	t.Cluster.HandleFetch(topicTable, func(_ []byte, w io.Writer) error { return c.send(w) })
	t.Watch(func(_ context.Context, v *team.View) { c.keeperOf(v) })
	if c.Takes {
		t.Collect(5*time.Second, c.hasNewTable, c.fetch)
	}
	return c, nil
}

// Measure begins to ask the members about the own test, if there is one. Call it when the own model can look rows up.
func (c *Contest) Measure() {
	if c.keeper == nil {
		return
	}
	c.team.Go(func(ctx context.Context) {
		if c.Gate.Wait(ctx.Done()) {
			c.keeper.open()
			c.team.Watch(c.keeper.look)
		}
	})
}

// keeperOf returns the member of a view whose table and test count for the team, or nil. Who has handed out its table stays
// that, also while it is away: a classmate cannot take its place. Of others, the one that was seen first stays.
func (c *Contest) keeperOf(v *team.View) (found *team.Member) {
	c.mu.Lock()
	defer c.mu.Unlock()
	last := c.next.Keeper
	for _, m := range v.Members {
		switch {
		case m.Profile == nil || !m.KeepsTest || !m.Online:
		case m.ID == last:
			return m
		case found == nil || found.HandsOut == "" && (m.HandsOut != "" || m.ID == c.first):
			found = m
		}
	}
	if m := v.Member(last); c.team.Cluster.Knows(last) && (m == nil || !m.Online || m.Awaited) {
		return nil
	}
	if found != nil && !c.team.Cluster.Knows(c.first) {
		c.first = found.ID
	}
	return found
}

// send writes the own table. That it has left is written down first.
func (c *Contest) send(w io.Writer) error {
	if c.Offered == nil || !c.Gate.Wait(c.closed) {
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
	if c.sealed == nil {
		if err := c.Offered.noteSent(c.team.Folder); err != nil {
			c.team.Log.Warn("the table is not handed out", "error", err)
			return nil, err
		}
	}
	if token, _ := c.team.Folder.Token(); c.sealed == nil || token != c.token {
		table := *c.Offered
		table.Keeper, table.KeeperName = c.team.Folder.Key().ID(), c.team.Folder.Name()
		c.sealed, c.token = table.seal(token), token
	}
	return c.sealed, nil
}

// ServeHTTP gives the table of the team to who has its token. With rows=false, it gives only the Offer.
func (c *Contest) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	token, _ := c.team.Folder.Token()
	if subtle.ConstantTimeCompare([]byte(r.Header.Get(proofHeader)), []byte(proofOf(token))) != 1 {
		http.Error(w, "This is for members: caucus table LINK", http.StatusForbidden)
		return
	}
	w.Header().Set("Cache-Control", "no-store")
	v := c.team.Now()
	m, offer := c.keeperOf(v), Offer{}
	if m == nil {
		m = v.Self
	}
	if m.Predicts() {
		offer = Offer{Target: m.Target, As: asOf(m.Number != nil)}
	}
	if m.HandsOut != "" {
		offer.Keeper, offer.KeeperName, offer.Digest = m.ID, m.Name, m.HandsOut
	}
	var err error
	switch {
	case offer.Digest == "" || r.URL.Query().Get("rows") == "false":
		_, err = w.Write((&HandOut{Offer: offer}).seal(token))
	case m == v.Self:
		if err = c.send(w); err == nil {
			c.sent()
		}
	default:
		var sealed io.ReadCloser
		if sealed, err = c.team.Cluster.Fetch(r.Context(), m.ID, topicTable, nil); err == nil {
			defer sealed.Close()
			_, err = io.Copy(w, sealed)
		}
	}
	if err != nil { // if the reply has begun, this spoils its seal
		http.Error(w, "The table cannot be sent now.", http.StatusServiceUnavailable)
	}
}

func (c *Contest) hasNewTable(m *team.Member) bool {
	keeper := c.keeperOf(c.team.Now())
	c.mu.Lock()
	defer c.mu.Unlock()
	return keeper != nil && keeper.ID == m.ID && !keeper.Awaited && keeper.HandsOut != "" && keeper.HandsOut != c.next.Digest
}

// fetch keeps the table of a member for the next start.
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
		return errors.New("it is not the table of its card")
	}
	if err := t.keep(c.dir); err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.next = t.Offer
	return nil
}

// News says that a table waits for the next start, or nothing.
func (c *Contest) News() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.next.Digest == "" || c.Taken != nil && c.Taken.Digest == c.next.Digest:
		return ""
	case c.Taken == nil:
		return fmt.Sprintf("%s hands out a table. Your node takes it at its next start.", c.next.KeeperName)
	}
	return fmt.Sprintf("%s hands out another table now. Your node takes it at its next start.", c.next.KeeperName)
}

// IsHandedOut reports whether a newcomer needs no table.
func (c *Contest) IsHandedOut() bool {
	m := c.keeperOf(c.team.Now())
	return m != nil && m.HandsOut != ""
}
