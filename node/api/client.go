package api

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"syscall"
	"time"

	"caucus/cluster/machine"
	"caucus/node/api/columnar"
)

// maxReply is the size of the largest reply that a Client reads.
const maxReply = 64 << 20

// Client calls the HTTP API of one node. If the node replies with an error status, its methods return a *Problem.
type Client struct {
	URL      string
	Password string
	IsLocal  bool // the node is known to run on this machine, so it can open the same files
	http     http.Client
}

// NewClient returns a client of the node at address, which is a URL or host:port. Anything after a # is ignored. Without a
// password it can use only the public routes, such as predictions.
func NewClient(address, password string) *Client {
	address, _, _ = strings.Cut(address, "#")
	if !strings.Contains(address, "://") {
		address = "http://" + address
	}
	return &Client{URL: strings.TrimRight(address, "/"), Password: password, http: http.Client{Timeout: 2 * time.Minute}}
}

// On makes the client use m's network, without keep-alive, and returns the client.
func (c *Client) On(m *machine.Machine) *Client {
	transport := m.Transport(&net.Dialer{Timeout: 30 * time.Second})
	transport.DisableKeepAlives = true
	c.http.Transport = transport
	return c
}

// Predict queries the node's own model for one row.
func (c *Client) Predict(ctx context.Context, row Features) (Prediction, error) {
	return call[Prediction](ctx, c, http.MethodPost, "/predict", Question{Features: &row, Originals: row.originals()})
}

// Consensus gets the ensemble prediction for one row.
func (c *Client) Consensus(ctx context.Context, row Features, o Options) (Consensus, error) {
	return call[Consensus](ctx, c.waiting(o), http.MethodPost, "/consensus", Question{Features: &row, Originals: row.originals(), Options: o})
}

// PredictAll queries the node's own model for many rows.
func (c *Client) PredictAll(ctx context.Context, rows []Features) (Predictions, error) {
	return call[Predictions](ctx, c, http.MethodPost, "/predict", Question{Instances: rows})
}

// Batch gets the ensemble prediction for many rows.
func (c *Client) Batch(ctx context.Context, rows []Features, o Options) (Batch, error) {
	return call[Batch](ctx, c.waiting(o), http.MethodPost, "/consensus", Question{Instances: rows, Options: o})
}

// PredictTable gets the ensemble prediction for each row of a table.
func (c *Client) PredictTable(ctx context.Context, t Table) (ScoredTable, error) {
	var body any = t
	if t.Raw != nil {
		var err error
		if body, err = t.encodeRaw(); err != nil {
			return ScoredTable{}, err
		}
	}
	return call[ScoredTable](ctx, c.waiting(t.Options), http.MethodPost, "/consensus/table", body)
}

// waiting returns a client whose timeout leaves the node as much time for votes as o does.
func (c *Client) waiting(o Options) *Client {
	longer := *c
	if timeout, err := time.ParseDuration(o.Timeout); err == nil {
		longer.http.Timeout += timeout
	} else if o.Patient {
		longer.http.Timeout += MaxWait
	}
	return &longer
}

// Ready returns nil if the node is ready to predict.
func (c *Client) Ready(ctx context.Context) error {
	_, err := c.do(ctx, http.MethodGet, "/readyz", nil)
	return err
}

// Card says what the node predicts, and from what.
func (c *Client) Card(ctx context.Context) (Card, error) {
	return call[Card](ctx, c, http.MethodGet, "/card", nil)
}

// CardForJoining is like Card, but fails at once if the node is still starting: it may be waiting for the caller.
func (c *Client) CardForJoining(ctx context.Context) (Card, error) {
	return call[Card](ctx, c, http.MethodGet, "/card?joining", nil)
}

// RedactedCard is like Card, but returns the card as teammates get it: without rare categories and exact ranges.
func (c *Client) RedactedCard(ctx context.Context) (Card, error) {
	return call[Card](ctx, c, http.MethodGet, "/card?told", nil)
}

// Members returns the nodes of the cluster.
func (c *Client) Members(ctx context.Context) (Members, error) {
	return call[Members](ctx, c, http.MethodGet, "/members", nil)
}

// Rounds returns the team's recent rounds, the newest first.
func (c *Client) Rounds(ctx context.Context) ([]Round, error) {
	return call[[]Round](ctx, c, http.MethodGet, "/rounds", nil)
}

// Credentials returns the node's password and metrics token.
func (c *Client) Credentials(ctx context.Context) (Credentials, error) {
	return call[Credentials](ctx, c, http.MethodGet, "/credentials", nil)
}

// RotatePassword replaces the node's password. The client keeps the old one.
func (c *Client) RotatePassword(ctx context.Context) (Credentials, error) {
	return call[Credentials](ctx, c, http.MethodPost, "/credentials/rotate", nil)
}

