//go:build full

package web_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml/dataset"
	"caucus/node"
	"caucus/node/api"
	"caucus/tests/proxy"
)

// labelsAreApart is JavaScript: no label of the diagram covers another one, or leaves the diagram.
const labelsAreApart = `((frame, boxes) => boxes.every((a, i) =>
	a.left >= frame.left - 1 && a.right <= frame.right + 1 && a.top >= frame.top - 1 && a.bottom <= frame.bottom + 1 &&
	boxes.slice(0, i).every((b) => a.left >= b.right - 1 || b.left >= a.right - 1 || a.top >= b.bottom - 1 || b.top >= a.bottom - 1))
)(document.getElementById("network").getBoundingClientRect(),
	[...document.querySelectorAll(".peer-name, .peer-about, .peer-vote")].map((part) => part.getBoundingClientRect()))`

// lookAtTeam checks that the diagram is legible at several widths. If CAUCUS_SCREENSHOTS names a folder, it saves
// pictures there.
func (p *page) lookAtTeam(step string) {
	p.t.Helper()
	for _, width := range []int64{375, 390, 700, 940, 1280} {
		p.resize(width, 800)
		p.wait(`Math.abs(document.getElementById("links").viewBox.baseVal.width * 16 - document.getElementById("network").clientWidth) < 1`)
		for _, theme := range []string{"dark", "light"} {
			if folder := os.Getenv("CAUCUS_SCREENSHOTS"); folder != "" {
				p.eval(fmt.Sprintf("document.documentElement.dataset.theme = %q", theme))
				p.saveScreenshot(filepath.Join(folder, fmt.Sprintf("team-%s-%d-%s", step, width, theme)))
			}
		}
		p.holds(labelsAreApart + ` && document.documentElement.scrollWidth <= innerWidth`)
	}
}

func (p *page) saveScreenshot(path string) {
	p.t.Helper()
	suffix, picture, err := p.screenshot()
	if err == nil {
		err = os.WriteFile(path+suffix, picture, 0o600)
	}
	must.NoError(p.t, err)
}

// crowd returns 40 members with every condition. relayOf names the relay of the i-th.
func crowd(relayOf func(i int) string) (members []api.Member) {
	names := strings.Fields("ana bo cy dee maximiliane-von-hohenzollern-sigmaringen-laptop eli farid gus hana-macbook-pro ito")
	models := strings.Fields("knn randforest svm linear HistGradientBoostingClassifier tree boost")
	for i := range 40 {
		m := api.Member{ID: fmt.Sprint("id", i), Name: names[i%len(names)], Model: models[i%len(models)], State: api.Online}
		if i >= len(names) {
			m.Name += fmt.Sprint("-", i)
		}
		m.Down = i == 12
		if i%13 == 7 {
			m.State = "offline"
		} else {
			m.Via = relayOf(i)
		}
		members = append(members, m)
	}
	return members
}

// openWithCrowd opens a node's page, but with made-up members. The page's events are those that the node publishes.
func openWithCrowd(t *testing.T, n *node.Node, members []api.Member) *page {
	var weights []map[string]any
	for i, m := range members {
		weights = append(weights, map[string]any{"node": m.ID, "counts": float64(1+i%4) / 100, "muted": i == 9})
	}
	routes := http.NewServeMux()
	routes.Handle("/", proxy.To(n.URL(), http.DefaultTransport))
	routes.HandleFunc("/events", func(w http.ResponseWriter, r *http.Request) {
		team := n.Members(r.Context())
		team.Self = members[0].ID
		team.Members = members
		for name, body := range map[string]any{"members": team, "weights": map[string]any{"members": weights, "reason": "made up"}} {
			data, _ := json.Marshal(body)
			fmt.Fprintf(w, "event:%s\ndata:%s\n\n", name, data)
		}
		http.NewResponseController(w).Flush()
		<-r.Context().Done()
	})
	front := httptest.NewServer(routes)
	t.Cleanup(front.Close)
	p := openInFront(t, strings.Replace(n.WebUILink(), n.URL(), front.URL, 1))
	p.wait(`document.querySelector(".member")`)
	p.ready() // its map is a round, too
	p.watchTeam()
	p.wait(fmt.Sprintf(`document.querySelectorAll(".peer").length === %d`, len(members)))
	return p
}

