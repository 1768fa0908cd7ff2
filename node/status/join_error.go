package status

import (
	"errors"
	"net"
	"net/url"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/machine"
	"caucus/cluster/reach"
	"caucus/cluster/session"
	"caucus/internal/advice"
)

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

// hasTokenOf reports whether link has the node's token.
func hasTokenOf(f cluster.Finder, link identity.Link) bool {
	return link.Token != nil && !f.IsForeign(link)
}
