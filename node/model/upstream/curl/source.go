// Package curl turns a curl command into a template for HTTP requests. The command is parsed, and never executed.
//
//	curl http://localhost:5000/predict -H "X-Key: abc" -d "age={{Age}}&sex={{Sex}}"
//
// A placeholder such as {{Age}} stands for a feature. Its value may come from anybody, so [Template.Render] escapes
// it for its position, or refuses it. The command may hold secrets, so no error quotes a header or a value from it.
package curl

import (
	"fmt"
	"io"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"

	"caucus/internal/textfile"
)

const maxCommand = 1 << 20 // bytes

// Load returns the value of --upstream itself, or the content of the file if the value is @FILE.
func Load(source string) (string, error) {
	path, isFile := strings.CutPrefix(source, "@")
	if !isFile {
		return strings.TrimSpace(source), nil
	}
	file, err := os.Open(path)
	if err != nil {
		return "", fmt.Errorf("%w. After @, name a file that has your app's curl command or URL", err)
	}
	defer file.Close()
	content, err := io.ReadAll(io.LimitReader(file, maxCommand+1))
	if err != nil {
		return "", err
	}
	if len(content) > maxCommand {
		return "", fmt.Errorf("%s is larger than 1 MiB, so it is no curl command", path)
	}
	text, err := textfile.Decode(path, content)
	return strings.TrimSpace(string(text)), err
}

// startsWithCurl matches a curl command, which may follow comment lines.
var startsWithCurl = regexp.MustCompile(`^(\s*#.*\n)*\s*curl(\.exe)?\s`).MatchString

// IsTemplate reports whether text is a curl command or a URL with placeholders, and not a plain URL.
func IsTemplate(text string) bool { return startsWithCurl(text) || placeholder.MatchString(text) }

// PlaceholdersInURL returns the names between double braces if text is a URL, and nil for a curl command.
func PlaceholdersInURL(text string) (names []string) {
	if startsWithCurl(text) {
		return nil
	}
	for _, found := range placeholder.FindAllStringSubmatch(text, -1) {
		names = append(names, strings.TrimSpace(found[1]))
	}
	return names
}

// isCredentialName reports whether a new value of this query parameter leaves the app the same. It hides nothing.
var isCredentialName = regexp.MustCompile(`(?i)key|token|secret|passw|pwd|auth|sig|jwt|^(code|pass)$`).MatchString

// Identity returns the URL that identifies the app behind a value of --upstream. It may have a key, so print
// [Display] instead.
func Identity(source string) string {
	text, err := Load(source)
	if err != nil {
		return source
	}
	if !IsTemplate(text) {
		return withoutCredentials(text)
	}
	t, err := parse(text) // lost letters do not change the app
	if err != nil {
		return "curl"
	}
	return t.Address()
}

var userInfo = regexp.MustCompile(`^(\s*\w+://)?(?:[^/]*|[^/:]*:\d*[^\d/].*)@`) // a password may have a slash

// withoutCredentials removes user:password@ and query parameters such as api_key. The rest keeps its spelling.
func withoutCredentials(address string) string {
	if strings.Contains(address, " -") { // a mistyped command
		return "curl"
	}
	address = userInfo.ReplaceAllString(address, "$1")
	path, query, hasQuery := strings.Cut(address, "?")
	kept := slices.DeleteFunc(strings.Split(query, "&"), func(pair string) bool {
		name, _, _ := strings.Cut(pair, "=")
		return isCredentialName(unescape(name))
	})
	if !hasQuery || len(kept) == 0 {
		return path
	}
	return path + "?" + strings.Join(kept, "&")
}

// unescape decodes a name or value of a form. Like web frameworks, it leaves an invalid one as it is.
func unescape(text string) string {
	if decoded, err := url.QueryUnescape(text); err == nil {
		return decoded
	}
	return text
}
