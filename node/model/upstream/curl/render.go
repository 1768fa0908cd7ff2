package curl

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"

	"caucus/ml/images"
)

// A Request is a template with values in its placeholders.
type Request struct {
	Method string
	URL    string
	Header http.Header
	Body   string
}

// Render fills in the value of each feature. A missing value is "". It fails if a value does not suit its position.
func (t *Template) Render(values map[string]string) (Request, error) {
	path, pathErr := render(t.path, values)
	query, queryErr := render(t.query, values)
	body, bodyErr := render(t.body, values)
	if err := cmp.Or(pathErr, queryErr, bodyErr); err != nil {
		return Request{}, err
	}
	if hasDotSegment(path) {
		return Request{}, errors.New(`a value in the URL's path cannot be "." or ".."`)
	}
	address := t.origin.String() + path
	if query != "" {
		address += "?" + query
	}
	header := t.header.Clone()
	if t.Images() > 0 && strings.HasPrefix(header.Get("Content-Type"), "image/") { // that of the pasted example
		header.Set("Content-Type", http.DetectContentType([]byte(body)))
	}
	return Request{Method: t.method, URL: address, Header: header, Body: body}, nil
}

// hasDotSegment also matches "..;x", which some servers read as "..".
var hasDotSegment = regexp.MustCompile(`(?i)/(\.|%2e){1,2}(/|;|%3b|$)`).MatchString

func render(parts []part, values map[string]string) (string, error) {
	var text strings.Builder
	for _, p := range parts {
		if p.feature == "" {
			text.WriteString(p.text)
			continue
		}
		escaped, err := p.position.escape(values[p.feature])
		if err != nil {
			return "", fmt.Errorf("%.100s %w", p.feature, err)
		}
		text.WriteString(escaped)
	}
	return text.String(), nil
}

// A position is the syntax around a placeholder.
type position int

const (
	inForm       position = iota // a value in a query or a URL-encoded form
	inPath                       // part of a segment of the URL's path
	inString                     // part of a JSON string
	inJSON                       // a JSON value without quotes
	inText                       // part of a body whose syntax is unknown, such as CSV or XML
	verbatim                     // a whole body, or a field of a multipart form
	imageHeaders                 // the file name and the type of an uploaded image
	imageContent                 // its bytes
)

var (
	isJSONLiteral = regexp.MustCompile(`^(true|false|null|-?(0|[1-9]\d*)(\.\d+)?(e[-+]?\d+)?)$`).MatchString
	isPlainWord   = regexp.MustCompile(`^[\pL\pN_.+-]*$`).MatchString
)

// escape returns value as it is written in this position. An error continues a sentence that starts with the feature.
func (p position) escape(value string) (string, error) {
	switch p {
	case inForm:
		return url.QueryEscape(value), nil
	case inPath:
		if value == "" || strings.ContainsAny(value, `/\`) { // WSGI servers decode %2F before they choose the route
			return "", errors.New("is part of the URL's path, so it cannot be missing or have a slash")
		}
		return url.PathEscape(value), nil
	case inString:
		quoted, _ := json.Marshal(value) // a string cannot fail
		return string(quoted[1 : len(quoted)-1]), nil
	case inJSON:
		literal := cmp.Or(strings.ToLower(value), "null")
		if !isJSONLiteral(literal) {
			return "", errors.New("must be a number or a Boolean, since its placeholder has no quotes around it")
		}
		return literal, nil
	case imageHeaders, imageContent:
		file, err := images.Content(value)
		if err != nil {
			return "", errors.New("must be an image")
		}
		if p == imageHeaders {
			return fmt.Sprintf("; filename=%q\r\nContent-Type: %s", ImageName(file), http.DetectContentType(file)), nil
		}
		return string(file), nil
	case inText:
		if !isPlainWord(value) {
			return "", errors.New("must be a number or a single word, since the request is neither JSON nor a form")
		}
	}
	return value, nil
}
