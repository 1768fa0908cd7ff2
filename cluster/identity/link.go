package identity

import (
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Token is the secret of a cluster. It prints as [token], so that no log shows it by
// accident. Only String returns the text.
type Token [32]byte

// NewToken makes a random token.
func NewToken() (t Token) {
	rand.Read(t[:]) // never fails
	return t
}

// NewTokenOf makes a token that commits to a node: half of it is random, and half is a hash of that and the node's ID.
// Whoever has the token can check that, and nobody can make an existing token commit to another node.
func NewTokenOf(id ID) Token { return NewToken().committedTo(id) }

// IsOf reports whether NewTokenOf has made t for this node.
func (t Token) IsOf(id ID) bool { return t == t.committedTo(id) }

func (t Token) committedTo(id ID) Token {
	const half = len(t) / 2
	copy(t[half:], derive(t[:half], "caucus administrator "+string(id), half))
	return t
}

// ParseToken parses the text form of a token, as returned by Token.String.
func ParseToken(s string) (Token, error) {
	if n := utf8.RuneCountInString(s); n != 43 {
		return Token{}, fmt.Errorf("the token in the link has %d characters, not 43. Copy the whole link again, once", n)
	}
	b, err := base64.RawURLEncoding.Strict().DecodeString(s)
	if err != nil || len(b) != len(Token{}) { // the decoder skips line breaks
		return Token{}, errors.New("the token in the link has an invalid character. Copy the whole link again")
	}
	return Token(b), nil
}

// String returns the text of the token, for links.
func (t Token) String() string { return base64.RawURLEncoding.EncodeToString(t[:]) }

const hidden = "[token]"

func (t Token) Format(s fmt.State, _ rune)   { io.WriteString(s, hidden) }
func (t Token) MarshalText() ([]byte, error) { return []byte(hidden), nil }

// Link is an invitation to a team, such as https://ab12.ngrok-free.app/#join=TOKEN
type Link struct {
	URL   string // a member's URL, such as http://192.168.1.20:5001 or https://example.org/caucus
	Token *Token // nil if the link has none

	Discovered bool // URL was found nearby and not typed, so it is never called through a web proxy
}

// ParseLink reads a link. It also takes a URL or host:port without a token.
func ParseLink(s string) (Link, error) {
	s = strings.TrimRight(strings.Map(dropPasteNoise, s), ".,;:)")
	address, fragment, _ := strings.Cut(s, "#")
	if !strings.Contains(address, "://") {
		address = "http://" + address
	}
	u, err := url.Parse(address)
	switch {
	case err != nil || u.Hostname() == "" || u.User != nil || strings.ContainsFunc(u.Host+u.EscapedPath(), isShellSpecial) || u.Scheme != "http" && u.Scheme != "https":
		return Link{}, fmt.Errorf("%.100q is not the address of a node: write host:port, or a URL such as https://ab12.ngrok-free.app", address)
	case !strings.Contains(s, "://") && u.Port() == "":
		return Link{}, fmt.Errorf("%.100q has no port: write %[1]s:5001, or https://%[1]s", u.Host)
	}
	link := Link{URL: u.Scheme + "://" + strings.ToLower(u.Host) + strings.TrimRight(u.EscapedPath(), "/")}
	if fragment == "" {
		return link, nil
	}
	text, ok := strings.CutPrefix(fragment, "join=")
	if !ok {
		return Link{}, errors.New("this is not a join link, which contains #join= (\"caucus invite\" prints one)")
	}
	token, err := ParseToken(text)
	link.Token = &token
	return link, err
}

// isShellSpecial reports whether a terminal or shell may interpret r. URLs must not contain such characters, because other
// members' URLs appear in commands that users paste into a shell.
func isShellSpecial(r rune) bool {
	return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("-._~:/[]%@+=,", r)
}

// dropPasteNoise is a strings.Map function that drops what mail and chat programs add: spaces, line breaks and quotes.
func dropPasteNoise(r rune) rune {
	if unicode.IsSpace(r) || !unicode.IsPrint(r) || unicode.In(r, unicode.Pi, unicode.Pf) || strings.ContainsRune("\"'`<>„", r) {
		return -1
	}
	return r
}

// String returns the link with its token, as people paste it.
func (l Link) String() string {
	if l.Token == nil {
		return l.URL
	}
	return l.URL + "/#join=" + l.Token.String()
}

// SharesToken reports whether both links have a token, and the same one.
func (l Link) SharesToken(other Link) bool {
	return l.Token != nil && other.Token != nil && *l.Token == *other.Token
}

// Format prints the link without its token.
func (l Link) Format(s fmt.State, _ rune) {
	io.WriteString(s, l.URL)
	if l.Token != nil {
		io.WriteString(s, "/#join="+hidden)
	}
}

// MaxLinks is how many links an invitation has at most.
const MaxLinks = 3

var wholeLink = regexp.MustCompile(`https?://[^\s"'<>#]+#join=[\w-]{43}`)

// FindLinks returns the join links in pasted text: a comma-separated list, a command line, or a whole chat message.
func FindLinks(text string) (links []Link, problem error) {
	comma := func(r rune) bool { return r == ',' }
	for _, piece := range strings.FieldsFunc(text, comma) {
		link, err := ParseLink(piece)
		if err != nil {
			problem = err
			break
		}
		links = append(links, link)
	}
	if problem == nil {
		return links, nil
	}
	if links = linksInMessage(text); links != nil {
		return links, nil
	}
	if before, _, hasToken := strings.Cut(text, "#join="); hasToken && len(strings.Fields(before)) > 1 {
		return nil, errors.New("the join link in this line is incomplete. Paste the whole line")
	}
	return nil, problem
}

// linksInMessage returns the first join link in a text, and the next ones of the same team.
func linksInMessage(text string) (links []Link) {
	intact := wholeLink.FindAllString(text, -1)
	// A chat program may have put spaces or line breaks into a link. Dropping them can glue other text to an intact one.
	repaired := wholeLink.FindAllString(strings.Map(dropPasteNoise, text), -1)
	for _, found := range append(intact, repaired...) {
		link, err := ParseLink(found)
		if err != nil || links != nil && !link.SharesToken(links[0]) {
			continue
		}
		isRepeated := func(earlier Link) bool { return strings.HasSuffix(link.URL, earlier.URL) }
		if len(links) < MaxLinks && !slices.ContainsFunc(links, isRepeated) {
			links = append(links, link)
		}
	}
	return links
}
