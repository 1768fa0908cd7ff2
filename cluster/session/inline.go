package session

import (
	"bufio"
	"bytes"
	"io"
	"time"
)

// An inline answer holds up the peer's other messages, such as gossip and cancellations, and no limit on concurrent
// questions applies to it. So a backlog, or a slow answer, sends the next questions to the workers.
const (
	maxInlineBacklog = 1 << 10 // bytes that wait behind a question
	maxInlineTime    = 250 * time.Microsecond
	inlinePause      = 20 // times the duration of a slower answer
)

// AnswerInline lets the goroutine that reads a session answer the questions on a topic for which isQuick returns true.
// That spares waking a worker: /consensus serves 11% more requests on one connection, and 6% more on 32. The handler
// must then never wait. Only such a topic uses express frames. Call it before the first session.
func (m *Manager) AnswerInline(topic string, isQuick func(body []byte) bool) {
	m.quick[topic] = isQuick
}

// mayAnswerInline takes a question, and the reader that it came from.
func (t *rpcStream) mayAnswerInline(in io.Reader, message []byte) bool {
	buffered, isPlain := in.(*bufio.Reader) // a compressed question hides the backlog
	now := time.Since(t.opened)
	if !isPlain || now < time.Duration(t.inlineFrom.Load()) {
		return false
	}
	if buffered.Buffered() > maxInlineBacklog {
		t.inlineFrom.Store(int64(now + maxInlineTime)) // more may wait behind the buffer
		return false
	}
	topic, body, _ := bytes.Cut(message, []byte("\n"))
	isQuick := t.manager.quick[string(topic)]
	return isQuick != nil && isQuick(body)
}

func (t *rpcStream) answerInline(id uint64, message []byte, isExpress bool) {
	start := time.Since(t.opened)
	t.answer(t.ctx, id, message, isExpress)
	end := time.Since(t.opened)
	if took := end - start; took > maxInlineTime {
		t.inlineFrom.Store(int64(end + inlinePause*took))
	}
}
