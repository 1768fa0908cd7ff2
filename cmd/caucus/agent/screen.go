package agent

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"caucus"
	"caucus/cluster/identity"
	"caucus/cmd/caucus/settings"
	"caucus/cmd/caucus/terminal"
	"caucus/cmd/caucus/terminal/describe"
	"caucus/internal/plain"
	"caucus/node"
	"caucus/node/api"
	"caucus/node/event"
	"caucus/node/note"
)

// A screen prints what happens while a node runs: once whether the node is in its team, and then its events.
type screen struct {
	*Host
	*node.Node
	restartCommand func(setting, value string) string // returns the command to restart with a changed setting; nil with "caucus up"
	links          []identity.Link                    // the links of --join
	before         *settings.Last                     // the node's last start; nil with "caucus up"
	isUnshared     bool                               // nobody is invited, since a node that joins would pass the table's card on
	noData         bool                               // no table was given, so the model was trained on Iris
	hasOwnTable    bool                               // a built-in model was trained on the user's file

	alone      <-chan time.Time // fires after discoveryTimeout, to give advice if no teammate was found
	tunnel     string
	worth      api.Worth
	invited    []string // the join links that need not be printed again
	invitation string   // as printed last
	notes      map[string]bool
	events     *event.Reader
	pending    []api.Event // the events that wait to be printed
	status     string      // the status line printed last; empty before the first
	isIn       bool        // what that line has said
	present    int         // how many members were online before the last change of settings
	page       string      // the link to the web UI, as printed last

	teamNotes map[string]time.Time // since when each note about the team has held; see lastingNotes
	recheck   <-chan time.Time     // fires when the newest of them has lasted
}

// joins reports whether this node joins or rejoins an existing team, so it need not print an invitation.
func (s *screen) joins() bool {
	return len(s.links) > 0 || s.before != nil && len(s.before.Teammates) > 0
}

// discoveryTimeout is how long finding teammates takes at most on a working network.
const discoveryTimeout = 10 * time.Second

// follow makes the screen show a node that has just started, or another one. It does not repeat what it has said.
func (s *screen) follow(n *node.Node, events *event.Reader) {
	if s.notes == nil {
		s.notes = map[string]bool{}
	}
	s.Node = n
	s.events = events
	s.alone = time.After(discoveryTimeout)
	s.invited = nil
}

// begin names the command that lists what leaves the machine, once. The built-in Iris table is public, and needs none.
func (s *screen) begin() {
	isPublic := s.Card().IsIris() && !s.hasOwnTable
	line := "What leaves this machine: " + terminal.Program() + " privacy" + describe.NodeFlag(s.URL())
	if !isPublic && !s.seen(line) {
		s.Terminal.Println(line)
	}
}

// reconnectTimeout is how long teammates may take to return after a change of settings, before the screen misses them.
const reconnectTimeout = 5 * time.Second

// watch prints updates until ctx ends, the node fails or a change arrives. It waits for 0.5 s without a new status, so
// that brief problems are not shown, and members that come together share a line.
func (s *screen) watch(ctx context.Context, changes <-chan change) (*change, error) {
	now := make(chan time.Time) // under synctest, a timer that is due at once can crash the race detector
	close(now)
	var refresh <-chan time.Time = now
	changed := s.Changed()
	published := s.readEvents()
	before := ""
	backBy := time.Now().Add(reconnectTimeout)
	for {
		select {
		case <-ctx.Done():
			return nil, nil
		case err := <-s.Failed():
			return nil, err
		case c := <-changes:
			s.present = s.Status().NumPresent()
			return &c, nil
		case <-s.alone:
		case <-s.recheck:
		case <-changed:
			changed = s.Changed()
		case <-published:
			published = s.readEvents()
			if len(s.pending) == 0 {
				continue
			}
		case <-refresh:
			refresh = nil
			in, line := s.Status().Line()
			isReconnecting := time.Now().Before(backBy) && s.Status().NumPresent() < s.present
			if !isReconnecting && (line == before || in && before == "") {
				s.show(ctx)
			} else {
				refresh = time.After(500 * time.Millisecond)
			}
			before = line
			continue
		}
		if refresh == nil {
			refresh = time.After(100 * time.Millisecond)
		}
	}
}

// hasOwnWording has the events that the console words itself, with details that must stay out of a log. It prints all
// others as they are.
var hasOwnWording = map[api.EventKind]bool{
	api.EventStart:     true,
	api.EventStop:      true,
	api.EventNotJoined: true,
	api.EventURL:       true,
	api.EventTunnel:    true,
	api.EventMuted:     true,
	api.EventNotLent:   true,
	api.EventMismatch:  true,
	api.EventNote:      true,
}

