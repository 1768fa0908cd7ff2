package curl

import (
	"crypto/rand"
	"errors"
	"io"
	"mime/multipart"
	"net/http"
	"path"
	"regexp"
	"strings"

	"caucus/ml"
)

// This file handles multipart forms, and the image that takes the place of an uploaded file.

// A formField is a field of a multipart form.
type formField struct {
	Field
	contentType string
	isImage     bool
}

var (
	isTextFile     = regexp.MustCompile(`(?i)\.(json|csv|txt|xml)"?(;|$)`).MatchString
	quotedValue    = regexp.MustCompile(`(?s)^"((?:[^"\\]|\\.)*)"\s*(;.*)?$`)
	formParameters = regexp.MustCompile(`(?i);\s*(type|filename|headers|encoder)=`)
	typeParameter  = regexp.MustCompile(`(?i);\s*type=([\w.+-]+/[\w.+-]+(?:; ?charset=[\w-]+)?)`)
)

// namesImage reports whether a value is @FILE, where that may be an image. The file is never opened.
func namesImage(value string) bool { return strings.HasPrefix(value, "@") && !isTextFile(value) }

func (c *command) addFormString(pair string) error {
	name, value, hasValue := strings.Cut(pair, "=")
	if !hasValue {
		return errors.New("write it as NAME=VALUE")
	}
	c.form = append(c.form, formField{Field: Field{Name: name, Value: value}})
	return nil
}

// addFormField takes NAME=@FILE, or NAME=VALUE with parameters such as ;type=text/plain.
func (c *command) addFormField(pair string) error {
	if err := c.addFormString(pair); err != nil {
		return err
	}
	f := &c.form[len(c.form)-1]
	f.isImage = namesImage(f.Value)
	if !f.isImage && strings.IndexAny(f.Value, "@<") == 0 {
		return errFile
	}
	var parameters string
	if quoted := quotedValue.FindStringSubmatch(f.Value); quoted != nil {
		parameters = quoted[2]
		f.Value = strings.NewReplacer(`\"`, `"`, `\\`, `\`).Replace(quoted[1])
	} else if at := formParameters.FindStringIndex(f.Value); at != nil {
		parameters = f.Value[at[0]:]
		f.Value = strings.TrimSpace(f.Value[:at[0]])
	}
	if found := typeParameter.FindStringSubmatch(parameters); found != nil {
		f.contentType = found[1]
	}
	return nil
}

// multipartFields parses the body that a browser sends for a FormData object.
func (p *parser) multipartFields(body, boundary string) (fields []formField) {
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
		fields = append(fields, formField{
			Field:   Field{Name: field.FormName(), Value: string(value)},
			isImage: field.FileName() != "",
		})
	}
}

var fieldNameEscaper = strings.NewReplacer(`"`, "%22", "\r", "%0D", "\n", "%0A")

// multipart returns a body with the fields. Their values need no escaping, since teammates never learn the boundary.
func (p *parser) multipart(fields []formField, boundary string) (parts []part) {
	for _, f := range fields {
		disposition := `Content-Disposition: form-data; name="` + fieldNameEscaper.Replace(f.Name) + `"`
		parts = append(parts, part{text: "--" + boundary + "\r\n" + disposition})
		content := p.value(f.Field, f.Value, verbatim)
		if f.isImage {
			parts = append(parts, imagePart(imageHeaders))
			content = []part{imagePart(imageContent)}
		} else if f.contentType != "" {
			parts = append(parts, part{text: "\r\nContent-Type: " + f.contentType})
		}
		parts = append(parts, part{text: "\r\n\r\n"})
		parts = append(parts, content...)
		parts = append(parts, part{text: "\r\n"})
	}
	return append(parts, part{text: "--" + boundary + "--\r\n"})
}

func imagePart(at position) part { return part{feature: ml.ImageColumn().Name, position: at} }

// ImageName returns a file name for an upload. It has the right extension, because apps check it. It is random because
// many apps save an upload under its name, so concurrent requests with one name would overwrite each other.
func ImageName(file []byte) string {
	return rand.Text()[:12] + "." + strings.Replace(path.Base(http.DetectContentType(file)), "jpeg", "jpg", 1)
}
