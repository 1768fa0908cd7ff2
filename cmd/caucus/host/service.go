package host

import (
	"context"
	"errors"
	"log/slog"
	"regexp"

	"caucus/cmd/caucus/terminal"
	"caucus/configs"
)

// asService returns a copy of h that logs and stops as the settings say.
//
// With a log format, the console is muted, and not converted: its messages have the join link and the password, and can quote
// cells of the table.
func (h Host) asService(s configs.Service) (*Host, error) {
	if err := s.Check(); err != nil {
		return nil, terminal.WithCode(terminal.ExitUsage, err)
	}
	h.service = s
	if s.LogFormat == "" && s.LogLevel == "" {
		return &h, nil
	}
	out := h.Terminal.Log()
	if s.LogFormat != "" {
		h.Terminal, out = h.Terminal.Muted()
	}
	options := &slog.HandlerOptions{Level: s.Level(), ReplaceAttr: redactSecrets}
	if s.LogFormat == configs.LogJSON {
		h.Log = slog.New(slog.NewJSONHandler(out, options))
	} else {
		h.Log = slog.New(slog.NewTextHandler(out, options))
	}
	h.events = h.Log
	if h.OwnsProcess {
		slog.SetDefault(h.Log) // for net/http
	}
	return &h, nil
}

// secret matches the secret part of a link, and a bare token. An error may quote either from a mistyped flag.
var secret = regexp.MustCompile(`(?i)\b(join|password)=[\w-]+|[\w-]{43,}`)

func redactSecrets(_ []string, a slog.Attr) slog.Attr {
	if err, ok := a.Value.Any().(error); ok {
		a.Value = slog.StringValue(secret.ReplaceAllString(err.Error(), "[secret]"))
	} else if a.Key == "error" {
		a.Value = slog.StringValue(secret.ReplaceAllString(a.Value.String(), "[secret]"))
	}
	return a
}

// logEvent logs something that the console shows in its own way. It does nothing without --log-format and --log-level.
func (h *Host) logEvent(level slog.Level, message string, args ...any) {
	if h.events != nil {
		h.events.Log(context.Background(), level, message, args...)
	}
}

// logEnd logs how Serve has ended. If all output must be log records, it marks err so that it is not printed again.
func (h *Host) logEnd(err error) error {
	if err == nil || errors.Is(err, context.Canceled) {
		h.logEvent(slog.LevelInfo, "node stopped")
		return err
	}
	if h.service.LogFormat == "" {
		return err
	}
	h.logEvent(slog.LevelError, "node failed", "error", err)
	return terminal.LoggedError{Err: err}
}
