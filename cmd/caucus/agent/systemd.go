package agent

import (
	"context"
	"io"
	"log/slog"
	"net"
	"os"
	"sync"
)

// notifyReady tells a unit of Type=notify that the node runs, as sd_notify(3) does.
func notifyReady() error {
	socket := os.Getenv("NOTIFY_SOCKET")
	if socket == "" {
		return nil
	}
	conn, err := net.Dial("unixgram", socket)
	if err != nil {
		return err
	}
	defer conn.Close()
	_, err = io.WriteString(conn, "READY=1")
	return err
}

// A journalWriter begins each record with its syslog priority, as in "<3>". The journal removes that prefix.
type journalWriter struct {
	to io.Writer

	mu    sync.Mutex // held while a record is written
	level slog.Level // of that record
}

func (w *journalWriter) Write(record []byte) (int, error) {
	priority := "<7>"
	switch {
	case w.level >= slog.LevelError:
		priority = "<3>"
	case w.level >= slog.LevelWarn:
		priority = "<4>"
	case w.level >= slog.LevelInfo:
		priority = "<6>"
	}
	n, err := w.to.Write(append([]byte(priority), record...))
	return max(0, n-len(priority)), err
}

// A journalHandler passes each record's level to the writer of its Handler.
type journalHandler struct {
	slog.Handler
	out *journalWriter
}

func (h journalHandler) Handle(ctx context.Context, r slog.Record) error {
	h.out.mu.Lock()
	defer h.out.mu.Unlock()
	h.out.level = r.Level
	return h.Handler.Handle(ctx, r)
}

func (h journalHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return journalHandler{h.Handler.WithAttrs(attrs), h.out}
}

func (h journalHandler) WithGroup(name string) slog.Handler {
	return journalHandler{h.Handler.WithGroup(name), h.out}
}