func publishRound(n *node.Node, members []api.Member, round, label string) {
	for i, m := range members {
		vote := api.Event{Kind: api.EventVote, Round: round, Member: m.Name, MemberID: m.ID, Outcome: api.OK, Count: 1}
		switch {
		case m.State != api.Online:
			vote.Outcome = m.State
		case m.Down:
			vote.Outcome = api.Error
		case i%6 == 5:
			vote.Label = "virginica"
		default:
			vote.Label = label
		}
		n.Events().Publish(vote)
	}
	n.Events().Publish(api.Event{Kind: api.EventPrediction, Round: round, Label: label, Count: 1})
}

func TestFortyMembersAreLegible(t *testing.T) {
	for name, relayOf := range map[string]func(int) string{
		"direct":       func(int) string { return "" },
		"one-relay":    func(i int) string { return map[bool]string{true: "bo"}[i > 1] },
		"three-relays": func(i int) string { return map[int]string{5: "bo", 6: "cy", 7: "dee"}[i/5] },
	} {
		t.Run(name, func(t *testing.T) {
			n := startNodes(t, dataset.Iris(), 1)[0]
			members := crowd(relayOf)
			p := openWithCrowd(t, n, members)
			publishRound(n, members, "a1b2", "versicolor")
			n.Events().Publish(api.Event{Kind: api.EventGossip, Round: "c3d4", Member: "gus", Peer: "cy", PeerID: "id2", Path: "gossip"})
			p.wait(has(peer("cy")+" .diamond") + ` && !` + has("#packets > *"))
			p.see(peer("ito"), "muted")
			p.see(peer("cy-12"), "down")
			if name == "direct" {
				p.expectAccessible("40 members")
			}
			p.eval(`document.querySelectorAll("#team-tab > :not(#network-part)").forEach((part) => { part.hidden = true; })`)
			p.lookAtTeam("forty-" + name)
			p.clean()
		})
	}
}

// dotsFormARing is JavaScript: all dots have one size, and each is a corner of their convex hull, so none is a hub.
const dotsFormARing = `[...document.querySelectorAll(".peer .peer-dot")].map((dot) => dot.getBoundingClientRect()).every((a, i, dots) => {
	const [b, c] = [dots[(i + 1) % dots.length], dots[(i + 2) % dots.length]];
	return Math.abs(a.width - b.width) < 0.1 && (dots.length < 3 || (b.x - a.x) * (c.y - b.y) > (b.y - a.y) * (c.x - b.x));
})`

func TestATeamIsARingOfEqualMembers(t *testing.T) {
	for _, size := range []int{1, 2, 3, 5, 9, 12, 30} {
		t.Run(fmt.Sprint(size), func(t *testing.T) {
			n := startNodes(t, dataset.Iris(), 1)[0]
			members := crowd(func(i int) string { return map[int]string{3: "bo"}[i%7] })[:size]
			p := openWithCrowd(t, n, members)
			publishRound(n, members, "a1b2", "versicolor")
			p.wait(has(".peer-vote") + ` && !` + has("#packets > *"))
			p.eval(`document.querySelectorAll("#team-tab > :not(#network-part), #activity").forEach((part) => { part.hidden = true; })`)
			p.lookAtTeam(fmt.Sprint("ring-", size))
			p.holds(dotsFormARing)

			// Each pair of online members has one line, except this node and a relayed member.
			online, relayed := 0, 0
			for _, m := range members {
				if m.State == api.Online {
					online++
				}
				if m.Via != "" {
					relayed++
				}
			}
			const lines = `document.querySelectorAll(".link-line").length + (document.querySelector(".mesh")?.getAttribute("d").match(/L/g).length ?? 0)`
			p.holds(fmt.Sprint(lines, " === ", online*(online-1)/2-relayed))
			p.clean()
		})
	}
}

func TestVoteFloodKeepsNoticesAndBoundsDOMSize(t *testing.T) {
	const evil = `<img src=x onerror=alert(1)>`
	n := startNodes(t, dataset.Iris(), 1)[0]
	members := crowd(func(int) string { return "" })
	p := openWithCrowd(t, n, members)
	n.Events().Publish(api.Event{Kind: api.EventFailure, Member: evil})
	for round := range 1000 {
		publishRound(n, members, fmt.Sprint(round), "setosa")
		if round%40 == 0 {
			p.holds(`document.querySelectorAll("#packets > *").length <= 40 && document.querySelectorAll("#activity li").length <= 16`)
		}
	}
	publishRound(n, members, "last", "versicolor")
	p.see(".peer-result", "versicolor")
	p.see("#notices .warn", evil)
	p.holds(`!document.querySelector("#activity :is([aria-live], [role])") && !document.getElementById("activity").closest("[aria-live]")`)
	p.clean()
}
