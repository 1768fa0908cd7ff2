package team

import (
	"context"
	"errors"
	"reflect"
	"slices"
	"sync/atomic"
	"time"

	"caucus/cluster/identity"
	"caucus/ml"
)

// A Pace remembers whether a member's latest vote missed the default timeout, so that a frozen member costs that
// timeout only once. It starts afresh with each new model card.
type Pace struct {
	isSlow      atomic.Bool
	hasLateVote atomic.Bool
}

// paces has a Pace for each kind of request. A model may be quick enough only for single rows. And guests are served
// last, so their misses must not make a member slow for the owner.
type paces struct{ row, batch, guestRow, guestBatch, validation Pace }

// Pace returns the member's pace for one kind of request.
func (m *Member) Pace(isBatch, isGuest bool) *Pace {
	switch {
	case isGuest && isBatch:
		return &m.paces.guestBatch
	case isGuest:
		return &m.paces.guestRow
	case isBatch:
		return &m.paces.batch
	}
	return &m.paces.row
}

// ValidationPace returns the member's pace on rows with known targets. A lent copy's is not remembered.
func (m *Member) ValidationPace() *Pace {
	if m.LentInUse != nil {
		return &Pace{}
	}
	return &m.paces.validation
}

// IsSlow reports what SetSlow was last told.
func (p *Pace) IsSlow() bool { return p.isSlow.Load() }

// SetSlow records whether a vote has missed the default timeout.
func (p *Pace) SetSlow(isSlow bool) {
	if p.IsSlow() != isSlow { // a write on every vote would make the cores compete for the memory
		p.isSlow.Store(isSlow)
	}
}

// BeginLateVote reports whether a slow member's vote may outlast its round, to show if the member has recovered. Only
// one may at a time, until EndLateVote.
func (p *Pace) BeginLateVote() bool { return p.IsSlow() && p.hasLateVote.CompareAndSwap(false, true) }

// EndLateVote undoes a successful BeginLateVote.
func (p *Pace) EndLateVote() { p.hasLateVote.Store(false) }

// DefaultTimeout returns how long to wait for the member's vote on some rows, unless the request says otherwise.
func (m *Member) DefaultTimeout(rows int) time.Duration {
	if m.takesFile() {
		return max(m.timeout, imageTimeout(rows))
	}
	if m.timeout > 0 {
		return m.timeout
	}
	return baseTimeout + time.Duration(rows)*timeoutPerRow
}

// takesFile is like TakesFile, but does not copy the large card onto the stack.
func (m *Member) takesFile() bool { return len(m.Columns) == 1 && m.Columns[0].Picture }

// ErrWentOffline is the error of a vote whose member went offline meanwhile.
var ErrWentOffline = errors.New("it went offline before it voted")

// whileOnline returns a context that ends with the cause ErrWentOffline when a member goes offline. Without it, a
// patient request would go on dialling a frozen node. A node that stops gracefully still sends the votes that it owes.
func (t *Team) whileOnline(ctx context.Context, id identity.ID) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	go func() {
		t.Await(ctx, func(v *View) bool {
			known := slices.Concat(v.Members, v.Away)
			i := slices.IndexFunc(known, func(m *Member) bool { return m.ID == id })
			return i < 0 || !known[i].Online && !known[i].Left
		})
		cancel(ErrWentOffline)
	}()
	return ctx, func() { cancel(nil) }
}

// IsBack reports whether a teammate is connected by now, and still has the model that m describes.
func (m *Member) IsBack() bool {
	peer, isRemote := m.Model.(peerModel)
	return isRemote && peer.isConnectedWith(&m.Card.Card)
}

func (r *remote) isConnectedWith(card *ml.Card) bool {
	if !r.team.Cluster.IsConnected(r.id) {
		return false
	}
	return slices.ContainsFunc(r.team.CurrentView().Members, func(now *Member) bool {
		return now.ID == r.id && now.Profile != nil && !now.CardPending && reflect.DeepEqual(&now.Card.Card, card)
	})
}
