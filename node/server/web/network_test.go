//go:build full

package web_test

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"caucus/cluster/machine"
	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/node"
	"caucus/node/api"
	"caucus/tests/proxy"
)

// A firewall lets a node call only one address. When it is cut, the node seems to have been killed.
type firewall struct {
	machine.Network
	cut     context.Context
	allowed string
}

func (f *firewall) Dial(ctx context.Context, d *net.Dialer, address string) (net.Conn, error) {
	if f.cut.Err() != nil || address != f.allowed {
		return nil, fmt.Errorf("the firewall blocks %s", address)
	}
	conn, err := f.Network.Dial(ctx, d, address)
	if err == nil {
		context.AfterFunc(f.cut, func() { conn.Close() })
	}
	return conn, err
}

func (f *firewall) Listen(address string) (net.Listener, error) {
	listener, err := f.Network.Listen(address)
	return cutListener{listener, f.cut}, err
}

// A cutListener closes each connection when cut ends, and later ones at once.
type cutListener struct {
	net.Listener
	cut context.Context
}

func (l cutListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err == nil {
		context.AfterFunc(l.cut, func() { conn.Close() })
	}
	return conn, err
}

// startBehindFirewall starts a member that can call only the relay.
func startBehindFirewall(t *testing.T, c node.Config, relay *node.Node) (n *node.Node, kill func()) {
	t.Helper()
	cut, kill := context.WithCancel(context.Background())
	t.Cleanup(kill)
	c.Machine = machine.This()
	c.Machine.Network = &firewall{Network: c.Machine.Network, cut: cut, allowed: addressOf(relay)}
	return startNode(t, c, []*node.Node{relay}), kill
}

func addressOf(n *node.Node) string { return strings.TrimPrefix(n.URL(), "http://") }

// watchTeam opens the tab "Team", and waits for its events. From then on, window.packets has the class of each mark
// that travels.
func (p *page) watchTeam() {
	p.t.Helper()
	p.eval(`(window.packets = [], new MutationObserver((changes) => {
		for (const {addedNodes} of changes) addedNodes.forEach(({className}) => packets.push(className));
	}).observe(document.getElementById("packets"), {childList: true}))`)
	p.openTab("#to-team")
	p.wait(`document.querySelector("#notices li")`)
}

func peer(name string) string { return fmt.Sprintf(`.peer[data-name=%q]`, name) }

// has is JavaScript.
func has(element string) string { return fmt.Sprintf(`document.querySelector(%q)`, element) }

func predictOn(t *testing.T, n *node.Node) {
	t.Helper()
	reply, err := http.Post(n.URL()+"/consensus", "application/json", strings.NewReader(`{"features": [5, 3.4, 1.4, 0.2]}`))
	must.NoError(t, err)
	defer reply.Body.Close()
	if reply.StatusCode != http.StatusOK {
		t.Fatal(reply.Status)
	}
}

func TestDiagramShowsJoinsRelaysVotesAndFailures(t *testing.T) {
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	bo := startNode(t, contestant(t, "bo", 3), nil)
	ana, _ := startBehindFirewall(t, contestant(t, "ana", 5), bo)
	p := openInFront(t, ana.WebUILink())
	p.ready() // its map is a round, too
	p.watchTeam()
	p.wait(has(`.link-line[data-name="bo"]:not(.is-relayed)`))

	_, killCy := startBehindFirewall(t, contestant(t, "cy", 7), bo)
	p.see("#notices", "cy joined")
	p.wait(has(`.link-line[data-name="cy"].is-relayed`))
	p.see(peer("bo"), "relay")
	p.see(peer("cy"), "knn")
	p.see(peer("cy"), "%")

	p.press("#network-predict", kb.Enter)
	for _, name := range []string{"ana", "bo", "cy"} {
		p.see(peer(name)+" .peer-vote", "versicolor")
	}
	p.see(".peer-result", "versicolor")
	p.see("#traffic", "cy voted versicolor")
	p.see("#network-said", "versicolor")
	p.wait(`packets.join() === "swatch colour-1,swatch colour-1"`)

	predictOn(t, bo)
	p.wait(has(peer("bo")+" .diamond") + ` && packets.at(-1) === "diamond"`)
	p.see(`#traffic [data-kind="gossip"]`, "setosa")
	p.wait(`!` + has("#packets > *"))
	p.lookAtTeam("relay")

	killCy()
	p.see("#notices .warn", "cy")
	p.see(peer("cy"), "offline")
	p.wait(`!` + has(`.link-line[data-name="cy"]`))
	p.wait(`!` + has(".peer-vote")) // that round was of another team
	p.see("#network-caption", "averages")
	p.expectAccessible("the diagram")
	p.clean()

	ana.Close()
	p.see("#network-caption", "last known state")
	p.holds(has("#network.is-stale") + " !== null")
}

