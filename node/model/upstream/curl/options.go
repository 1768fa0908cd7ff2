package curl

import (
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"

	"github.com/spf13/pflag"
	"golang.org/x/net/http/httpguts"
)

// A command holds the options of a curl command.
type command struct {
	urls       []string
	method     string
	header     http.Header
	user       string
	data       []string    // joined by &
	form       []formField // a multipart body
	isJSON     bool
	isImage    bool // the body is a file
	isGet      bool // the data go into the URL
	isInsecure bool
}

// ignoredOptions change only what curl prints, or ask for what a node always does. The values are their short names.
var ignoredOptions = map[string]string{
	"location": "L", "silent": "s", "show-error": "S", "verbose": "v", "include": "i", "fail": "f", "globoff": "g",
	"compressed": "", "http1.1": "", "http2": "",
}

// ignoredHeaders describe the connection or the cache of the browser, and not the request.
var ignoredHeaders = []string{
	"Accept-Encoding", "Connection", "Content-Length", "If-Modified-Since", "If-None-Match", "Te", "Transfer-Encoding",
}

var errFile = errors.New("files are not read. Put the content into the command. For an image, write -F file=@photo.jpg")

func parseOptions(args []string) (*command, error) {
	c := &command{header: http.Header{}}
	flags := c.flags()
	if err := flags.Parse(args); err != nil {
		return nil, withoutValues(err)
	}
	c.urls = append(c.urls, flags.Args()...)
	switch {
	case len(c.urls) != 1:
		return nil, fmt.Errorf("it must have one URL, not %d. Check its quotes", len(c.urls))
	case c.form != nil && c.data != nil:
		return nil, errors.New("it has both --form and --data. Remove one")
	case c.isImage && len(c.data) > 1:
		return nil, errors.New("its body is a file, so it cannot have other data. Write each field with -F")
	case c.method != "" && !httpguts.ValidHeaderFieldName(c.method):
		return nil, errors.New("--request: write a method such as POST")
	}
	for _, name := range ignoredHeaders {
		c.header.Del(name)
	}
	return c, nil
}

func (c *command) flags() *pflag.FlagSet {
	flags := pflag.NewFlagSet("curl", pflag.ContinueOnError)
	flags.SetOutput(io.Discard)
	for name, short := range ignoredOptions {
		flags.BoolP(name, short, false, "")
	}
	flags.StringArrayVar(&c.urls, "url", nil, "")
	flags.StringVarP(&c.method, "request", "X", "", "")
	flags.StringVarP(&c.user, "user", "u", "", "")
	flags.BoolVarP(&c.isGet, "get", "G", false, "")
	flags.BoolVarP(&c.isInsecure, "insecure", "k", false, "")
	flags.FuncP("header", "H", "", c.addHeader)
	flags.FuncP("user-agent", "A", "", func(value string) error { return c.addHeader("User-Agent: " + value) })
	flags.FuncP("referer", "e", "", func(value string) error { return c.addHeader("Referer: " + value) })
	flags.FuncP("cookie", "b", "", c.addCookie)
	flags.FuncP("data", "d", "", c.addData)
	flags.Func("data-ascii", "", c.addData)
	flags.Func("data-binary", "", c.addBinaryData)
	flags.Func("data-raw", "", c.addRawData)
	flags.Func("data-urlencode", "", c.addEncodedData)
	flags.Func("json", "", c.addJSON)
	flags.FuncP("form", "F", "", c.addFormField)
	flags.Func("form-string", "", c.addFormString)
	return flags
}

// withoutValues rewords an error of pflag, which may quote a secret.
func withoutValues(err error) error {
	if invalid, ok := errors.AsType[*pflag.InvalidValueError](err); ok && invalid.GetFlag().NoOptDefVal == "" {
		return fmt.Errorf("--%s: %w", invalid.GetFlag().Name, invalid.Unwrap())
	}
	if empty, ok := errors.AsType[*pflag.ValueRequiredError](err); ok {
		return fmt.Errorf("--%s needs a value", empty.GetFlag().Name)
	}
	if unknown, ok := errors.AsType[*pflag.NotExistError](err); ok {
		name := unknown.GetSpecifiedName()
		return fmt.Errorf("the option %s%.40s is not supported. Remove it", "--"[:min(len(name), 2)], name)
	}
	return errors.New("it has an invalid option. Check its quotes")
}

func (c *command) addHeader(line string) error {
	name, value, hasColon := strings.Cut(line, ":")
	name, isEmpty := strings.CutSuffix(name, ";") // curl's way to write an empty header
	value = strings.TrimSpace(value)
	isValid := httpguts.ValidHeaderFieldName(name) && httpguts.ValidHeaderFieldValue(value)
	switch {
	case strings.HasPrefix(line, "@"):
		return errFile
	case hasMarker(line):
		return errors.New("a header cannot have a placeholder. Send features in the URL or the body")
	case !isValid, !hasColon && !isEmpty:
		return errors.New(`write it as "Name: value"`)
	case value != "" || isEmpty:
		c.header.Add(name, value)
	}
	return nil
}

func (c *command) addCookie(cookies string) error {
	if !strings.Contains(cookies, "=") {
		return errFile
	}
	return c.addHeader("Cookie: " + cookies)
}

func (c *command) addRawData(data string) error {
	c.data = append(c.data, data)
	return nil
}

func (c *command) addData(data string) error {
	if strings.HasPrefix(data, "@") {
		return errFile
	}
	return c.addRawData(data)
}

func (c *command) addBinaryData(data string) error {
	if !namesImage(data) {
		return c.addData(data)
	}
	c.isImage = true
	return c.addRawData("")
}

func (c *command) addJSON(data string) error {
	c.isJSON = true
	return c.addData(data)
}

// addEncodedData takes NAME=CONTENT, =CONTENT or CONTENT, and encodes the content except for its placeholders.
func (c *command) addEncodedData(data string) error {
	name, content, hasName := strings.Cut(data, "=")
	if !hasName && strings.Contains(data, "@") {
		return errFile
	}
	if !hasName {
		name, content = "", data
	}
	content = literalRun.ReplaceAllStringFunc(content, url.QueryEscape)
	return c.addRawData(strings.TrimPrefix(name+"="+content, "="))
}

func basicAuth(userAndPassword string) string {
	return "Basic " + base64.StdEncoding.EncodeToString([]byte(userAndPassword))
}
