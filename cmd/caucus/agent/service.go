package agent

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"regexp"
	"strings"
	"time"

	"caucus/cmd/caucus/settings"
	"caucus/cmd/caucus/terminal"
	"caucus/node/api"
	"caucus/node/event"
	"caucus/node/note"
)

// asService returns a copy of h that logs and stops as the settings say.
//
// With a log format, the console is muted, and not converted: its messages have the join link and the password, and can quote
// cells of the table. Only the notes that are marked with note.Note.Logged become records.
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
		h.Terminal.OnLogged = h.logNote
	}
	if h.OwnsProcess && isStderrJournal() {
		journal := &journalWriter{to: out}
		h.Log = slog.New(journalHandler{logHandler(s, journal), journal})
	} else {
		h.Log = slog.New(logHandler(s, out))
	}
	h.serviceLog = h.Log
	h.events = event.NewStream(h.Log)
	if h.OwnsProcess {
		slog.SetDefault(h.Log) // for net/http
	}
	return &h, nil
}

func logHandler(s settings.Settings, out io.Writer) slog.Handler {
	options := &slog.HandlerOptions{Level: s.Level(), ReplaceAttr: redactError}
	if s.LogFormat == settings.LogJSON {
		return slog.NewJSONHandler(out, options)
	}
	return slog.NewTextHandler(out, options)
}

// secretOrLongWord matches the secret part of a link, and any word about as long as a token. An error may quote either from a
// mistyped flag.
var secretOrLongWord = regexp.MustCompile(`(?i)\b(join|password)=[\w-]+|[\w-]{40,}`)

func redactError(_ []string, a slog.Attr) slog.Attr {
	if a.Key != "error" {
		return a
	}
	return slog.String(a.Key, redactSecrets(a.Value.String()))
}

func redactSecrets(text string) string {
	return secretOrLongWord.ReplaceAllStringFunc(text, func(word string) string {
		if word == strings.ToLower(word) && !strings.Contains(word, "=") { // a file or host name: a token has capitals
			return word
		}
		return "[secret]"
	})
}

// logNote logs a note of the muted console.
func (h *Host) logNote(n note.Note) {
	level := slog.LevelWarn
	if n.Style == note.Unlabelled {
		level = slog.LevelInfo
	}
	h.logProcess(level, redactSecrets(n.String()), "event", api.EventNote)
}

// serviceAdvice stands in for the command that restarts a node, since that would start a second one beside the service.
func serviceAdvice(setting, value string) string {
	return strings.TrimSpace(settings.Key(setting).Flag(value)) + ", in the command line or config file of its service"
}

// logProcess logs what no watcher of a node needs, such as the start or end of the process. It does nothing without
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
