package event

import (
	"cmp"
	"context"
	"log/slog"
	"maps"
	"sync"
	"time"

	"caucus/node/api"
)

// failedVoteInterval is the least time between two warnings about one member's failed votes.
const failedVoteInterval = 10 * time.Second

// A logger writes events as log records. It omits predictions, since a log is often kept where the rows may not be.
type logger struct {
	to *slog.Logger

	mu          sync.Mutex
	lastFailure map[string]time.Time // by member ID
}

func (l *logger) write(e api.Event) {
	k := kinds[e.Kind]
	if e.Kind == api.EventStop { // the process logs its own end
		k.level = debug
	}
	if isFailedVote(e) && l.isWarningDue(e.MemberID) {
		k.level = warn
		k.message = "vote failed"
	}
	if ctx := context.Background(); l.to.Enabled(ctx, k.level) {
		l.to.LogAttrs(ctx, k.level, cmp.Or(k.message, e.Detail), attributes(e)...)
	}
}

func (l *logger) isWarningDue(member string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	maps.DeleteFunc(l.lastFailure, func(_ string, last time.Time) bool { return time.Since(last) >= failedVoteInterval })
	_, isRecent := l.lastFailure[member]
	if !isRecent {
		l.lastFailure[member] = time.Now()
	}
	return !isRecent
}

// renamedKeys has the keys that differ from the usual ones. Log queries depend on them.
var renamedKeys = map[api.EventKind]map[string]string{
	api.EventStart:    {"member": "name"},
	api.EventRemoval:  {"peer_id": "by"},
	api.EventCutOff:   {"error": "timeout"},
	api.EventMismatch: {"error": "kind"},
}

func attributes(e api.Event) []slog.Attr {
	var attrs []slog.Attr
	add := func(isSet bool, key string, value any) {
		if isSet {
			attrs = append(attrs, slog.Any(cmp.Or(renamedKeys[e.Kind][key], key), value))
		}
	}
	text := func(key, value string) { add(value != "", key, value) }
	text("member", e.Member)
	text("id", e.MemberID)
	add(e.URL != "" || e.Kind == api.EventURL, "url", e.URL)
	text("model", e.Model)
	add(e.After.Accuracy > 0, "accuracy", e.After.Accuracy)
	add(e.After.Error > 0, "mae", e.After.Error)
	text("model_before", e.Before.Model)
	add(e.Before.Accuracy > 0, "accuracy_before", e.Before.Accuracy)
	add(e.Before.Error > 0, "mae_before", e.Before.Error)
	text("version", e.Version)
	text("peer", e.Peer)
	text("peer_id", e.PeerID)
	text("outcome", e.Outcome)
	text("round", e.Round)
	text("path", e.Path)
	add(e.MS > 0, "ms", e.MS)
	add(e.Count > 0, "count", e.Count)
	add(e.Detail != "" && e.Kind != api.EventNote, "error", e.Detail)
	add(e.Kind == api.EventMismatch, "columns", e.Columns)
	add(e.Kind == api.EventMismatch, "members", e.Members)
	add(e.Kind == api.EventWeights, "weights", e.Text)
	return append(attrs, slog.String("event", string(e.Kind)))
}

// Tee returns a logger that also publishes the message of each warning, as an api.EventNote. So the web UI and
// "caucus monitor" show failures that are otherwise only logged, such as a full disk.
func (s *Stream) Tee(log *slog.Logger) *slog.Logger { return slog.New(tee{log.Handler(), s}) }

type tee struct {
	slog.Handler
	stream *Stream
}

func (t tee) Enabled(ctx context.Context, level slog.Level) bool {
	return level >= warn || t.Handler.Enabled(ctx, level)
}

func (t tee) Handle(ctx context.Context, r slog.Record) error {
	if r.Level >= warn {
		t.stream.add(api.Event{Kind: api.EventNote, Detail: r.Message})
	}
	if !t.Handler.Enabled(ctx, r.Level) {
		return nil
	}
	return t.Handler.Handle(ctx, r)
}
