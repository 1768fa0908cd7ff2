package lend

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"slices"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/membership"
	"caucus/node/api"
	"caucus/node/team"
)

// The topics that transfer a copy. A request on topicManifest is the owner's id. The other three use the protocol of Send.
var (
	topicManifest = cluster.Topic{Name: "copy-manifest", Request: cluster.SingleItem(api.SentNothing), Reply: cluster.SingleItem(api.SentCards)}
	topicCopy     = downloadTopic("copy", api.SentCopies) // the member's own model
	topicPassedOn = downloadTopic("copy-passed-on", api.SentPassedOn)
	topicVotes    = downloadTopic("copy-votes", api.SentSealed)
)

func downloadTopic(name, content string) cluster.Topic {
	count := func(_ context.Context, body []byte) (string, int) {
		if len(body) <= sha256.Size { // only the hash was sent, because the member already has the file
			return content, 0
		}
		return content, 1
	}
	return cluster.Topic{Name: name, Request: cluster.SingleItem(api.SentNothing), Reply: count}
}

var errNotHere = errors.New("this node has no such lent model")

// find returns a signed model or withdrawal that this node may send, and for whose manifest matches is true. It
// searches the borrowed copies, then this node's own. If there is none, it returns an empty SignedModel.
func (e *exchange) find(matches func(*manifest) bool) SignedModel {
	for _, l := range e.store.snapshot() {
		if !e.mayPassOn(l) || !matches(l.newest) {
			continue
		}
		if l.signedModel == nil {
			return SignedModel{manifest: l.newest}
		}
		return *l.signedModel
	}
	if own := e.own.current(); own != nil && matches(own.manifest) && e.own.MaySend(e.team.Context().Done()) {
		if own.isWithdrawal() || e.own.Policy.CheckPredictions() == nil { // another node of the user may have begun a hidden test
			return *own
		}
	}
	return SignedModel{manifest: &manifest{}}
}

func (e *exchange) serveParts() {
	c := e.team.Cluster
	c.HandleFetch(topicManifest, func(_ identity.ID, owner []byte, w io.Writer) error {
		_, err := w.Write(e.find(func(m *manifest) bool { return string(m.owner) == string(owner) }).signed)
		return err
	})
	serve := func(topic cluster.Topic, find func(sum []byte) []byte) {
		c.HandleFetch(topic, func(_ identity.ID, have []byte, w io.Writer) error {
			file := find(have[:min(len(have), sha256.Size)])
			if file == nil {
				return errNotHere
			}
			return Send(w, file, have)
		})
	}
	serve(topicCopy, func([]byte) []byte {
		return e.find(func(m *manifest) bool { return m.owner == c.Self().ID }).file
	})
	serve(topicPassedOn, func(sum []byte) []byte {
		return e.find(func(m *manifest) bool { return m.owner != c.Self().ID && bytes.Equal(m.ModelSum, sum) }).file
	})
	serve(topicVotes, func(sum []byte) []byte {
		return e.find(func(m *manifest) bool { return bytes.Equal(m.VotesSum, sum) }).votes
	})
}

// canFetchFrom reports whether m offers a copy that this node wants and is not already downloading.
func (e *exchange) canFetchFrom(m *team.Member) bool {
	return slices.ContainsFunc(e.wanted(m.ID), func(o offer) bool {
		_, isBusy := e.fetching.Load(o.Owner)
		return !isBusy
	})
}

// fetchFrom downloads all that this node wants from m.
func (e *exchange) fetchFrom(ctx context.Context, m *team.Member) (problems error) {
	ask := func(topic cluster.Topic) source {
		return func(have []byte) (io.ReadCloser, error) { return e.team.Cluster.Fetch(ctx, m.ID, topic, have) }
	}
	for _, o := range e.wanted(m.ID) {
		err := e.fetchOnce(o.Owner, o.Name, func() error { return e.fetchOffer(m.ID, o, ask) })
		if errors.Is(err, errUnusable) || errors.Is(err, errNotHere) || errors.Is(err, errNoRoom) {
			e.spend(m.ID, o)
		} else {
			problems = errors.Join(problems, err)
		}
	}
	return problems
}

// fetchOnce runs fetch, unless a download of the same owner's copy is running.
func (e *exchange) fetchOnce(owner identity.ID, name string, fetch func() error) error {
	if _, isBusy := e.fetching.LoadOrStore(owner, true); isBusy {
		return nil
	}
	defer e.fetching.Delete(owner)
	defer e.show()
	err := fetch()
	if errors.Is(err, errUnusable) {
		e.team.Log.Warn("a member's lent model is unusable; querying the member instead", "member", name, "error", err)
	}
	return err
}

// fetchOffer downloads the manifest that an offer names, and then its parts. The offer is not signed, so the checks that it
// passed are repeated on the signed manifest.
func (e *exchange) fetchOffer(from identity.ID, o offer, ask func(cluster.Topic) source) error {
	m, err := fetchManifest(o.Owner, ask(topicManifest))
	switch {
	case err != nil:
		return err
	case !e.lacks(m.offer()):
		return errNotHere
	case m.isWithdrawal():
		return e.withdraw(m)
	case !e.team.Cluster.Keeper.Introduce(membership.Introduced{ID: m.owner, Name: m.Name, Since: m.Team, IsSigned: true}):
		return errNoRoom
	}
	if err := e.store.setManifest(m); err != nil || !e.store.lacks(m.offer()) {
		return err
	}
	e.show()
	if from == m.owner {
		return e.store.fetchParts(m, ask(topicCopy), ask(topicVotes))
	}
	return e.store.fetchParts(m, ask(topicPassedOn), ask(topicVotes))
}

func fetchManifest(owner identity.ID, ask source) (*manifest, error) {
	stream, err := ask([]byte(owner))
	if err != nil {
		return nil, err
	}
	defer stream.Close()
	signed, err := io.ReadAll(io.LimitReader(stream, maxManifest))
	if err != nil {
		return nil, err
	}
	if len(signed) == 0 {
		return nil, errNotHere
	}
	m, err := parseManifest(signed)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errUnusable, err)
	}
	if m.owner != owner {
		return nil, fmt.Errorf("%w: it is not signed by its owner", errUnusable)
	}
	return m, nil
}

// withdraw stores a withdrawal. It forgets an owner who has left, or whom this node knew only through the copy.
func (e *exchange) withdraw(m *manifest) error {
	card := e.team.CardOf(m.owner)
	err := e.store.setManifest(m)
	if card == nil || m.Left && !card.Edition.After(m.edition()) {
		e.team.Cluster.Keeper.Forget(m.owner)
	}
	return err
}
