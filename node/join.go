package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/machine"
	"caucus/cluster/reach"
	"caucus/cluster/session"
	"caucus/internal/advice"
	"caucus/node/port"
	"caucus/node/team"
)

// The cluster joins the team; see cluster/reconcile.go. This file words its state, and derives readiness from it.

// joinTimeout is how long a starting node waits to join its team. After that it reports ready, even if it is alone.
const joinTimeout = 10 * time.Second

var errStillJoining = errors.New("still joining the team")

// reportFirstAttempt sends the result of the first attempt to join to n.joined.
func (n *Node) reportFirstAttempt(ctx context.Context) {
	n.team.Await(ctx, func(*team.View) bool { return !n.cluster.Joining().IsFirstAttempt() })
	n.joined <- n.joinErr()
}

// hasTokenOf reports whether link has the node's token.
func hasTokenOf(f cluster.Finder, link identity.Link) bool {
	return link.Token != nil && !f.IsForeign(link)
}

// meet waits for the teammates' model cards, and copies any label and column names that this node's model lacks.
// A returning member waits only briefly, since its teammates still count a frozen one as online.
func (n *Node) meet(ctx context.Context, isRejoining bool) {
	timeout := joinTimeout
	if isRejoining {
		timeout = port.RejoinTimeout
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if !n.cluster.IsAlone() {
		n.team.Refresh()
		n.team.AwaitCards(ctx)
		n.addOns.adoptNames(ctx, n.team.CurrentView())
	}
}

// CheckLinks returns nil if one of the links in c.Join would let this node in, without joining. Call it before a change
// of settings, so that a bad link changes nothing. c.Folder must be open.
func (n *Node) CheckLinks(ctx context.Context, c Config) error {
	isOwn := func(link identity.Link) bool { return link.Token != nil && n.cluster.IsInTeamOf(link) }
	if slices.ContainsFunc(c.Join, isOwn) {
		return nil
	}
	f := c.finder(n.url)
	return CheckError(f, n.cluster.Check(ctx, f, c.Join))
}

// keepsTrying is the last sentence of a join error after which the node retries.
const keepsTrying = " This node keeps trying."

// A joinError says why a node is not in its team, and what the user can do.
type joinError struct {
	text    string
	cause   error // may be nil
	retries bool  // the node tries again by itself
}

func (e joinError) Error() string {
	if e.retries {
		return e.text + keepsTrying
	}
	return e.text
}

func (e joinError) Unwrap() error { return e.cause }

var errFull = joinError{
	text:    session.ErrFull.Error() + ". Wait until a member stops, or start a second team.",
	cause:   session.ErrFull,
	retries: true,
}

const (
	askForLink = `Ask a teammate for a new join link ("caucus invite" prints it).`
	adminStays = `this node administers its team, and the link leads to another. ` +
		`To change teams, run "caucus leave" while it runs without the link. Its members then become equal.`
)

// CheckError says why links have failed a check that is not repeated. It returns nil if there are no failures.
func CheckError(f cluster.Finder, failures []cluster.LinkError) (problems error) {
	for _, failure := range failures {
		problem := advise(f, failure.Link, failure.Err)
		problem.retries = false
		problems = errors.Join(problems, problem)
	}
	return problems
}

// advise words the error of joining by a link.
func advise(f cluster.Finder, link identity.Link, err error) joinError {
	isWrongToken := errors.Is(err, session.ErrToken)
	switch {
	case errors.Is(err, cluster.ErrAdminStays):
		return joinError{text: adminStays, cause: err}
	case isWrongToken && f.TokenFile != nil:
		return joinError{text: "the node at " + link.URL + " has another token. " + cluster.RenewTokenFile, cause: err}
	case isWrongToken && link.Token == nil:
		return joinError{text: "the address " + link.URL + " lacks the team's token. " + askForLink, cause: err}
	case errors.Is(err, session.ErrOtherTeam) && hasTokenOf(f, link) && cluster.HasMembers(f.Folder):
		// This has no cause, since ErrToken would abort the start.
		return joinError{text: "a node of another team has the address " + link.URL + " now.", retries: true}
	case isWrongToken:
		return joinError{text: "this join link is no longer valid. " + askForLink, cause: err}
	case errors.Is(err, session.ErrFull):
		return errFull
	case errors.Is(err, session.ErrRefused), errors.Is(err, session.ErrOlder), errors.Is(err, reach.ErrPortal):
		return joinError{text: err.Error() + ".", cause: err, retries: true} // no firewall is to blame
	}
	if incompatible, ok := errors.AsType[session.VersionError](err); ok {
		return joinError{text: incompatible.Error() + ".", cause: err}
	}
	return adviseUnreachable(f.Machine, link, err)
}

// adviseUnreachable words the error of a link at which no node has responded.
func adviseUnreachable(m *machine.Machine, link identity.Link, err error) joinError {
	text := err.Error() + ". Is that node running? "
	if m.IsLocal(link.URL) {
		text += advice.UseUpstream.Text + "."
		return joinError{text: text, cause: errors.Join(err, advice.UseUpstream), retries: true}
	}
	if u, _ := url.Parse(link.URL); u != nil && net.ParseIP(u.Hostname()).IsPrivate() {
		text += `In the same Wi-Fi, its firewall must let Caucus in: ` +
			`on Windows, search for "Allow an app through Windows Firewall". `
	}
	text += "From another network, it needs a tunnel (--tunnel srv.us)."
	return joinError{text: text, cause: err, retries: true}
}

// ownNameNote explains why a node is alone if it was told to join a name that leads to itself. Otherwise it returns "".
func (n *Node) ownNameNote() string {
	name := n.cluster.Joining().OwnName
	if name == "" || len(n.cluster.Away()) > 0 {
		return ""
	}
	return " It has joined nobody yet: " + name + " leads only to this node itself." + keepsTrying
}

// joinErr returns why no join link has worked yet, or nil.
func (n *Node) joinErr() error {
	state := n.cluster.Joining()
	if state.IsFirstAttempt() && n.IsAlone() {
		return joinError{text: "no node has responded at " + n.links[0].URL + " yet.", retries: true}
	}
	if state.IsFirstAttempt() {
		return errStillJoining
	}
	var problems error
	for _, failure := range state.Failures {
		problems = errors.Join(problems, advise(n.finder, failure.Link, failure.Err))
	}
	return problems
}

// JoinProblem returns why this node is not in its team, or nil if it is. Besides a failed join, the reason can be that the
// team changed its token while this node was offline.
func (n *Node) JoinProblem() error {
	here, _ := n.others()
	return n.joinProblem(here)
}

func (n *Node) joinProblem(here []string) error {
	if problem := n.joinErr(); problem != nil && !n.hidesLockout(problem) {
		return problem
	}
	if problem := n.provenLockout(); problem != nil {
		return problem
	}
	isAlone := len(here) == 0
	for _, m := range n.cluster.Away() { // check even if teammates are online: they may have missed a token change, too
		if errors.Is(m.Problem, session.ErrNewer) { // if no record of the removal has arrived, only the handshake shows it
			if admin := n.cluster.Admin(); !admin.IsPresent {
				const why = "your team has a new join link, perhaps because a member was removed"
				return n.lockedOut(why, cmp.Or(admin.Name, m.Name), m.Problem)
			}
		}
		if errors.Is(m.Problem, session.ErrFull) && isAlone {
			return errFull
		}
	}
	return nil
}

// hidesLockout reports whether a failed join blames the network, although a removal has voided all of its links.
func (n *Node) hidesLockout(problem error) bool {
	isLockedOut := n.cluster.RemovalStatus().IsLockedOut
	return isLockedOut && !slices.ContainsFunc(n.links, n.finder.MayBringToken) && !errors.Is(problem, session.ErrToken)
}

// provenLockout returns an error if this node knows of a removal that has replaced its token.
func (n *Node) provenLockout() error {
	if remover := n.cluster.RemovedBy(); remover != "" {
		return n.lockedOut(remover+" has removed this node, so your team has a new join link", remover, session.ErrNewer)
	}
	switch s := n.cluster.RemovalStatus(); {
	case s.IsLockedOut:
		const why = "your team has a new join link, because a member was removed while this node was offline"
		return n.lockedOut(why, s.Remover, session.ErrNewer)
	case s.IsBehind:
		text := s.Remover + " has removed a member, and no teammate with the new join link is online yet."
		return joinError{text: text, retries: true}
	}
	return nil
}

// lockedOut says whom to ask for the team's new link. In a dispute, that may be a removed member, so disputeNote
// gives the advice instead.
func (n *Node) lockedOut(why, name string, err error) error {
	if len(n.cluster.RemovalStatus().Disputes) > 0 {
		return joinError{text: why + ".", cause: err}
	}
	return joinError{text: fmt.Sprintf(`%s. Ask %s for it ("caucus invite" prints it there).`, why, name), cause: err}
}

// HasNotJoined reports whether this node is outside the team that it should be in. It is false for a member that restarts
// with its own team's link while all teammates are offline: its replies already list them as missing.
func (n *Node) HasNotJoined() bool {
	if !n.cluster.Joining().IsPending && len(n.team.CurrentView().Away) == 0 { // each request comes here; JoinProblem is slower
		return false
	}
	problem := n.JoinProblem()
	switch {
	case problem == nil:
		return false
	case errors.Is(problem, session.ErrToken), errors.Is(problem, session.ErrFull), n.team.CurrentView().IsAlone:
		return true
	}
	return !slices.ContainsFunc(n.links, func(link identity.Link) bool { return hasTokenOf(n.finder, link) })
}

// ready returns an error while the node has not joined its team, is locked out of it, or is shutting down. After
// joinTimeout, a node is ready although its team is unreachable.
func (n *Node) ready() error {
	if n.port.IsStopping() {
		return errors.New("this node is shutting down")
	}
	if problem := n.provenLockout(); problem != nil {
		return problem
	}
	here, _ := n.others()
	problem := n.joinProblem(here)
	isRefused := errors.Is(problem, session.ErrToken) && len(here) == 0
	if time.Since(n.started) > joinTimeout && !isRefused {
		return nil
	}
	isUntried := func(m cluster.Member) bool { return m.Problem == nil }
	if problem == nil && len(here) == 0 && slices.ContainsFunc(n.cluster.Away(), isUntried) {
		return errStillJoining // a restarted node dials its saved members
	}
	return problem
}