// Remove shuts a member out of the cluster.
func (c *Client) Remove(ctx context.Context, nameOrID string) (Removed, error) {
	return call[Removed](ctx, c, http.MethodPost, "/members/"+url.PathEscape(nameOrID)+"/remove", nil)
}

// MembersBeforeRemoving is Members, but its Keepable also has the members that only teammates have met.
func (c *Client) MembersBeforeRemoving(ctx context.Context, nameOrID string) (Members, error) {
	return call[Members](ctx, c, http.MethodGet, "/members?removing="+url.QueryEscape(nameOrID), nil)
}

// RemoveWith is Remove with options.
func (c *Client) RemoveWith(ctx context.Context, nameOrID string, o RemoveOptions) (Removed, error) {
	return call[Removed](ctx, c, http.MethodPost, "/members/"+url.PathEscape(nameOrID)+"/remove", o)
}

// Retire makes the team forget an offline member, and keeps its token.
func (c *Client) Retire(ctx context.Context, nameOrID string) (Removed, error) {
	return call[Removed](ctx, c, http.MethodPost, "/members/"+url.PathEscape(nameOrID)+"/retire", nil)
}

// Stop begins a graceful shutdown of the node. With only, the other nodes of its demo carry on.
func (c *Client) Stop(ctx context.Context, only bool) error {
	path := "/stop"
	if only {
		path = "/stop/only"
	}
	_, err := c.do(ctx, http.MethodPost, path, nil)
	return err
}

// AddLabels gives the node labelled rows.
func (c *Client) AddLabels(ctx context.Context, rows []Labelled) (Labels, error) {
	rows = slices.Clone(rows)
	for i, row := range rows {
		if row.Features != nil {
			rows[i].Originals = row.Features.originals()
		}
	}
	return call[Labels](ctx, c, http.MethodPost, "/labels", rows)
}

// AddTable gives the node a table of labelled rows.
func (c *Client) AddTable(ctx context.Context, t TestTable) (Labels, error) {
	return upload[Labels](ctx, c, "/labels/table/rows.csv", t)
}

// UndoLabels takes back the rows that were labelled last.
func (c *Client) UndoLabels(ctx context.Context) (Labels, error) {
	return call[Labels](ctx, c, http.MethodPost, "/labels/undo", nil)
}

// LabelConsent returns what to ask the user before ShareLabels.
func (c *Client) LabelConsent(ctx context.Context) (LabelConsent, error) {
	return call[LabelConsent](ctx, c, http.MethodGet, "/labels/share", nil)
}

// ShareLabels lets members fetch the node's labelled rows. version is that of a LabelConsent, or "" for any.
func (c *Client) ShareLabels(ctx context.Context, version string) (Labels, error) {
	return call[Labels](ctx, c, http.MethodPost, "/labels/share?version="+url.QueryEscape(version), nil)
}

// ClearLabels deletes all labelled rows of the node.
func (c *Client) ClearLabels(ctx context.Context) (Labels, error) {
	return call[Labels](ctx, c, http.MethodPost, "/labels/clear", nil)
}

// Evaluate scores the members on a test table.
func (c *Client) Evaluate(ctx context.Context, t TestTable) (Evaluation, error) {
	return upload[Evaluation](ctx, c, "/evaluate/rows.csv", t)
}

// Weights returns the weight of each member's vote.
func (c *Client) Weights(ctx context.Context) (Weights, error) {
	return call[Weights](ctx, c, http.MethodGet, "/weights", nil)
}

// Doctor returns what the node finds when it checks itself.
func (c *Client) Doctor(ctx context.Context) ([]Finding, error) {
	return call[[]Finding](ctx, c, http.MethodGet, "/doctor", nil)
}

// Board returns the leaderboard of the team's hidden test, or nil if there is none.
func (c *Client) Board(ctx context.Context) (*Board, error) {
	return call[*Board](ctx, c, http.MethodGet, "/board", nil)
}

// Marks lists the leaderboards of the node's hidden tests, past and present.
func (c *Client) Marks(ctx context.Context) ([]Marks, error) {
	return call[[]Marks](ctx, c, http.MethodGet, "/marks", nil)
}

// Compare returns the tables of all members side by side.
func (c *Client) Compare(ctx context.Context) (Comparison, error) {
	return call[Comparison](ctx, c, http.MethodGet, "/compare", nil)
}

// Leave takes the node out of its team for good.
func (c *Client) Leave(ctx context.Context) (Members, error) {
	return call[Members](ctx, c, http.MethodPost, "/leave", nil)
}

// Pack returns the team's models in one model file, which predicts without a network.
func (c *Client) Pack(ctx context.Context) (Pack, error) {
	return call[Pack](ctx, c, http.MethodGet, "/pack", nil)
}

