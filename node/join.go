package node

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"strings"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/machine"
	"caucus/cluster/session"
	"caucus/node/api"
)

// readyWithin is when a node counts as ready although it has not joined: it can answer alone.
const readyWithin = 10 * time.Second

// join joins one of the given members, and goes on trying until one answers.
func (n *Node) join(ctx context.Context, links []identity.Link) {
	if len(links) == 0 {
		n.joined <- nil
		return
	}
	n.setProblem(errors.New("still joining the team"))
	n.working.Go(func() {
		for first := true; ; first = false {
			err := n.joinOne(ctx, links)
			n.setProblem(err)
			if first {
				n.joined <- err
			}
			if err == nil {
				return
			}
			select {
			case <-ctx.Done():
				return
			case <-time.After(2 * time.Second):
			}
		}
	})
}

// joinOne tries the links one after the other. A link of yesterday may lead nowhere, or to this
// node itself. That is no problem if the team is here already.
func (n *Node) joinOne(ctx context.Context, links []identity.Link) (problems error) {
	for _, link := range links {
		err := n.call(ctx, link)
		own, _ := n.folder.Token()
		ownTeam := link.Token == nil || *link.Token == own
		if err == nil || errors.Is(err, session.ErrSelf) || ownTeam && !n.isAlone() {
			n.meet(ctx)
			return nil
		}
		problems = errors.Join(problems, n.advise(link, err))
	}
	return problems
}

// meet waits until this node can vote with its team.
func (n *Node) meet(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, readyWithin)
	defer cancel()
	if !n.isAlone() {
		n.team.Meet(ctx)
		n.names.Adopt(ctx, n.team.Now())
	}
}

// call joins the node of a link, also if the link has https for http, or the reverse. On this machine,
// an address without a token is enough.
func (n *Node) call(ctx context.Context, link identity.Link) error {
	err := n.cluster.Join(ctx, link)
	if errors.Is(err, session.ErrToken) && link.Token == nil && n.machine.IsHere(link.URL) {
		if link.Token = localToken(ctx, n.machine, link.URL); link.Token != nil {
			return n.cluster.Join(ctx, link)
		}
	}
	if other := otherScheme(link.URL); other != "" && err != nil && !errors.Is(err, session.ErrToken) {
		link.URL = other
		if again := n.cluster.Join(ctx, link); again == nil || errors.Is(again, session.ErrToken) {
			return again
		}
	}
	return err
}

// Meanings returns the links that call would try.
func Meanings(ctx context.Context, m *machine.Machine, link identity.Link) []identity.Link {
	if link.Token == nil && m.IsHere(link.URL) {
		link.Token = localToken(ctx, m, link.URL)
	}
	if other := otherScheme(link.URL); other != "" {
		return []identity.Link{link, {URL: other, Token: link.Token}}
	}
	return []identity.Link{link}
}

// localToken asks a node of the same user for its token, or returns nil.
func localToken(ctx context.Context, m *machine.Machine, address string) *identity.Token {
	running, _ := api.SavedRunning(m) // if this fails, joining says that the token is missing
	for _, r := range running {
		if r.URL[strings.LastIndex(r.URL, ":"):] != address[strings.LastIndex(address, ":"):] {
			continue
		}
		members, _ := api.NewClient(r.URL, r.Password).On(m).Members(ctx)
		if link, err := identity.ParseLink(members.JoinLink); err == nil {
			return link.Token
		}
	}
	return nil
}

// otherScheme corrects common mistakes: tunnels have https and no port, nodes have http and a port.
// Sessions are encrypted anyway.
func otherScheme(address string) string {
	u, err := url.Parse(address)
	switch {
	case err == nil && u.Scheme == "https" && u.Port() != "":
		return "http://" + u.Host + u.Path
	case err == nil && u.Scheme == "http" && u.Port() == "":
		return "https://" + u.Host + u.Path
	}
	return ""
}

// advice is an error in words that say what to do.
type advice struct {
	text string
	error
}

func (a advice) Error() string { return a.text }
func (a advice) Unwrap() error { return a.error }

// KeepsTrying ends the problem of a node whose link leads nowhere.
const KeepsTrying = " This node keeps trying."

const askForLink = `Ask a teammate for a new link: "caucus invite" prints it.`

func (n *Node) advise(link identity.Link, err error) error {
	switch {
	case errors.Is(err, session.ErrToken) && link.Token == nil:
		return advice{fmt.Sprintf("the address %s alone is not enough. %s", link.URL, askForLink), err}
	case errors.Is(err, session.ErrToken):
		return advice{"this link is not valid any more. " + askForLink, err}
	}
	if older, ok := errors.AsType[session.VersionError](err); ok {
		return advice{older.Error(), err}
	}
	if n.machine.IsHere(link.URL) {
		return advice{err.Error() + ". Does that node run? Its terminal shows its link. To vote with a Flask app, use --upstream in place of --join." + KeepsTrying, err}
	}
	firewall := ""
	if u, _ := url.Parse(link.URL); u != nil && net.ParseIP(u.Hostname()).IsPrivate() {
		firewall = `In the same Wi-Fi, its firewall must let Caucus in: on Windows, search for "Allow an app through Windows Firewall". `
	}
	return advice{err.Error() + ". Does that node run? " + firewall + "From another network, it needs a tunnel, such as --tunnel srv.us." + KeepsTrying, err}
}

func (n *Node) setProblem(err error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.problem = err
	n.team.Changed()
}

// JoinProblem says why this node is not in its team, or nil if it is. While it was away, the team may
// have got another token.
func (n *Node) JoinProblem() error {
	here, _ := n.others()
	return n.joinProblem(here)
}

func (n *Node) joinProblem(here []string) error {
	n.mu.Lock()
	problem := n.problem
	n.mu.Unlock()
	if problem != nil {
		return problem
	}
	for _, m := range n.cluster.Away() { // those who are here may have missed the new token, too
		if errors.Is(m.Problem, session.ErrNewer) || errors.Is(m.Problem, session.ErrToken) && len(here) == 0 {
			const text = `your team has a new link, perhaps because somebody was removed. Ask %s for it: "caucus invite" prints it there.`
			return advice{fmt.Sprintf(text, m.Name), m.Problem}
		}
	}
	return nil
}

// ready says why the node is not ready yet.
func (n *Node) ready() error {
	if time.Since(n.started) > readyWithin {
		return nil
	}
	return n.JoinProblem()
}
