package curl

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf8"

	"caucus/internal/must"
)

func ExampleTemplate_Render() {
	t, _ := Parse(`curl localhost:5000/predict -d "age={{Age}}&job={{Job title}}"`)
	r, _ := t.Render(map[string]string{"Age": "29", "Job title": "R&D"})
	fmt.Println(r.Method, r.URL, r.Body)
	// Output: POST http://localhost:5000/predict age=29&job=R%26D
}

const browserMultipart = `curl http://h/ -H 'Content-Type: multipart/form-data; boundary=--B' ` +
	`--data-raw $'----B\r\nContent-Disposition: form-data; name="a"\r\n\r\n{{x}}\r\n----B--\r\n'`

var commands = map[string]struct{ command, request, header string }{
	"Chrome": {
		"curl 'http://h:5000/p' \\\n  -H 'Accept: */*' \\\n  -b 's=1; t=2' \\\n  --data-raw $'a={{x}}&b=it\\'s\\u0021%20' \\\n  --insecure",
		"POST http://h:5000/p a=a+b&b=it's!%20", "Cookie=s=1; t=2",
	},
	"Chrome for cmd.exe": {
		"curl ^\"http://h/p^\" ^\r\n  -H ^\"X-Key: $a^%^20^\" ^\r\n  --data-raw ^\"^{^\\^\"a^\\^\":^\\^\"{{x}}^\\^\"^}^\"",
		`POST http://h/p {"a":"a b"}`, "X-Key=$a%20",
	},
	"Firefox": {
		`curl 'http://h/p' --compressed -X POST -H 'Accept-Encoding: gzip, br' --data-raw '{"a":{"b":{{n}}}}'`,
		`POST http://h/p {"a":{"b":1.5}}`, "Accept-Encoding=",
	},
	"a URL alone":       {`h/p/{{x}}?n={{ n }}&k=1`, "GET http://h/p/a%20b?n=1.5&k=1 ", "Content-Type="},
	"data in the query": {`curl -sSG h/p?k=1 --data-urlencode 'a=& {{x}}'`, "GET http://h/p?k=1&a=%26+a+b ", "Content-Type="},
	"a password":        {`curl http://u:p@h/ --json '[{{n}},{{missing}}]'`, "POST http://h/ [1.5,null]", "Authorization=Basic dTpw"},
	"a whole text":      {`curl -XPUT h -H Content-Type:text/plain -d {{x}}`, "PUT http://h a b", "Content-Type=text/plain"},
}

func TestAQuotedFormValueLosesItsEscapes(t *testing.T) {
	c, err := parseOptions([]string{"h", "--form", `memo="a \"b\" \\ \n"`})
	if err != nil || c.form[0].Value != `a "b" \ \n` {
		t.Errorf("got %+v, %v", c, err)
	}
}

func TestCommandsBecomeRequests(t *testing.T) {
	for name, c := range commands {
		t.Run(name, func(t *testing.T) {
			r, err := mustParse(t, c.command).Render(map[string]string{"x": "a b", "n": "1.5"})
			header, value, _ := strings.Cut(c.header, "=")
			if got := r.Method + " " + r.URL + " " + r.Body; err != nil || got != c.request || r.Header.Get(header) != value {
				t.Errorf("%s with %v, %v", got, r.Header, err)
			}
		})
	}
}

func mustParse(t testing.TB, command string) *Template {
	t.Helper()
	template, err := Parse(command)
	must.NoError(t, err)
	return template
}

var refused = map[string]string{
	`curl http://{{x}}/p`:              "scheme, user, host or port",
	`curl http://h:{{x}}/p`:            "scheme, user, host or port",
	`curl http://h{{x}}`:               "scheme, user, host or port",
	`curl {{x}}://h/`:                  "scheme, user, host or port",
	`curl h/a/../{{x}}`:                `".."`,
	`curl h/%{{x}}`:                    "stray %",
	`curl ftp://h/`:                    "http://",
	`curl -k https://h/`:               "--insecure",
	`curl h -d @SECRET`:                "--data: files are not read",
	`curl h -F a=@SECRET.csv`:          "files are not read",
	`curl h -b SECRET`:                 "files are not read",
	`curl h -H @SECRET`:                "files are not read",
	`curl h --data-urlencode a@SECRET`: "files are not read",
	`curl h -oSECRET`:                  "-o is not supported",
	`curl h --proxy=SECRET`:            "--proxy is not supported",
	`curl h -H SECRET`:                 "Name: value",
	`curl h -H 'A: SECRET{{x}}'`:       "header cannot",
	`curl h -d '{{x}}=1'`:              "name of a field",
	`curl h -d '{"{{x}}":1}'`:          "JSON key",
	`curl h -d '{"a":"\{{x}}"}'`:       "invalid escape",
	`curl h -d '{"a":1{{x}}}'`:         "not valid JSON",
	`curl h SECRET`:                    "one URL, not 2",
	`curl h -d "$(SECRET)"`:            "not expanded",
	`curl h -d $SECRET`:                "not expanded",
	`curl h | SECRET`:                  "single command",
	`curl h -d 'SECRET`:                "quotes",
}