// Privacy returns a report on which data the node reveals to others.
func (c *Client) Privacy(ctx context.Context) (Sheet, error) {
	return call[Sheet](ctx, c, http.MethodGet, "/privacy", nil)
}

// Scoreboard returns the leaderboard: it scores the team on the node's table and labelled rows. Only o.Method and o.For are used.
func (c *Client) Scoreboard(ctx context.Context, o Options) (Evaluation, error) {
	query := url.Values{"method": {o.Method}, "for": {o.For}}
	if !o.Threshold.IsZero() {
		text, err := json.Marshal(o.Threshold)
		if err != nil {
			return Evaluation{}, err
		}
		query.Set("threshold", string(text))
	}
	return call[Evaluation](ctx, c, http.MethodGet, "/evaluate?"+query.Encode(), nil)
}

// call sends one request and reads its reply.
func call[T any](ctx context.Context, c *Client, method, path string, body any) (reply T, err error) {
	text, err := c.do(ctx, method, path, body)
	if err != nil {
		return reply, err
	}
	if json.Unmarshal(text, &reply) != nil {
		return reply, fmt.Errorf("%s is not a Caucus node: its reply is not the expected JSON", c.URL)
	}
	return reply, nil
}

func (c *Client) do(ctx context.Context, method, path string, body any) ([]byte, error) {
	resp, err := c.send(ctx, method, path, body)
	if err != nil {
		return nil, err
	}
	return c.readReply(ctx, resp)
}

// send sends a request, and returns the response if its status is a success. The caller must close its body.
func (c *Client) send(ctx context.Context, method, path string, body any) (*http.Response, error) {
	contentType := "application/json"
	var text []byte
	switch body := body.(type) {
	case nil:
	case columnarBody:
		text, contentType = body, columnar.ContentType
	case testBody:
		text, contentType = body, TestContentType
	default:
		var err error
		if text, err = json.Marshal(body); err != nil {
			return nil, err
		}
	}
	req, err := http.NewRequestWithContext(ctx, method, c.URL+path, bytes.NewReader(text))
	if err != nil {
		return nil, fmt.Errorf("%q is not a node's URL: use one such as http://localhost:5001", c.URL)
	}
	req.Header.Set("Content-Type", contentType)
	if req.URL.Hostname() != "localhost" { // with this header, a node takes a request for a tunnelled one
		req.Header.Set("Ngrok-Skip-Browser-Warning", "1")
	}
	if c.Password != "" {
		req.Header.Set("Authorization", "Bearer "+c.Password)
	}
	resp, err := c.http.Do(req)
	if err != nil {
		return nil, c.unreachable(ctx, err)
	}
	if resp.StatusCode < 300 {
		return resp, nil
	}
	reply, err := c.readReply(ctx, resp)
	if err != nil {
		return nil, err
	}
	p := &Problem{}
	if json.Unmarshal(reply, p) != nil || p.Err == "" {
		p.Err = c.foreignError(resp, len(text))
	}
	p.Status = resp.StatusCode
	return nil, p
}

func (c *Client) readReply(ctx context.Context, resp *http.Response) ([]byte, error) {
	defer resp.Body.Close()
	reply, err := io.ReadAll(io.LimitReader(resp.Body, maxReply+1))
	switch {
	case err != nil:
		return nil, c.unreachable(ctx, err)
	case len(reply) > maxReply:
		return nil, fmt.Errorf("the reply of %s is larger than %d MB: send fewer rows at once", c.URL, maxReply>>20)
	}
	return reply, nil
}

// foreignError explains an error reply that is not from a node, such as a proxy's. sent is the request's size in bytes.
func (c *Client) foreignError(resp *http.Response, sent int) string {
	if resp.StatusCode == http.StatusRequestEntityTooLarge {
		return fmt.Sprintf("a proxy in front of %s rejects a request of %d KB as too large (HTTP 413). "+
			"Send fewer rows, or raise its limit. In nginx: client_max_body_size 512m;", c.URL, (sent+1023)>>10)
	}
	return fmt.Sprintf("%s does not reply like a Caucus node (HTTP %s)", c.URL, resp.Status)
}

func (c *Client) unreachable(ctx context.Context, err error) error {
	if wrapped, ok := errors.AsType[*url.Error](err); ok {
		err = wrapped.Err // drop the method and the URL from the message
	}
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case refused(err):
		return fmt.Errorf("no node runs at %s", c.URL)
	}
	return fmt.Errorf("cannot reach %s: %w", c.URL, err)
}

// refused reports whether nothing listens at the address that was called.
func refused(err error) bool {
	const windows = syscall.Errno(10061) // WSAECONNREFUSED, which package syscall lacks
	return errors.Is(err, syscall.ECONNREFUSED) || errors.Is(err, windows)
}
