package curl

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"
)

// While a command is parsed, a private-use character, its marker, stands for each placeholder. So a feature's name can
// have spaces, & or / without confusing the parsers for the shell, URLs, forms and JSON.
const (
	firstMarker     = 0x100000
	maxPlaceholders = 10_000
)

var (
	placeholder = regexp.MustCompile(`\{\{([^{}\n]+)\}\}`)
	literalRun  = regexp.MustCompile(`[^\x{100000}-\x{10ffff}]+`)
	runOrMarker = regexp.MustCompile(literalRun.String() + `|.`)
)

func hasMarker(text string) bool {
	return strings.ContainsFunc(text, func(r rune) bool { return r >= firstMarker })
}

// A parser builds the parts of a template. It keeps its first error.
type parser struct {
	features map[string]string // by marker
	err      error
}

func (p *parser) fail(reason string) {
	if p.err == nil {
		p.err = errors.New(reason)
	}
}

// Parse returns the template for a curl command, or for a URL with placeholders.
func Parse(text string) (*Template, error) {
	text = strings.TrimSpace(text)
	t, err := parse(text)
	if hasLostLetters(text) {
		err = errLostLetters
	}
	if err != nil {
		return nil, fmt.Errorf("the curl command cannot be used: %w", err)
	}
	return t, nil
}

func parse(text string) (*Template, error) {
	if strings.Count(text, "{{") > maxPlaceholders {
		return nil, fmt.Errorf("it has over %d placeholders", maxPlaceholders)
	}
	p := &parser{features: map[string]string{}}
	text = placeholder.ReplaceAllStringFunc(text, func(found string) string {
		marker := string(rune(firstMarker + len(p.features)))
		p.features[marker] = strings.TrimSpace(strings.Trim(found, "{}"))
		return marker
	})
	args := []string{"--url", text}
	if startsWithCurl(text) {
		words, err := splitWords(text)
		if err != nil {
			return nil, err
		}
		args = words[1:]
	}
	c, err := parseOptions(args)
	if err != nil {
		return nil, err
	}
	t := p.template(c)
	if p.err != nil {
		return nil, p.err
	}
	return t, nil
}

var (
	urlParts   = regexp.MustCompile(`^([^/?#]*://)?([^/?#]*)([^?#]*)\??([^#]*)`)
	unglobbing = strings.NewReplacer(`\[`, "[", `\]`, "]", `\{`, "{", `\}`, "}", " ", "%20")
)

func (p *parser) template(c *command) *Template {
	t := &Template{method: cmp.Or(c.method, http.MethodGet), header: c.header}
	found := urlParts.FindStringSubmatch(unglobbing.Replace(c.urls[0]))
	p.setOrigin(t, cmp.Or(found[1], "http://")+found[2], c)
	t.path = p.split(found[3], inPath)
	for _, part := range t.path {
		if _, err := url.PathUnescape(part.text); err != nil {
			p.fail("its path has a stray %. Write it as %25")
		}
	}
	if hasDotSegment(found[3]) {
		p.fail(`its path has the segment "." or "..". Write the full path`)
	}
	query := found[4]
	if c.isGet {
		query = strings.Trim(query+"&"+unglobbing.Replace(strings.Join(c.data, "&")), "&")
	} else if c.data != nil || c.form != nil {
		t.method = cmp.Or(c.method, http.MethodPost)
		t.body = p.body(c)
	}
	t.query = p.form(query)
	if cookies := t.header.Values("Cookie"); len(cookies) > 1 {
		t.header.Set("Cookie", strings.Join(cookies, "; "))
	}
	return t
}

// setOrigin sets the scheme and the host of t, and turns a user and password into a header.
func (p *parser) setOrigin(t *Template, origin string, c *command) {
	if hasMarker(origin + c.user) {
		p.fail("a placeholder cannot be in the scheme, user, host or port. Put it in the path, the query or the body")
	}
	u, err := url.Parse(origin)
	if err != nil || u.Hostname() == "" {
		p.fail("its URL is invalid. Write it like http://localhost:5000/predict")
		return
	}
	switch {
	case u.Scheme != "http" && u.Scheme != "https":
		p.fail("its URL must start with http:// or https://")
	case u.Scheme == "https" && c.isInsecure: // Chrome adds it for http, where it has no effect
		p.fail("--insecure is not supported. Use a valid certificate, or http")
	}
	t.origin = url.URL{Scheme: u.Scheme, Host: u.Host}
	if password, _ := u.User.Password(); u.User != nil && c.user == "" {
		c.user = u.User.Username() + ":" + password
	}
	if c.user != "" && t.header.Get("Authorization") == "" {
		t.header.Set("Authorization", basicAuth(c.user))
	}
	t.user = c.user
}

// split returns the literal texts and the placeholders in text.
func (p *parser) split(text string, at position) (parts []part) {
	for _, piece := range runOrMarker.FindAllString(text, -1) {
		if !hasMarker(piece) {
			parts = append(parts, part{text: piece})
			continue
		}
		if p.features[piece] == "" {
			p.fail("a placeholder has no name. Write it like {{Age}}")
		}
		parts = append(parts, part{feature: p.features[piece], position: at})
	}
	return parts
}

// value returns the parts for the value of a field. text is that value as it is sent.
func (p *parser) value(f Field, text string, at position) []part {
	if hasMarker(f.Name) {
		p.fail("a placeholder cannot be in the name of a field. Write it like age={{Age}}")
	}
	if hasMarker(text) {
		return markPasted(p.split(text, at))
	}
	return []part{{text: text, pasted: &f, position: at}}
}
