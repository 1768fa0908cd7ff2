package node

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/machine"
	"caucus/cluster/session"
	"caucus/cluster/state"
	"caucus/internal/advice"
	"caucus/node/api"
)

// joinTimeout is how long a starting node waits to join its team. After that it reports ready, even if it is still alone.
const joinTimeout = 10 * time.Second

// searchEvery says that only every fifth attempt to join also searches this machine and the local network for a teammate. A
// search opens a connection to each node on this machine, and there may be a hundred.
const searchEvery = 5

var errStillJoining = errors.New("still joining the team")

// join joins a team through one of the links, in the background. It retries until one works, and sends the result of the
// first attempt to n.joined.
func (n *Node) join(ctx context.Context, d discovery) {
	if len(n.links) == 0 {
		n.joined <- nil
		return
	}
	n.working.Go(func() {
		for attempt := 0; ; attempt++ {
			unreached, err := n.joinOne(ctx, d, attempt%searchEvery == 0)
			n.setJoinErr(err)
			if attempt == 0 {
				n.joined <- err
			}
			if err == nil {
				isDone := func(link identity.Link) bool { return serviceName(link) == "" && !slices.Contains(unreached, link) }
				if seeds := slices.DeleteFunc(slices.Clone(n.links), isDone); len(seeds) > 0 {
					n.followSeeds(ctx, seeds)
				}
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

// joinOne tries the links in order until one works. If search is set and a link fails, it looks for a member of that link's
// team on this machine or in the local network. A dead link counts as success if the node has found the team anyway. So does
// a link to this node itself, if no other link works: the node is then the first of its team, and unreached has the others.
func (n *Node) joinOne(ctx context.Context, d discovery, search bool) (unreached []identity.Link, problems error) {
	isFirst := false
	for _, link := range n.links {
		err := tryLink(ctx, n.machine, link, n.joinAnyAddress)
		// Success does not prove that we joined the link's team: its address may belong to this node, or to our previous
		// team.
		hasMissed := n.leadsToOtherTeam(link) || !isAccepted(err) && n.isAlone()
		if search && hasMissed {
			if found, ok := d.redirect(ctx, link, err); ok {
				err = n.cluster.Join(ctx, found)
			}
		}
		if err == nil || n.isInTeamOf(link) {
			n.cluster.Release()
			n.meet(ctx)
			return nil, nil
		}
		if errors.Is(err, session.ErrSelf) {
			isFirst = true
			n.setOwnName(serviceName(link))
			continue
		}
		unreached = append(unreached, link)
		if n.hasTokenFile && errors.Is(err, session.ErrToken) {
			problems = errors.Join(problems, joinError{"the node at " + link.URL + " has another token. " + renewTokenFile, err})
			continue
		}
		problems = errors.Join(problems, advise(n.machine, n.folder, link, err))
	}
	n.cluster.Release()
	if isFirst {
		n.meet(ctx)
		return unreached, nil
	}
	return nil, problems
}

func isAccepted(err error) bool { return err == nil || errors.Is(err, session.ErrSelf) }

// hasTokenOf reports whether the team token saved in folder equals the token in link.
func hasTokenOf(folder *state.Folder, link identity.Link) bool {
	own, _ := folder.Token()
	return link.Token != nil && *link.Token == own
}

func (n *Node) leadsToOtherTeam(link identity.Link) bool {
	return link.Token != nil && !hasTokenOf(n.folder, link)
}

// isInTeamOf reports whether link leads to the team that this node is already in, and a teammate is online.
func (n *Node) isInTeamOf(link identity.Link) bool { return !n.leadsToOtherTeam(link) && !n.isAlone() }

// meet waits for the teammates' model cards, and copies any label and column names that this node's model lacks.
func (n *Node) meet(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, joinTimeout)
	defer cancel()
	if !n.isAlone() {
		n.team.AwaitCards(ctx)
		n.addOns.adoptNames(ctx, n.team.Now())
	}
}

// CheckLinks returns nil if one of the links in c.Join would let this node in, without joining. Call it before a change of
// settings, so that a bad link changes nothing. c.Folder must be open.
func (n *Node) CheckLinks(ctx context.Context, c Config) error {
	if slices.ContainsFunc(c.Join, n.isInTeamOf) {
		return nil
	}
	return checkLinks(ctx, c.discovery(n.url), c.Join, n.cluster.CheckJoin)
}

// CheckLinks is Node.CheckLinks for a node that has not started yet.
func CheckLinks(ctx context.Context, c Config) error {
	d := c.discovery("")
	return checkLinks(ctx, d, c.Join, d.checkJoin)
}

func checkLinks(ctx context.Context, d discovery, links []identity.Link, checkJoin func(context.Context, identity.Link) error) (problems error) {
	for _, link := range links {
		err := tryLink(ctx, d.machine, link, checkJoin)
		if !isAccepted(err) {
			if found, ok := d.redirect(ctx, link, err); ok {
				err = checkJoin(ctx, found)
			}
		}
		if isAccepted(err) {
			return nil
		}
		problems = errors.Join(problems, advise(d.machine, d.folder, link, err))
	}
	return problems
}

// tryLink calls join with a link. On failure it retries with the token of a local node, or with http and https swapped.
func tryLink(ctx context.Context, m *machine.Machine, link identity.Link, join func(context.Context, identity.Link) error) error {
	err := join(ctx, link)
	if errors.Is(err, session.ErrToken) && link.Token == nil && m.IsLocal(link.URL) {
		if link.Token = localToken(ctx, m, link.URL); link.Token != nil {
			return join(ctx, link)
		}
	}
	if other := otherScheme(link.URL); other != "" && err != nil && !errors.Is(err, session.ErrToken) {
		link.URL = other
		if again := join(ctx, link); again == nil || errors.Is(again, session.ErrToken) {
			return again
		}
	}
	return err
}

// LinkVariants returns the links to try for one that a user typed: the link itself, and perhaps one with http and https
// swapped. If the link leads to a node on this machine, a missing token is filled in.
func LinkVariants(ctx context.Context, m *machine.Machine, link identity.Link) []identity.Link {
	if link.Token == nil && m.IsLocal(link.URL) {
		link.Token = localToken(ctx, m, link.URL)
	}
	if other := otherScheme(link.URL); other != "" {
		return []identity.Link{link, {URL: other, Token: link.Token}}
	}
	return []identity.Link{link}
}

// localToken returns the team token of the node that this user runs on this machine at address's port, or nil.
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

// otherScheme returns address with http and https swapped if its scheme looks mistyped, or "". Tunnel URLs have https and no
// port; node URLs have http and a port. Falling back to http is safe, since members encrypt their traffic themselves.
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

// A joinError wraps an error, and replaces its message with one that tells the user what to do.
type joinError struct {
	text string
	error
}

func (e joinError) Error() string { return e.text }
func (e joinError) Unwrap() error { return e.error }

// KeepsTrying is the last sentence of a join error after which the node retries.
const KeepsTrying = " This node keeps trying."

// WithoutRetry returns a join error without the sentence KeepsTrying, for a caller that gives up.
func WithoutRetry(err error) error {
	return joinError{strings.ReplaceAll(err.Error(), KeepsTrying, ""), err}
}

var errFull = joinError{session.ErrFull.Error() + ". Wait until a member stops, or start a second team." + KeepsTrying, session.ErrFull}

const renewTokenFile = `Removing a member changes the team's token. "caucus invite" prints it there, after #join=: write it into the --token-file.`

const askForLink = `Ask a teammate for a new join link: "caucus invite" prints it.`

func advise(m *machine.Machine, folder *state.Folder, link identity.Link, err error) error {
	switch {
	case errors.Is(err, session.ErrToken) && link.Token == nil:
		return joinError{fmt.Sprintf("the address %s lacks the team's token. %s", link.URL, askForLink), err}
	case errors.Is(err, session.ErrOtherTeam) && hasTokenOf(folder, link) && cluster.HasMembers(folder):
		return fmt.Errorf("a node of another team has the address %s now.%s", link.URL, KeepsTrying) // don't wrap ErrToken: it would abort the start
	case errors.Is(err, session.ErrToken):
		return joinError{"this join link is no longer valid. " + askForLink, err}
	case errors.Is(err, session.ErrFull):
		return errFull
	}
	if older, ok := errors.AsType[session.VersionError](err); ok {
		return joinError{older.Error(), err}
	}
	if m.IsLocal(link.URL) {
		return fmt.Errorf("%w. Is that node running? %w.%s", err, advice.UseUpstream, KeepsTrying)
	}
	firewall := ""
	if u, _ := url.Parse(link.URL); u != nil && net.ParseIP(u.Hostname()).IsPrivate() {
		firewall = `In the same Wi-Fi, its firewall must let Caucus in: on Windows, search for "Allow an app through Windows Firewall". `
	}
	return joinError{err.Error() + ". Is that node running? " + firewall + "From another network, it needs a tunnel (--tunnel srv.us)." + KeepsTrying, err}
}

func (n *Node) setJoinErr(err error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.joinErr = err
	n.team.Changed()
}

func (n *Node) setOwnName(name string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.ownName = name
}

// ownNameNote explains why a node is alone if it was told to join a name that leads to itself. Otherwise it returns "".
func (n *Node) ownNameNote() string {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.ownName == "" || len(n.cluster.Away()) > 0 {
		return ""
	}
	return " It has joined nobody yet: " + n.ownName + " leads only to this node itself." + KeepsTrying
}

func (n *Node) lastJoinErr() error {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.joinErr
}

// JoinProblem returns why this node is not in its team, or nil if it is. Besides a failed join, the reason can be that the
// team changed its token while this node was offline.
func (n *Node) JoinProblem() error {
	here, _ := n.others()
	return n.joinProblem(here)
}

func (n *Node) joinProblem(here []string) error {
	if problem := n.lastJoinErr(); problem != nil {
		return problem
	}
	for _, m := range n.cluster.Away() { // check even if teammates are online: they may have missed a token change, too
		if errors.Is(m.Problem, session.ErrNewer) || errors.Is(m.Problem, session.ErrToken) && len(here) == 0 {
			const text = `your team has a new join link, perhaps because a member was removed. Ask %s for it: "caucus invite" prints it there.`
			return joinError{fmt.Sprintf(text, m.Name), m.Problem}
		}
		if errors.Is(m.Problem, session.ErrFull) && len(here) == 0 {
			return errFull
		}
	}
	return nil
}

// HasNotJoined reports whether this node is outside the team that it should be in. It is false for a member that restarts
// with its own team's link while all teammates are offline: its replies already list them as missing.
func (n *Node) HasNotJoined() bool {
	if n.lastJoinErr() == nil && len(n.team.Now().Away) == 0 { // each request comes here, and JoinProblem lists the whole team
		return false
	}
	problem := n.JoinProblem()
	switch {
	case problem == nil:
		return false
	case errors.Is(problem, session.ErrToken), errors.Is(problem, session.ErrFull), n.team.Now().IsAlone:
		return true
	}
	return !slices.ContainsFunc(n.links, func(link identity.Link) bool { return hasTokenOf(n.folder, link) })
}

// ready returns an error while the node has not joined its team, or is shutting down. After joinTimeout, a node is ready
// without its team.
func (n *Node) ready() error {
	if n.port.isStopping() {
		return errors.New("this node is shutting down")
	}
	if time.Since(n.started) > joinTimeout {
		return nil
	}
	return n.JoinProblem()
}
