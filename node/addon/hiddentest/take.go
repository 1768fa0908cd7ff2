package hiddentest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/machine"
	"caucus/cluster/reach"
	"caucus/cluster/session"
	"caucus/node/addon/hiddentest/split"
	"caucus/node/api"
)

// proofHeader proves that the client has the team's token. An eavesdropper who replays it gets only encrypted bytes.
const proofHeader = "Caucus-Proof"

func proofOf(token identity.Token) string { return token.Digest([]byte("hand-out")) }

// newClient returns an HTTP client that gives up quickly on an unreachable address, but waits long for a busy node.
func newClient(m *machine.Machine, link identity.Link) *http.Client {
	transport := m.Transport(&net.Dialer{Timeout: 5 * time.Second})
	transport.TLSHandshakeTimeout = session.HandshakeTimeout
	transport.ResponseHeaderTimeout = session.HandshakeTimeout
	transport.DisableKeepAlives = true
	if link.Discovered {
		transport.Proxy = nil
	}
	return &http.Client{Timeout: 30 * time.Minute, Transport: transport}
}

// FetchOffer asks the node at a join link what its team predicts, and who offers a training table. It needs no local node.
func FetchOffer(ctx context.Context, m *machine.Machine, link identity.Link) (split.Offer, error) {
	if link.Token != nil {
		t, err := get(ctx, m, link, "?rows=false")
		if err != nil {
			return split.Offer{}, err
		}
		return t.Offer, nil
	}
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	card, err := api.NewClient(link.URL, "").On(m).CardForJoining(ctx)
	if err != nil || !card.HasTarget() {
		return split.Offer{}, err
	}
	return split.NewOffer(card.Target, card.Number != nil), nil
}

// FetchHandOut uses a team's join link to download the training table that one of its members offers with --hand-out.
func FetchHandOut(ctx context.Context, m *machine.Machine, link identity.Link) (*split.HandOut, error) {
	t, err := get(ctx, m, link, "")
	if err == nil && len(t.CSV) == 0 {
		return nil, errors.New("no member of that team is handing out a table now. Ask its owner to hand it out (--hand-out)")
	}
	return t, err
}

func get(ctx context.Context, m *machine.Machine, link identity.Link, query string) (*split.HandOut, error) {
	if link.Token == nil {
		return nil, fmt.Errorf("the address %s alone is not enough. Paste the whole join link, with #join=", link.URL)
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, link.URL+"/hand-out"+query, nil)
	if err != nil {
		return nil, err
	}
	request.Header = http.Header{proofHeader: {proofOf(*link.Token)}, "Ngrok-Skip-Browser-Warning": {"1"}}
	reply, err := newClient(m, link).Do(request)
	portal := reach.PortalError(m, link.URL, reply, err)
	if err != nil {
		return nil, cmp.Or(portal, fmt.Errorf("no node responds at %s: %s", link.URL, reach.NetworkProblem(err)))
	}
	defer reply.Body.Close()
	if portal != nil && reach.TunnelProblem(reply.Header, nil) == "" {
		return nil, portal
	}
	if reply.StatusCode == http.StatusOK {
		return unseal(reply.Body, *link.Token)
	}
	body, _ := io.ReadAll(io.LimitReader(reply.Body, 4<<10))
	if problem := reach.TunnelProblem(reply.Header, body); problem != "" {
		return nil, fmt.Errorf("no node responds at %s: %s", link.URL, problem)
	}
	switch reply.StatusCode {
	case http.StatusForbidden:
		return nil, errors.New(`this join link is not valid any more. Ask a teammate for a new one ("caucus invite" prints it)`)
	case http.StatusNotFound, http.StatusUnauthorized:
		return nil, fmt.Errorf("no node responds at %s: HTTP status %d", link.URL, reply.StatusCode)
	}
	return nil, fmt.Errorf("the node at %s cannot send the table now (HTTP status %d). Try again in a moment", link.URL, reply.StatusCode)
}
