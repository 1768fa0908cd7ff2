package cluster

import (
	"context"
	"errors"
	"slices"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/session"
)

// followLinks is one attempt to join the wanted team.
func (j *Joiner) followLinks(w *wanted) {
	result := j.awaitLinks(w)
	if w.ctx.Err() != nil {
		return
	}
	if !result.IsPending || !j.config.AvoidsOldTeam {
		j.release()
	}
	if !result.IsPending && j.config.OnJoined != nil {
		j.config.OnJoined(w.ctx)
	}
	w.mu.Lock()
	w.JoinState = result
	if !result.IsPending {
		w.links = seedLinks(j.roster.Membership(), w.links)
		w.lookingUp.last = time.Now() // the member list brings most addresses before the next lookup
	}
	w.mu.Unlock()
	j.roster.Changed()
}

// awaitLinks returns the result of tryLinks. A member that finds a teammate meanwhile does not wait for that, since its
// inviter may be frozen. The attempt goes on, as the link may have the inviter's new address.
func (j *Joiner) awaitLinks(w *wanted) JoinState {
	if !j.finder().IsRejoining(w.currentLinks()) {
		return j.tryLinks(w)
	}
	done := make(chan JoinState, 1)
	w.attempts.Add(1)
	j.tasks.Go(func() {
		defer w.attempts.Done()
		done <- j.tryLinks(w)
	})
	select {
	case result := <-done:
		return result
	case <-w.found:
		return JoinState{}
	}
}

// tryLinks tries the links in order until one works. A dead link counts as success if the node has found its team
// anyway. So does a link to this node itself, if no other link works: the node is then the first of its team.
// And so does a link of its own team that leads to a teammate with another protocol, which is dialled from then on.
func (j *Joiner) tryLinks(w *wanted) (result JoinState) {
	w.mu.Lock()
	links := w.links
	isRetry := w.Failures != nil
	searches := time.Since(w.redirected) >= 4*j.config.Pace // a search calls each node on this machine
	if searches {
		w.redirected = time.Now()
	}
	w.mu.Unlock()
	if isRetry && slices.ContainsFunc(links, j.IsInTeamOf) {
		return JoinState{}
	}
	if !isRetry { // retries must spare the tunnels' quota
		links = ResponsiveFirst(w.ctx, j.config.Machine, links)
	}
	isFirst, isMember := false, false
	for _, link := range links {
		err := j.problemAt(link, isRetry)
		if err == nil {
			err = j.tryLink(w.ctx, link, searches)
		}
		leadsToBarred := errors.Is(err, session.ErrNotAdmitted) && len(j.roster.Membership().RemovalStatus().Disputes) > 0
		switch {
		case err == nil, j.IsInTeamOf(link), j.isCatchingUp(link), leadsToBarred:
			return JoinState{}
		case j.roster.isIncompatibleMember(err) && !j.finder().MayBringToken(link):
			isMember = true
		case errors.Is(err, session.ErrSelf):
			isFirst = true
			result.OwnName = serviceName(link)
		default:
			result.Failures = append(result.Failures, LinkError{link, err})
		}
	}
	if isMember {
		return JoinState{}
	}
	if isFirst {
		return JoinState{OwnName: result.OwnName}
	}
	result.IsPending = true
	return result
}

// isCatchingUp reports whether a removal that keeps this node has replaced the token of a link, so that it needs none.
func (j *Joiner) isCatchingUp(link identity.Link) bool {
	f := j.finder()
	s := j.roster.Membership().RemovalStatus()
	isWaiting := s.IsBehind && !s.IsLockedOut && !f.IsForeign(link)
	return isWaiting || f.isOutdated(link)
}

// problemAt returns why the saved member at a link's address cannot be dialled, if a retry can leave that address to
// Dialer.dialMembers, which uses this node's own token. Otherwise each failure would cost two requests.
func (j *Joiner) problemAt(link identity.Link, isRetry bool) error {
	if !isRetry || link.Token == nil || j.finder().IsForeign(link) {
		return nil
	}
	return j.roster.problemAt(link.URL)
}

// tryLink joins by one link. If that fails and searches is set, it looks for the link's team nearby.
func (j *Joiner) tryLink(ctx context.Context, link identity.Link, searches bool) error {
	f := j.finder()
	err := f.withVariants(ctx, link, func(ctx context.Context, link identity.Link) error {
		return j.finder().withAddresses(ctx, link, j.Join)
	})
	// Success does not prove that this is the link's team: the address may belong to this node, or to its previous team.
	hasFailed := !isAccepted(err) && j.roster.IsAlone()
	hasMissed := f.IsForeign(link) || hasFailed
	if !searches || !hasMissed {
		return err
	}
	if found, ok := f.redirect(ctx, link, err); ok {
		return j.Join(ctx, found)
	}
	return err
}