func TestErrorsSayWhatIsWrongWithoutQuotingValues(t *testing.T) {
	for command, want := range refused {
		t.Run(command, func(t *testing.T) {
			if _, err := Parse(command); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "SECRET") {
				t.Errorf("%v, want %s", err, want)
			}
		})
	}
}

func TestAnIdentityHasNoCredentials(t *testing.T) {
	file := filepath.Join(t.TempDir(), "request")
	must.WriteFile(t, file, "\ufeffcurl h/p -b s=1\r\n")
	for source, c := range map[string]struct {
		identity string
		isSecret bool
	}{
		"localhost:5000/p?model=a":     {"localhost:5000/p?model=a", true},
		"http://u:p@h/p":               {"http://h/p", true},
		"h/p?api_key=1&model=a":        {"h/p?model=a", true},
		"h/p?jwt=1&pass=2&bypass=3":    {"h/p?bypass=3", true},
		"curl h/p -d a={{x}}":          {"http://h/p", false},
		"curl h/p -d 'a={{x}}&n=1'":    {"http://h/p", true},
		"curl h/p/{{x}} -H 'X-Key: 1'": {"http://h/p/{{x}}", true},
		"curl h/p -d a=k1:{{x}}":       {"http://h/p", true},
		"h/p?appid=1":                  {"h/p?appid=1", true},
		"@" + file:                     {"http://h/p", false},
	} {
		if Identity(source) != c.identity || MayHaveSecrets(source) != c.isSecret {
			t.Errorf("%s is %s; secret: %t", source, Identity(source), MayHaveSecrets(source))
		}
	}
}

// Whatever the command, a value cannot change where the request goes.
func FuzzParse(f *testing.F) {
	for _, c := range commands {
		f.Add(c.command, "@other/")
	}
	for command := range refused {
		f.Add(command, "1")
	}
	f.Add(browserMultipart, "\r\n")
	f.Fuzz(func(t *testing.T, command, value string) {
		template, err := Parse(command)
		if err != nil {
			return
		}
		values := map[string]string{}
		for _, name := range template.Features() {
			values[name] = value
		}
		r, err := template.Render(values)
		if u, invalid := url.Parse(r.URL); err == nil && invalid == nil && u.Host != template.Origin().Host {
			t.Errorf("the request goes to %s", r.URL)
		}
	})
}

// In each position, a server reads back exactly the value, and no other field.
func FuzzRender(f *testing.F) {
	for _, value := range []string{"", "a", "1e5", "True", "..", "a/../b", `","admin":"1`, "1,\"b\":2", "&b=2#", "{{x}}", "\r\n----B--"} {
		f.Add(value)
	}
	var forms []*Template
	for _, command := range []string{"h/?a={{x}}", "curl h -d a={{x}}", "curl h -F a={{x}}", browserMultipart} {
		forms = append(forms, mustParse(f, command))
	}
	path := mustParse(f, "h/a/{{x}}/b")
	quoted, unquoted := mustParse(f, `curl h -d '{"a":"{{x}}"}'`), mustParse(f, `curl h -d '{"a":{{x}}}'`)
	f.Fuzz(func(t *testing.T, value string) {
		values := map[string]string{"x": value}
		for _, form := range forms {
			r, _ := form.Render(values)
			received, _ := http.NewRequest(r.Method, r.URL, strings.NewReader(r.Body))
			received.Header = r.Header
			if received.FormValue("a") != value || len(received.Form) != 1 {
				t.Errorf("%+v is read as %v", r, received.Form)
			}
		}
		if r, err := path.Render(values); err == nil {
			if u, _ := url.Parse(r.URL); u.JoinPath().Path != "/a/"+value+"/b" || strings.Count(u.Path, "/") != 3 {
				t.Errorf("the URL is %s", r.URL)
			}
		}
		var texts map[string]string
		r, _ := quoted.Render(values)
		if json.Unmarshal([]byte(r.Body), &texts) != nil || len(texts) != 1 || utf8.ValidString(value) && texts["a"] != value {
			t.Errorf("the body is %s", r.Body)
		}
		if r, err := unquoted.Render(values); err == nil && (!json.Valid([]byte(r.Body)) || strings.ContainsAny(r.Body[5:], `",[{`)) {
			t.Errorf("the body is %s", r.Body)
		}
	})
}
