package cluster

import (
	"context"
	"io"

	"caucus/cluster/identity"
)

// A Topic is what members ask each other about. It says what its messages carry, so that the gate can judge them.
type Topic struct {
	Name             string // a short word such as "vote"
	Question, Answer Content
}

// A Content says what a message carries, and how many of that. The words for it are those of the gate.
type Content func(ctx context.Context, body []byte) (what string, n int)

// One is the Content of messages that carry one thing each.
func One(what string) Content {
	return func(context.Context, []byte) (string, int) { return what, 1 }
}

// A Message is what a feature is about to send to a member.
type Message struct {
	To     identity.ID
	Topic  string
	Answer bool   // the member has asked for it
	Body   []byte // of the answer to a Fetch: what its handler writes at once
	What   string // as its topic says; "" if that says nothing
	Count  int
}

// A Gate sees every message of every feature. It returns the body to send, or an error that keeps the message at
// home. Names, addresses and News belong to the cluster itself, and don't pass it.
type Gate func(Message) ([]byte, error)

// SetGate sets the gate. Call it before Start.
func (c *Cluster) SetGate(g Gate) { c.gate = g }

func openGate(m Message) ([]byte, error) { return m.Body, nil }

// pass shows a message of a topic to the gate.
func (c *Cluster) pass(ctx context.Context, topic Topic, m Message) ([]byte, error) {
	content := topic.Question
	if m.Answer {
		content = topic.Answer
	}
	m.Topic = topic.Name
	if content != nil {
		m.What, m.Count = content(ctx, m.Body)
	}
	return c.gate(m)
}

// gatedWriter lets the answer to a Fetch pass the gate.
type gatedWriter struct {
	io.Writer
	cluster *Cluster
	to      identity.ID
	topic   Topic
}

func (w gatedWriter) Write(p []byte) (int, error) {
	body, err := w.cluster.pass(w.cluster.ctx, w.topic, Message{To: w.to, Answer: true, Body: p})
	if err == nil {
		_, err = w.Writer.Write(body)
	}
	if err != nil {
		return 0, err
	}
	return len(p), nil
}