// readEvents adds the new events to s.news, and returns the channel that tells of more.
func (s *screen) readEvents() <-chan struct{} {
	events, more := s.events.Read()
	s.pending = append(s.pending, slices.DeleteFunc(events, func(e api.Event) bool { return hasOwnWording[e.Kind] })...)
	return more
}

// show prints what is new.
func (s *screen) show(ctx context.Context) {
	if note := s.Status().Network.TunnelNote(); note != s.tunnel {
		s.Terminal.Printf("\n%s\n", terminal.Clean(note))
		s.tunnel = note
	}
	s.showInvitation(ctx)
	isFirst := s.status == ""
	if !isFirst {
		s.showStatus()
	}
	if news := s.newWorth(s.EnsembleGain()); news != nil && s.before != nil {
		s.Terminal.Println()
		for _, line := range news {
			s.Terminal.Println(plain.Line(line))
		}
	}
	s.showNotes(ctx)
	s.Terminal.ShowHint()
	if isFirst { // last, where the link is easy to find
		s.showStatus()
	}
	if help := s.Status().SearchHelp(); help != "" && !s.seen(help) {
		s.Terminal.Printf("\n%s\n", terminal.Clean(help))
	}
}

// showStatus prints the events, and the status line if the node has got in or out of its team.
func (s *screen) showStatus() {
	s.PublishChanges()
	s.readEvents()
	in, line := s.Status().Line()
	isNews := s.status == "" || in != s.isIn || !in && line != s.status
	if isNews && in { // the line counts them
		s.pending = slices.DeleteFunc(s.pending, func(e api.Event) bool {
			return e.Kind == api.EventJoin || e.Kind == api.EventRecovery
		})
	}
	var parts []string
	for _, sentence := range event.Summarize(s.pending) {
		parts = append(parts, sentence+".")
	}
	if isNews {
		s.Terminal.Println()
		parts = append(parts, line)
		s.status = line
		s.isIn = in
	} else if in && slices.ContainsFunc(s.pending, event.ChangesMembers) {
		parts = append(parts, s.Status().OnlineSummary())
	}
	if link := s.WebUILink(); link != s.page {
		parts = append(parts, "Page: "+link)
		s.page = link
	}
	s.pending = nil
	if parts != nil {
		s.Terminal.Println(terminal.Clean(strings.Join(parts, " ")))
	}
}

// newWorth returns the lines to print about whether the team beats this node's model alone. The verdict is printed whenever
// it changes, but now.Advice only once.
func (s *screen) newWorth(now api.Worth) (news []string) {
	if now.State != api.Measured {
		return nil
	}
	if now.Verdict != s.worth.Verdict && now.Verdict != api.Unknown {
		s.worth.Verdict = now.Verdict
		news = append(news, now.Text) // Text includes the advice
	} else if now.Advice != "" && s.worth.Advice == "" {
		news = append(news, now.Advice)
	}
	s.worth.Advice = cmp.Or(now.Advice, s.worth.Advice)
	return news
}

// showInvitation prints the join command whenever it has a new link, as when a tunnel opens.
func (s *screen) showInvitation(ctx context.Context) {
	links := s.Status().JoinLinks()
	isNew := func(link string) bool { return !slices.Contains(s.invited, link) }
	// Until the node has joined, its link would lead to a separate team.
	if s.isUnshared || !slices.ContainsFunc(links, isNew) || s.Status().Join.Problem() != nil {
		return
	}
	link := links[0]
	team := s.Members(ctx)
	isWanted := !s.joins() || s.invited != nil || s.HandsOut()
	if isWanted && team.Invitation != s.invitation {
		s.invitation = team.Invitation
		who := "Teammates paste this to join:"
		isLoopback := strings.HasPrefix(link, "http://127.")
		if isLoopback {
			who = "To join from another terminal of this machine, paste this:"
		}
		s.Terminal.ShowLine(who, describe.JoinCommand(team.Invitation))
		if hint := ownAppHint(team); hint != "" {
			s.Terminal.Println(hint)
		}
		if team.InvitationNote != "" {
			s.Terminal.Show(note.Notice("%s", team.InvitationNote))
		}
		if line := caucus.InstallLine(); line != "" && !isLoopback {
			s.Terminal.ShowLine("They need Caucus first:", line)
		}
		if text := s.Status().Network.LinkNote(); text != "" && s.before != nil && !isLoopback {
			s.Terminal.Show(note.Notice("%s", text))
		}
	}
	const maxRemembered = 100 // a teammate can announce any number of URLs
	s.invited = append(s.invited[max(0, len(s.invited)-maxRemembered):], links...)
}

// ownAppHint tells the teammates of a node that serves an app how to serve theirs: the join line starts a built-in model.
func ownAppHint(team api.Members) string {
	switch {
	case team.Members[0].Model != "flask":
		return ""
	case strings.HasPrefix(team.Invitation, "--model"):
		return "For another app, replace --model with --upstream URL."
	}
	return "For another app, add --upstream URL."
}
