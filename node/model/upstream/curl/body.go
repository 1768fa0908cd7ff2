package curl

import (
	"crypto/rand"
	"encoding/json"
	"mime"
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
	if c.isJSON && c.header.Values("Accept") == nil {
		c.header.Set("Accept", "application/json")
	}
	if c.isImage {
		return []part{imagePart(imageContent)}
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
	return markPasted(p.split(data, inText))
}

// markPasted marks the texts around placeholders as pasted values, except for separators.
func markPasted(parts []part) []part {
	for i, part := range parts {
		if strings.Trim(part.text, ",;:/|[]()+- \t\r\n") != "" { // it may hold a token
			parts[i].pasted = &Field{Value: part.text}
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
