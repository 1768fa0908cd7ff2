package agent

import (
	"context"
	"errors"
	"log/slog"
	"regexp"
	"strings"
	"time"

	"caucus/cmd/caucus/settings"
	"caucus/cmd/caucus/terminal"
	"caucus/node/event"
)

// asService returns a copy of h that logs and stops as the settings say.
//
// With a log format, the console is muted, and not converted: its messages have the join link and the password, and can quote
// cells of the table.
func (h Host) asService(s settings.Settings) (*Host, error) {
	if err := s.CheckLog(); err != nil {
		return nil, terminal.WithCode(terminal.ExitUsage, err)
	}
	h.service = s
	h.service.DrainTimeout = max(s.DrainTimeout, time.Nanosecond) // 0 is the default in node.Config, but "do not wait" here
	if s.LogFormat == "" && s.LogLevel == "" {
		h.events = event.NewStream(nil)
		return &h, nil
	}
	out := h.Terminal.Log()
	if s.LogFormat != "" {
		h.Terminal, out = h.Terminal.Muted()
	}
	options := &slog.HandlerOptions{Level: s.Level(), ReplaceAttr: redactSecrets}
	if s.LogFormat == settings.LogJSON {
		h.Log = slog.New(slog.NewJSONHandler(out, options))
	} else {
		h.Log = slog.New(slog.NewTextHandler(out, options))
	}
	h.serviceLog = h.Log
	h.events = event.NewStream(h.Log)
	if h.OwnsProcess {
		slog.SetDefault(h.Log) // for net/http
	}
	return &h, nil
}

// secretOrLongWord matches the secret part of a link, and any word about as long as a token. An error may quote either from a
// mistyped flag.
var secretOrLongWord = regexp.MustCompile(`(?i)\b(join|password)=[\w-]+|[\w-]{40,}`)

func redactSecrets(_ []string, a slog.Attr) slog.Attr {
	if a.Key != "error" {
		return a
	}
	return slog.String(a.Key, secretOrLongWord.ReplaceAllStringFunc(a.Value.String(), func(word string) string {
		if word == strings.ToLower(word) && !strings.Contains(word, "=") { // a file or host name: a token has capitals
			return word
		}
		return "[secret]"
	}))
}

// logProcess logs the start or end of the process, when no node can have a watcher. It does nothing without
// --log-format and --log-level.
func (h *Host) logProcess(level slog.Level, message string, args ...any) {
	if h.serviceLog != nil {
		h.serviceLog.Log(context.Background(), level, message, args...)
	}
}

// logEnd logs how Serve has ended. If all output must be log records, it marks err so that it is not printed again.
func (h *Host) logEnd(err error) error {
	if err == nil || errors.Is(err, context.Canceled) {
		h.logProcess(slog.LevelInfo, "node stopped")
		return err
	}
	if h.service.LogFormat == "" {
		return err
	}
	h.logProcess(slog.LevelError, "node failed", "error", err)
	return terminal.LoggedError{Err: err}
}
