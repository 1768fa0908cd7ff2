package api

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"
)

const (
	// KeepAlive is the longest pause in an event stream. Proxies close idle connections.
	KeepAlive  = 15 * time.Second
	maxSilence = 4 * KeepAlive
)

// The ways in which Monitor loses a node.
var (
	ErrStreamBroken = errors.New("the connection ended without a shutdown: the node was killed, or the network failed")
	ErrStreamSilent = errors.New("the node has sent nothing for a minute: it is frozen, or the network failed")
)

// Monitor calls show with the node's recent events, and with each new one if follow is set. It returns nil after the
// last event: with follow, that is when the node shuts down gracefully.
func (c *Client) Monitor(ctx context.Context, follow bool, show func(Event) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	silence := time.AfterFunc(maxSilence, func() { cancel(ErrStreamSilent) })
	defer silence.Stop()
	noTimeout := *c
	noTimeout.http.Timeout = 0
	resp, err := noTimeout.send(ctx, http.MethodPost, fmt.Sprint("/monitor?follow=", follow), nil)
	if err != nil {
		return cmp.Or(context.Cause(ctx), err)
	}
	defer resp.Body.Close()
	lines := bufio.NewScanner(resp.Body)
	lines.Buffer(nil, 1<<20)
	for ; lines.Scan(); silence.Reset(maxSilence) {
		silence.Stop() // show may block, as on a pager
		data, isData := bytes.CutPrefix(lines.Bytes(), []byte("data:"))
		var e Event
		if !isData || json.Unmarshal(data, &e) != nil { // the last line may be cut off
			continue
		}
		if err := show(e); err != nil {
			return fmt.Errorf("printing an event: %w", err)
		}
		if e.Kind == EventStop && !e.Past {
			return nil
		}
	}
	switch {
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case follow, lines.Err() != nil:
		return ErrStreamBroken
	}
	return nil
}
