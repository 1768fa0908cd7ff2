package hiddentest

import (
	"cmp"
	"context"
	"crypto/subtle"
	"errors"
	"io"
	"net/http"
	"sync"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/node/addon/hiddentest/split"
	"caucus/node/api"
	"caucus/node/privacy"
	"caucus/node/team"
)

// topicTable requests the competition's training table from the test's owner. The reply is an encrypted HandOut.
var topicTable = cluster.Topic{
	Name:    "table",
	Request: cluster.SingleItem(api.SentNothing),
	Reply:   cluster.SingleItem(api.SentTables),
}

// A sender gives out the competition's training table: this node's own, or the organiser's, which it relays.
type sender struct {
	team      *team.Team
	sent      *privacy.Counter
	organiser func(*team.View) *team.Member // see Contest.organiserOf

	table      *split.HandOut // nil if this node hands out none
	gate       *Gate
	mayHandOut func() bool // see Config.MayHandOut

	mu     sync.Mutex
	sealed []byte         // cache of table in encrypted form
	token  identity.Token // the token with which it was encrypted
}

// ServeHTTP serves the table to a client that proves it knows the team's secret token. With ?rows=false, it serves only the
// table's description.
func (s *sender) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if s.team.Cluster.Joiner.AvoidsOldTeam() {
		http.Error(w, "This node is joining another team.", http.StatusServiceUnavailable)
		return
	}
	token, _ := s.team.Folder.Token()
	if subtle.ConstantTimeCompare([]byte(r.Header.Get(proofHeader)), []byte(proofOf(token))) != 1 {
		http.Error(w, "This is for members: caucus table LINK", http.StatusForbidden)
		return
	}
	w.Header().Set("Cache-Control", "no-store")
	offer := s.offer(s.team.CurrentView())
	var err error
	switch {
	case offer.Digest == "" || r.URL.Query().Get("rows") == "false":
		_, err = w.Write(seal(&split.HandOut{Offer: offer}, token))
	case offer.IsRelayed:
		err = s.relay(r.Context(), offer.Keeper, w)
	default:
		err = s.send(w)
		if err == nil {
			s.sent.Add(privacy.LinkHolders, api.SentTables, 1)
		}
	}
	if err != nil { // if part of the body was sent already, the error text makes the client's decryption fail
		http.Error(w, "The table cannot be sent now.", http.StatusServiceUnavailable)
	}
}

// offer describes the task and the table of the organiser or, if there is none, of this node.
func (s *sender) offer(v *team.View) (offer split.Offer) {
	m := cmp.Or(s.organiser(v), v.Self)
	if m.HasTarget() {
		offer = split.NewOffer(m.Target, m.Number != nil)
	}
	if m.HandsOut != "" {
		offer.Keeper = m.ID
		offer.KeeperName = m.Name
		offer.Digest = m.HandsOut
		offer.IsRelayed = m != v.Self
	}
	return offer
}

// relay copies the organiser's encrypted table to w.
func (s *sender) relay(ctx context.Context, organiser identity.ID, w io.Writer) error {
	sealed, err := s.team.Cluster.Fetch(ctx, organiser, topicTable, nil)
	if err != nil {
		return err
	}
	defer sealed.Close()
	_, err = io.Copy(w, sealed)
	return err
}

// send writes this node's encrypted table to w, after recording on disk that it has been handed out.
func (s *sender) send(w io.Writer) error {
	if s.table == nil || !s.gate.Wait(s.team.Context().Done()) {
		return errors.New("this node hands out no table")
	}
	sealed, err := s.sealedTable()
	if err != nil {
		return err
	}
	_, err = w.Write(sealed)
	return err
}

func (s *sender) sealedTable() ([]byte, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	token, _ := s.team.Folder.Token() // before the check, or it could be the next team's
	if s.mayHandOut != nil && !s.mayHandOut() {
		return nil, errors.New("this node's table is meant for another team")
	}
	if s.sealed == nil {
		if err := s.table.MarkSent(s.team.Folder); err != nil {
			s.team.Log.Warn("the table is not handed out", "error", err)
			return nil, err
		}
		// Send nothing once this node is stopping. A restart may have checked split.LastSent before MarkSent, and the new
		// node would then treat the sent rows as still secret.
		if err := s.team.Context().Err(); err != nil {
			return nil, err
		}
	}
	if s.sealed == nil || token != s.token {
		table := *s.table
		table.Keeper = s.team.Folder.Key().ID()
		table.KeeperName = s.team.Folder.Name()
		s.sealed = seal(&table, token)
		s.token = token
	}
	return s.sealed, nil
}
