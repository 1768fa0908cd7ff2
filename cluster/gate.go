package cluster

import (
	"context"
	"io"

	"caucus/cluster/identity"
)

// A Message is what a feature is about to send to a member.
type Message struct {
	To     identity.ID
	Topic  string
	Answer bool   // the member has asked for it
	Body   []byte // of a Fetch: what its handler writes at once
}

// A Gate sees every message of every feature. It returns the body to send, or an error that keeps the message at
// home. Names, addresses and News belong to the cluster itself, and don't pass it.
type Gate func(context.Context, Message) ([]byte, error)

// SetGate sets the gate. Call it before Start.
func (c *Cluster) SetGate(g Gate) { c.gate = g }

func openGate(_ context.Context, m Message) ([]byte, error) { return m.Body, nil }

// gatedWriter lets the answer to a Fetch pass the gate.
type gatedWriter struct {
	io.Writer
	cluster *Cluster
	to      identity.ID
	topic   string
}

func (w gatedWriter) Write(p []byte) (int, error) {
	body, err := w.cluster.gate(w.cluster.ctx, Message{To: w.to, Topic: w.topic, Answer: true, Body: p})
	if err == nil {
		_, err = w.Writer.Write(body)
	}
	if err != nil {
		return 0, err
	}
	return len(p), nil
}
