package settings

import (
	"fmt"
	"log/slog"
	"regexp"
	"strings"

	"caucus/internal/textfile"
)

// Values of --log-format.
const (
	LogText = "text"
	LogJSON = "json"
)

// CheckLog validates the log format and the log level.
func (s Settings) CheckLog() error {
	switch {
	case s.LogFormat != "" && s.LogFormat != LogText && s.LogFormat != LogJSON:
		return fmt.Errorf("--log-format %.40q: use text or json", s.LogFormat)
	case s.LogLevel != "" && new(slog.Level).UnmarshalText([]byte(s.LogLevel)) != nil:
		return fmt.Errorf("--log-level %.40q: use debug, info, warn or error", s.LogLevel)
	}
	return nil
}

// Level returns the log level. The default is info.
func (s Settings) Level() (level slog.Level) {
	_ = level.UnmarshalText([]byte(s.LogLevel)) // CheckLog reports an invalid one
	return level
}

var bearerToken = regexp.MustCompile(`^[\w.~+/=-]+$`)

// MetricsToken returns the token of --metrics-token-file, or "" without that flag.
func (s Settings) MetricsToken() (string, error) {
	if s.MetricsTokenFile == "" {
		return "", nil
	}
	text, err := textfile.Read(s.MetricsTokenFile)
	if err != nil {
		return "", fmt.Errorf("--metrics-token-file: %w", err)
	}
	token := strings.TrimSpace(string(text))
	if len(token) < 16 || len(token) > 256 || !bearerToken.MatchString(token) {
		return "", fmt.Errorf(`--metrics-token-file: %s must contain one token of 16 to 256 characters, such as the output of "openssl rand -hex 16"`, s.MetricsTokenFile)
	}
	return token, nil
}
