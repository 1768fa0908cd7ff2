package wire

import (
	"net/url"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"caucus/node/model/upstream/curl"
)

// Secrets hide the pasted values of a request where an app quotes them. Any value may be a key, whatever its name. They
// are only for output: replies are parsed as they came.
//
// A value is always hidden after its name, as in pwd=1. Elsewhere it might be there by chance, so a short value stays,
// and an ordinary word is hidden only as a whole word of the app's text.
type Secrets struct {
	pairs  []*regexp.Regexp // a name (group 1), its value, and what follows (2)
	values []secret
}

type secret struct {
	pattern  *regexp.Regexp
	isWord   bool // it does not match the start of a longer word or number
	isCommon bool // it may as well be in our own messages, in a path or in a selector
}

const (
	hidden = "[key]"

	minSecret = 6       // bytes
	maxSecret = 8 << 10 // bytes
	keyStart  = 8       // so many characters of a long key are recognised, since messages truncate what they quote
)

var (
	isOrdinary = regexp.MustCompile(`^(\pL\p{Ll}{0,14}([ _-]+|$))+$`).MatchString
	isWord     = regexp.MustCompile(`^(\pL{1,15}|-?[\d.]+)$`).MatchString
	longKey    = regexp.MustCompile(`^[\w+/=.~-]{16,}$`)
	quotation  = regexp.MustCompile(`"(?:[^"\\]|\\.)*(?:":?|\\?$)`)
)

// NewSecrets returns the secrets for the pasted values of a request.
func NewSecrets(pasted []curl.Field) (s Secrets) {
	longestFirst := func(a, b curl.Field) int { return len(b.Value) - len(a.Value) }
	for _, f := range slices.Compact(slices.SortedStableFunc(slices.Values(pasted), longestFirst)) {
		value := f.Value[:min(len(f.Value), maxSecret)]
		pattern := anySpelling(value)
		if f.Name != "" && len(f.Name) < maxSecret {
			name := `((?:^|[^\pL\pN_])(?i:` + anySpelling(f.Name) + `)(?:\\?["'] ?[:=,]| ?[:=]) ?\[?(?:\\?["'])?)`
			s.pairs = append(s.pairs, regexp.MustCompile(name+pattern+`($|[^\pL\pN_.]|\.\B)`))
		}
		if len(value) < minSecret {
			continue
		}
		if longKey.MatchString(value) && !isOrdinary(value[:keyStart]) {
			pattern += "|" + anySpelling(value[:keyStart]) + `[\w+/=.~%-]*`
		}
		s.values = append(s.values, secret{
			pattern:  regexp.MustCompile(pattern),
			isWord:   isOrdinary(value) || isWord(value),
			isCommon: isOrdinary(value) && f.Name != "",
		})
	}
	return s
}

// Redact hides the secrets in a text from the app.
func (s Secrets) Redact(text string) string {
	if isBinary([]byte(text)) {
		return binaryData
	}
	return s.hide(s.hidePairs(s.hide(text, false)), true)
}

// RedactMessage hides the secrets in a message of ours, which has the app's text between double quotes.
func (s Secrets) RedactMessage(text string) string {
	inQuotes := func(quoted string) string { return s.hide(quoted, true) }
	return quotation.ReplaceAllStringFunc(s.hidePairs(s.hide(text, false)), inQuotes)
}

// AreIn reports whether text has a secret that cannot be there by chance.
func (s Secrets) AreIn(text string) bool { return s.hide(text, false) != text }

// RedactError applies RedactMessage to an error, which may be nil.
func (s Secrets) RedactError(err error) error {
	if err == nil || s.RedactMessage(err.Error()) == err.Error() {
		return err
	}
	return reworded{s.RedactMessage(err.Error()), err}
}

func (s Secrets) hidePairs(text string) string {
	for _, pair := range s.pairs {
		text = pair.ReplaceAllString(text, "${1}"+hidden+"${2}")
	}
	return text
}

// hide replaces either the common values, or the others.
func (s Secrets) hide(text string, common bool) string {
	for _, value := range s.values {
		if value.isCommon != common {
			continue
		}
		var out strings.Builder
		done := 0
		for _, at := range value.pattern.FindAllStringIndex(text, -1) {
			if value.fitsBetween(text[:at[0]], text[at[1]:]) {
				out.WriteString(text[done:at[0]] + hidden)
				done = at[1]
			}
		}
		text = out.String() + text[done:]
	}
	return text
}

func (s secret) fitsBetween(before, after string) bool {
	previous, _ := utf8.DecodeLastRuneInString(before)
	next, _ := utf8.DecodeRuneInString(after)
	if s.isWord && (isAlphanumeric(next) || next == '_') {
		return false
	}
	isName := isAlphanumeric(previous) || strings.ContainsRune("/._", previous) || strings.HasPrefix(after, `":`)
	return !s.isCommon || !isName
}

func isAlphanumeric(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }

// anySpelling returns a pattern for a value however an app quotes it. Apps escape some of its signs, all, or all twice:
// "a/b" may come back as a/b, a\/b, a%2Fb, a%252Fb or a&#47;b. They also mix up "+" and a space.
func anySpelling(value string) string {
	const escaped = `[+ ]|(?:%(?:25)*[[:xdigit:]]{2})+|\\+u[[:xdigit:]]{4}|&#?\w+;`
	var pattern strings.Builder
	for _, r := range value {
		if sign := string(r); url.QueryEscape(sign) == sign {
			pattern.WriteString(regexp.QuoteMeta(sign))
		} else {
			pattern.WriteString(`(?:\\*` + regexp.QuoteMeta(sign) + `|` + escaped + `)`)
		}
	}
	return pattern.String()
}