func TestTeamTabWarnsOfASoleRelayAndOfItsLoss(t *testing.T) {
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	tunnel := httptest.NewUnstartedServer(nil)
	t.Cleanup(tunnel.Close)
	address := tunnel.Listener.Addr().String()
	host := contestant(t, "bo", 3)
	host.PublicURL = "http://" + address
	bo := startNode(t, host, nil)
	tunnel.Config.Handler = proxy.To(bo.URL(), http.DefaultTransport)
	tunnel.Start()
	startAtHome := func(c node.Config) *node.Node {
		c.Machine = machine.This()
		c.Machine.Network = &firewall{Network: c.Machine.Network, cut: t.Context(), allowed: address}
		return startNode(t, c, []*node.Node{bo})
	}
	p := openInFront(t, startAtHome(contestant(t, "ana", 5)).WebUILink())
	p.watchTeam()
	startAtHome(contestant(t, "cy", 7))
	p.see("#team-notes", "only through bo")
	p.see("#team-notes", "Open a tunnel to the Internet")
	bo.Close()
	p.see("#team-notes", "cy was reached through bo, who is offline")
}

// Each laptop knows one species, so a row's weights are far from the average ones.
func TestVotesAreShownWithTheWeightsOfTheirRound(t *testing.T) {
	nodes := flowers(t, "laptop-1", "laptop-2", "laptop-3")
	p := openInFront(t, nodes[2].WebUILink())
	p.see("#node", "Team of 3")
	p.ready()
	p.watchTeam()
	setosa := api.Features{List: ml.Row{ml.Number(5.1), ml.Number(3.5), ml.Number(1.4), ml.Number(0.2)}}
	reply, err := api.NewClient(nodes[2].URL(), "").Consensus(t.Context(), setosa, api.Options{Wait: "all"})
	if err != nil || reply.Counted != 3 {
		t.Fatalf("got %+v, %v", reply, err)
	}
	p.see("#network-caption", "round "+reply.Round[:4])
	for _, vote := range reply.Votes {
		weight := fmt.Sprintf("%.0f%%", 100*vote.Weight)
		p.holds(fmt.Sprintf("%s.textContent === %q", has(peer(vote.Name)+" .peer-weight"), weight))
		p.see("#traffic", "with weight "+weight)
	}
	p.clean()
}

func TestReducedMotionShowsTheSameWithoutMovement(t *testing.T) {
	nodes := flowers(t, "laptop-1", "laptop-2", "laptop-3")
	p := openInFront(t, nodes[0].WebUILink())
	if _, err := chromedp.Call(p.ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
		Features: []*emulation.MediaFeature{{Name: "prefers-reduced-motion", Value: "reduce"}},
	}); err != nil {
		t.Fatal(err)
	}
	p.see("#node", "Team of 3")
	p.ready()
	p.watchTeam()
	p.press("#network-predict", kb.Enter)
	predictOn(t, nodes[1])
	p.wait(`document.querySelectorAll(".peer > .peer-vote").length === 3 && ` + has(".peer .diamond"))
	p.holds(`packets.length === 0 && document.getAnimations().length === 0`)
	p.lookAtTeam("three")
	p.clean()
}

func TestPastEventsAreListedOnceAndNotAnimated(t *testing.T) {
	nodes := startNodes(t, dataset.Iris(), 2)
	p := openInFront(t, nodes[0].WebUILink())
	p.see("#node", "Team of 2")
	p.ready()
	predictOn(t, nodes[1])
	p.see("#rounds", "setosa")
	p.watchTeam()
	p.see("#traffic", "setosa")
	p.openTab("#to-ask")
	predictOn(t, nodes[1])
	p.wait(`document.querySelectorAll("#rounds li").length === 2`)
	p.openTab("#to-team")
	p.wait(`document.querySelectorAll('#traffic [data-kind="gossip"]').length === 2`)
	p.holds(`packets.length === 0 && document.querySelectorAll('#notices [data-kind="join"]').length === 1`)
	p.clean()
}

func TestANodeIsWatchedOnlyWhileTheDiagramIsShown(t *testing.T) {
	n := startNodes(t, dataset.Iris(), 1)[0]
	p := openInFront(t, n.WebUILink())
	p.ready()
	expectWatched := func(want bool) {
		t.Helper()
		for n.Events().IsWatched() != want {
			p.eval(`""`) // fails when the test's patience ends
		}
	}

	expectWatched(false)
	p.watchTeam()
	expectWatched(true)
	p.lookAtTeam("alone")
	p.eval(`Object.defineProperty(document, "hidden", {value: true, configurable: true}).dispatchEvent(new Event("visibilitychange"))`)
	expectWatched(false)
	p.eval(`(delete document.hidden, document.dispatchEvent(new Event("visibilitychange")))`)
	expectWatched(true)
	p.openTab("#to-ask")
	expectWatched(false)
	p.clean()
}

func TestTheMapWaitsWhileTheDiagramIsShown(t *testing.T) {
	nodes := startNodes(t, dataset.Iris(), 2)
	p := openInFront(t, nodes[0].WebUILink())
	p.see("#node", "Team of 2")
	p.ready()
	p.watchTeam()
	p.eval(`((real) => { window.rounds = 0; window.fetch = (path, how) => (rounds += path === "/consensus", real(path, how)); })(fetch)`)
	startNode(t, member(t, dataset.Iris(), 2), nodes)
	p.wait(`document.querySelectorAll(".peer-weight").length === 3`)
	p.holds("rounds === 0")
	p.openTab("#to-ask")
	p.wait("rounds > 0")
	p.clean()
}
