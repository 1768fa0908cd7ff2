package cluster

import (
	"context"
	"io"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/session"
)

// A Topic is a type of request between members. Its fields Request and Reply describe the data in the request and in the
// reply. The Gate, which filters outgoing messages, decides by that description.
type Topic struct {
	Name           string // a short word such as "vote"
	Request, Reply Content
	Drained        bool // a node that shuts down finishes these requests first
}

// A Content returns which kind of data a message body carries, and how many items. The Gate defines the kinds.
type Content func(ctx context.Context, body []byte) (what string, n int)

// SingleItem returns the Content for messages that always carry one item of the given kind.
func SingleItem(what string) Content {
	return func(context.Context, []byte) (string, int) { return what, 1 }
}

// Ask sends a request to a member's handler for the topic, and waits for the reply.
func (c *Cluster) Ask(ctx context.Context, id identity.ID, topic Topic, body []byte) ([]byte, error) {
	// Connect first, or applyGate would count an undeliverable message as sent.
	if err := c.sessions.Connect(ctx, id); err != nil {
		return nil, err
	}
	body, err := c.applyGate(ctx, topic, Message{To: id, Body: body})
	if err != nil {
		return nil, err
	}
	return c.sessions.Ask(ctx, id, topic.Name, body)
}

// WithTimeout limits a request to a member. Time in which the connection is busy with data does not count: see
// [session.Manager.WithTimeout].
func (c *Cluster) WithTimeout(ctx context.Context, id identity.ID, timeout time.Duration) (context.Context, context.CancelFunc) {
	return c.sessions.WithTimeout(ctx, id, timeout)
}

// Fetch downloads something large from a member, such as labelled rows or a model file. It uses a separate stream, so it
// does not delay votes. The argument have describes what this node already has, for instance from an interrupted download,
// in a format that the topic defines. The member sends only what is missing. Read until io.EOF: any other error means that
// the data is incomplete.
func (c *Cluster) Fetch(ctx context.Context, id identity.ID, topic Topic, have []byte) (io.ReadCloser, error) {
	if err := c.sessions.Connect(ctx, id); err != nil {
		return nil, err
	}
	have, err := c.applyGate(ctx, topic, Message{To: id, Body: have})
	if err != nil {
		return nil, err
	}
	return c.sessions.Fetch(ctx, id, topic.Name, have)
}

// Handle registers the handler for other members' requests on a topic. Call it before Start.
func (c *Cluster) Handle(topic Topic, h session.Handler) {
	c.sessions.Handle(topic.Name, func(ctx context.Context, from identity.ID, question []byte) ([]byte, error) {
		if topic.Drained {
			c.answering.Add(1)
			defer c.answering.Add(-1)
		}
		body, err := h(ctx, from, question)
		if err != nil {
			return nil, err
		}
		return c.applyGate(ctx, topic, Message{To: from, IsReply: true, Body: body})
	})
}

// AnswerInline marks the requests on a topic whose handler never waits: see [session.Manager.AnswerInline].
func (c *Cluster) AnswerInline(topic Topic, isQuick func(body []byte) bool) {
	c.sessions.AnswerInline(topic.Name, isQuick)
}

// HandleFetch registers the handler for Fetch requests on a topic. h must write its whole answer in one Write. If it
// returns an error, the requester learns that the data is incomplete. Call it before Start.
func (c *Cluster) HandleFetch(topic Topic, h session.FetchHandler) {
	c.sessions.HandleFetch(topic.Name, func(from identity.ID, have []byte, w io.Writer) error {
		return h(from, have, gatedWriter{w, c, from, topic})
	})
}

// A Message is an outgoing message to a member, as the Gate sees it.
type Message struct {
	To      identity.ID
	Topic   string
	IsReply bool   // the message is a reply to the member's request
	Body    []byte // the payload; for a streamed reply (see Fetch), one chunk of it
	What    string // kind of data, from the topic's Content; "" if the topic has none
	Count   int
}

// A Gate filters all outgoing messages of the core and the add-ons. It returns the body to send, or an error to block the
// message. The cluster's own messages (names, addresses and LabelsDigest) do not go through it.
type Gate func(Message) ([]byte, error)

// SetGate installs the filter for outgoing messages. Call it before Start.
func (c *Cluster) SetGate(g Gate) { c.gate = g }

func openGate(m Message) ([]byte, error) { return m.Body, nil }

// applyGate fills in the topic and content of m, and returns the gate's result for it.
func (c *Cluster) applyGate(ctx context.Context, topic Topic, m Message) ([]byte, error) {
	content := topic.Request
	if m.IsReply {
		content = topic.Reply
	}
	m.Topic = topic.Name
	if content != nil {
		m.What, m.Count = content(ctx, m.Body)
	}
	return c.gate(m)
}

// gatedWriter passes each chunk of a streamed reply (see Fetch) through the Gate, the filter for outgoing messages.
type gatedWriter struct {
	io.Writer
	cluster *Cluster
	to      identity.ID
	topic   Topic
}

func (w gatedWriter) Write(p []byte) (int, error) {
	body, err := w.cluster.applyGate(w.cluster.tasks.ctx, w.topic, Message{To: w.to, IsReply: true, Body: p})
	if err == nil {
		_, err = w.Writer.Write(body)
	}
	if err != nil {
		return 0, err
	}
	return len(p), nil
}
