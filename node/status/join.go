package status

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/session"
	"caucus/node/team"
)

// JoinTimeout is how long a starting node waits to join its team. After that it reports ready, even if it is alone.
const JoinTimeout = 10 * time.Second

var errStillJoining = errors.New("still joining the team")

// A Join says whether a node is in its team, and why not. The cluster does the joining.
type Join struct {
	Cluster *cluster.Cluster
	Team    *team.Team
	Finder  cluster.Finder
	Links   []identity.Link // those that the node was started with
	Started time.Time       // when that was
}

// AwaitFirstAttempt returns the result of the first attempt to join, once that or ctx has ended.
func (j *Join) AwaitFirstAttempt(ctx context.Context) error {
	j.Team.Await(ctx, func(*team.View) bool { return !j.Cluster.Joiner.State().IsFirstAttempt() })
	return j.linkProblem()
}

// ownNameNote explains why a node is alone if it was told to join a name that leads to itself. Otherwise it returns "".
func (j *Join) ownNameNote() string {
	name := j.Cluster.Joiner.State().OwnName
	if name == "" || len(j.Cluster.Away()) > 0 {
		return ""
	}
	return " It has joined nobody yet: " + name + " leads only to this node itself." + keepsTrying
}

// linkProblem returns why no join link has worked yet, or nil.
func (j *Join) linkProblem() error {
	state := j.Cluster.Joiner.State()
	if state.IsFirstAttempt() && j.Cluster.IsAlone() {
		return joinError{text: "no node has responded at " + j.Links[0].URL + " yet.", retries: true}
	}
	if state.IsFirstAttempt() {
		return errStillJoining
	}
	var problems error
	for _, failure := range state.Failures {
		problems = errors.Join(problems, advise(j.Finder, failure.Link, failure.Err))
	}
	return problems
}

// Problem returns why this node is not in its team, or nil if it is. Besides a failed join, the reason can be that the
// team changed its token while this node was offline.
func (j *Join) Problem() error { return j.problem(presenceIn(j.Team)) }

func (j *Join) problem(teammates presence) error {
	if problem := j.linkProblem(); problem != nil && !j.hidesLockout(problem) {
		return problem
	}
	if problem := j.provenLockout(); problem != nil {
		return problem
	}
	// Check even if teammates are online: they may have missed a token change, too.
	for _, m := range j.Cluster.Away() {
		// If no record of the removal has arrived, only the handshake shows it.
		if errors.Is(m.Problem, session.ErrNewer) {
			if !j.Cluster.IsAdminPresent() {
				admin := j.Cluster.Membership().Administrator()
				const why = "your team has a new join link, perhaps because a member was removed"
				return j.lockedOut(why, cmp.Or(admin.Name, m.Name), m.Problem)
			}
		}
		if errors.Is(m.Problem, session.ErrFull) && teammates.isAlone() {
			return errFull
		}
	}
	return nil
}

// hidesLockout reports whether a failed join blames the network, although a removal has voided all of its links.
func (j *Join) hidesLockout(problem error) bool {
	isLockedOut := j.Cluster.Membership().RemovalStatus().IsLockedOut
	return isLockedOut && !slices.ContainsFunc(j.Links, j.Finder.MayBringToken) && !errors.Is(problem, session.ErrToken)
}

// provenLockout returns an error if this node knows of a removal that has replaced its token.
func (j *Join) provenLockout() error {
	if remover := j.Cluster.Keeper.RemovedBy(); remover != "" {
		return j.lockedOut(remover+" has removed this node, so your team has a new join link", remover, session.ErrNewer)
	}
	switch s := j.Cluster.Membership().RemovalStatus(); {
	case s.IsLockedOut:
		const why = "your team has a new join link, because a member was removed while this node was offline"
		return j.lockedOut(why, s.Remover, session.ErrNewer)
	case s.IsBehind:
		text := s.Remover + " has removed a member, and no teammate with the new join link is online yet."
		return joinError{text: text, retries: true}
	}
	return nil
}

// lockedOut says whom to ask for the team's new link. In a dispute, that may be a removed member, so disputeNote
// gives the advice instead.
func (j *Join) lockedOut(why, name string, err error) error {
	if len(j.Cluster.Membership().RemovalStatus().Disputes) > 0 {
		return joinError{text: why + ".", cause: err}
	}
	return joinError{text: fmt.Sprintf(`%s. Ask %s for it ("caucus invite" prints it there).`, why, name), cause: err}
}

// HasNotJoined reports whether this node is outside the team that it should be in. It is false for a member that restarts
// with its own team's link while all teammates are offline: its replies already list them as missing.
func (j *Join) HasNotJoined() bool {
	// Each request comes here, and Problem is slower.
	if !j.Cluster.Joiner.State().IsPending && len(j.Team.CurrentView().Away) == 0 {
		return false
	}
	problem := j.Problem()
	switch {
	case problem == nil:
		return false
	case errors.Is(problem, session.ErrToken), errors.Is(problem, session.ErrFull), j.Team.CurrentView().IsAlone:
		return true
	}
	return !slices.ContainsFunc(j.Links, func(link identity.Link) bool { return hasTokenOf(j.Finder, link) })
}

// Ready returns an error while the node has not joined its team, or is locked out of it. After JoinTimeout, a node is
// ready although its team is unreachable.
func (j *Join) Ready() error {
	if problem := j.provenLockout(); problem != nil {
		return problem
	}
	teammates := presenceIn(j.Team)
	problem := j.problem(teammates)
	isRefused := errors.Is(problem, session.ErrToken) && teammates.isAlone()
	if time.Since(j.Started) > JoinTimeout && !isRefused {
		return nil
	}
	isUntried := func(m cluster.Member) bool { return m.Problem == nil }
	if problem == nil && teammates.isAlone() && slices.ContainsFunc(j.Cluster.Away(), isUntried) {
		return errStillJoining // a restarted node dials its saved members
	}
	return problem
}
