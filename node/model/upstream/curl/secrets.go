package curl

import (
	"maps"
	"net/url"
	"slices"
	"strings"
)

// This file finds the values that may be credentials. Only their position decides that, and never their name.

// Mask stands for a value that is not shown.
const Mask = "***"

// Display returns the URL behind a value of --upstream, without a user or a query.
func Display(source string) string {
	address, _, _ := strings.Cut(Identity(source), "?")
	return address
}

// MayHaveSecrets reports whether a value of --upstream or --llm must not be printed.
func MayHaveSecrets(source string) bool {
	if strings.HasPrefix(source, "@") {
		return false
	}
	if !IsTemplate(source) {
		return Display(source) != strings.TrimSpace(source)
	}
	t, err := Parse(source)
	return err != nil || len(t.Secrets()) > 0
}

// MaskQuery hides each value of a URL's query.
func MaskQuery(query string) string {
	t := Template{query: new(parser).form(query)}
	masked, _ := render(t.Masked().query, nil) // a form takes any value
	return masked
}

// Masked returns a template for display. It has no headers but the Content-Type, and no pasted values.
func (t *Template) Masked() *Template {
	masked := t.withPasted(func(part) part { return part{text: Mask} })
	masked.header = maps.Clone(t.header)
	maps.DeleteFunc(masked.header, func(name string, _ []string) bool { return name != "Content-Type" })
	return masked
}

// SecretsIn is like Template.Secrets for a plain URL.
func SecretsIn(u *url.URL) []Field {
	t := Template{query: new(parser).form(u.RawQuery)}
	if password, _ := u.User.Password(); u.User != nil {
		t.user = u.User.Username() + ":" + password
		t.header = map[string][]string{"Authorization": {basicAuth(t.user)}}
	}
	return t.Secrets()
}

// Secrets returns the pasted values. Those of headers, cookies and the login are also listed without a name, since a
// reply has no use for them.
func (t *Template) Secrets() []Field {
	user, password, _ := strings.Cut(t.user, ":")
	secrets := []Field{{user, password}}
	for name, values := range t.header {
		for _, value := range values {
			if name != "Content-Type" && name != "Accept" {
				_, token, _ := strings.Cut(value, " ") // after a scheme, such as Bearer
				secrets = append(secrets, Field{name, value}, Field{Value: token})
			}
		}
	}
	for cookie := range strings.SplitSeq(t.header.Get("Cookie"), ";") {
		name, value, _ := strings.Cut(strings.TrimSpace(cookie), "=")
		secrets = append(secrets, Field{name, value})
	}
	for _, f := range secrets {
		secrets = append(secrets, Field{Value: f.Value})
	}
	secrets = append(secrets, Field{"user", user})
	for _, p := range t.parts() {
		if p.pasted != nil {
			secrets = append(secrets, *p.pasted)
		}
	}
	return slices.DeleteFunc(secrets, func(f Field) bool { return f.Value == "" })
}
