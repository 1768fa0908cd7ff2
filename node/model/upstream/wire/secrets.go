package wire

import (
	"encoding/base64"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"caucus/node/model/upstream/curl"
)

// Secrets match credentials in a text. An app may quote a request that it refuses.
type Secrets []*regexp.Regexp

// NewSecrets returns the patterns for values. It skips short ones, which might appear in a reply by chance.
func NewSecrets(values []string) (secrets Secrets) {
	const minLength, maxLength = 6, 8 << 10
	longestFirst := func(a, b string) int { return len(b) - len(a) }
	for _, value := range slices.SortedFunc(slices.Values(values), longestFirst) {
		if len(value) >= minLength {
			secrets = append(secrets, anySpelling(value[:min(len(value), maxLength)]))
		}
	}
	return secrets
}

// SecretsIn returns the patterns for the keys and passwords in a URL.
func SecretsIn(server *url.URL) Secrets {
	var values []string
	for name, list := range server.Query() {
		if curl.IsSecretName(name) {
			values = append(values, list...)
		}
	}
	if password, ok := server.User.Password(); ok {
		pair := server.User.Username() + ":" + password
		values = append(values, pair, base64.StdEncoding.EncodeToString([]byte(pair)))
	}
	return NewSecrets(values)
}

// Redact replaces each secret in text.
func (s Secrets) Redact(text []byte) []byte {
	for _, secret := range s {
		text = secret.ReplaceAll(text, []byte("[key]"))
	}
	return text
}

// anySpelling matches a value of a URL's query however an app quotes it. Apps escape some of its signs, all, or all twice:
// "a/b" may come back as a/b, a%2Fb or a%252Fb. They also mix up "+" and a space.
func anySpelling(value string) *regexp.Regexp {
	var pattern strings.Builder
	for _, r := range value {
		if sign := string(r); url.QueryEscape(sign) == sign {
			pattern.WriteString(regexp.QuoteMeta(sign))
		} else {
			pattern.WriteString(`(?:\\?` + regexp.QuoteMeta(sign) + `|[+ ]|(?:%(?:25)*[[:xdigit:]]{2})+)`)
		}
	}
	return regexp.MustCompile(pattern.String())
}
