package curl

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"io"
	"mime"
	"mime/multipart"
	"regexp"
	"strings"
)

const formType = "application/x-www-form-urlencoded"

// body parses the body of c, and completes its Content-Type.
func (p *parser) body(c *command) []part {
	data := strings.Join(c.data, "&")
	switch {
	case c.header.Get("Content-Type") != "":
	case c.isJSON:
		c.header.Set("Content-Type", "application/json")
	default:
		c.header.Set("Content-Type", formType)
	}
	mediaType, parameters, _ := mime.ParseMediaType(c.header.Get("Content-Type")) // an invalid type counts as text
	if mediaType == "multipart/form-data" && c.form == nil {
		c.form = p.multipartFields(data, parameters["boundary"])
	}
	looksLikeJSON := strings.IndexAny(strings.TrimSpace(data), "{[") == 0 // apps may ignore the Content-Type
	switch {
	case c.form != nil:
		boundary := rand.Text()
		c.header.Set("Content-Type", "multipart/form-data; boundary="+boundary)
		return p.multipart(c.form, boundary)
	case data == "":
		return nil
	case looksLikeJSON || strings.HasSuffix(mediaType, "json"):
		return p.json(data)
	case mediaType == formType:
		return p.form(data)
	case p.features[data] != "":
		return p.split(data, verbatim)
	}
	parts := p.split(data, inText)
	for i, part := range parts {
		if strings.Trim(part.text, ",; \t\r\n") != "" { // it may hold a token
			parts[i].constant = &Field{Value: part.text}
		}
	}
	return parts
}

// form parses a=1&b=2.
func (p *parser) form(text string) (parts []part) {
	if text == "" {
		return nil
	}
	for i, pair := range strings.Split(text, "&") {
		if i > 0 {
			parts = append(parts, part{text: "&"})
		}
		name, value, hasValue := strings.Cut(pair, "=")
		if hasValue {
			parts = append(parts, part{text: name + "="})
		} else if !hasMarker(pair) {
			name, value = "", pair
		}
		parts = append(parts, p.value(Field{Name: unescape(name), Value: unescape(value)}, value, inForm)...)
	}
	return parts
}

// jsonToken matches a string (group 1) with the colon that makes it a key (2), another value (3), or punctuation.
var jsonToken = regexp.MustCompile(`("(?:[^"\\]|\\.)*")(\s*:)?|([^\s{}[\],:"]+)|(?s:.)`)

func (p *parser) json(text string) (parts []part) {
	key := ""
	for _, token := range jsonToken.FindAllStringSubmatch(text, -1) {
		quoted, colon, unquoted := token[1], token[2], token[3]
		var decoded string
		if quoted != "" && json.Unmarshal([]byte(quoted), &decoded) != nil {
			p.fail("a string in its JSON has an invalid escape or a line break")
		}
		switch {
		case colon != "" && hasMarker(quoted):
			p.fail("a placeholder cannot be in a JSON key")
		case colon != "":
			key = decoded
			parts = append(parts, part{text: token[0]})
		case quoted != "":
			parts = append(parts, part{text: `"`})
			parts = append(parts, p.value(Field{Name: key, Value: decoded}, quoted[1:len(quoted)-1], inString)...)
			parts = append(parts, part{text: `"`})
		case unquoted != "":
			parts = append(parts, p.value(Field{Name: key, Value: unquoted}, unquoted, inJSON)...)
		default:
			parts = append(parts, part{text: token[0]})
		}
	}
	if example, _ := render(parts, nil); !json.Valid([]byte(example)) { // missing values are always accepted
		p.fail("its body is not valid JSON. Check its quotes, or put the command into a file, and pass @FILE")
	}
	return parts
}

// multipartFields parses the body that a browser sends for a FormData object.
func (p *parser) multipartFields(body, boundary string) (fields []Field) {
	reader := multipart.NewReader(strings.NewReader(body), boundary)
	for {
		field, err := reader.NextRawPart()
		if errors.Is(err, io.EOF) && fields != nil {
			return fields
		}
		var value []byte
		if err == nil {
			value, err = io.ReadAll(field)
		}
		if err != nil {
			p.fail("its multipart body is invalid. Write each field as -F NAME=VALUE")
			return nil
		}
		if field.FileName() != "" {
			p.fail("it uploads a file. For an image model, pass only the URL")
		}
		fields = append(fields, Field{Name: field.FormName(), Value: string(value)})
	}
}

var fieldNameEscaper = strings.NewReplacer(`"`, "%22", "\r", "%0D", "\n", "%0A")

// multipart returns a body with the fields. Their values need no escaping, since teammates never learn the boundary.
func (p *parser) multipart(fields []Field, boundary string) (parts []part) {
	for _, f := range fields {
		disposition := `Content-Disposition: form-data; name="` + fieldNameEscaper.Replace(f.Name) + `"`
		parts = append(parts, part{text: "--" + boundary + "\r\n" + disposition + "\r\n\r\n"})
		parts = append(parts, p.value(f, f.Value, verbatim)...)
		parts = append(parts, part{text: "\r\n"})
	}
	return append(parts, part{text: "--" + boundary + "--\r\n"})
}
