package cluster

import (
	"context"
	"io"

	"caucus/cluster/identity"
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
	body, err := w.cluster.applyGate(w.cluster.ctx, w.topic, Message{To: w.to, IsReply: true, Body: p})
	if err == nil {
		_, err = w.Writer.Write(body)
	}
	if err != nil {
		return 0, err
	}
	return len(p), nil
}
