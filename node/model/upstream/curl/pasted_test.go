package curl

import (
	"errors"
	"strings"
	"testing"
)

func TestAPastedCommandSendsWhatItsSourceSent(t *testing.T) {
	for name, c := range map[string]struct{ command, want string }{
		"Firefox's Latin-1":         {`curl h --data-raw $'{"\xe2ge":"\xe9\u0142\ud83d\ude00"}'`, `{"âge":"éł😀"}`},
		"escaped UTF-8":             {`curl h --data-raw $'a=\xc3\xa2'`, "a=â"},
		"Firefox for cmd.exe":       {`curl.exe ^"http://h^" --data-raw ^"a=^â b^"`, "a=â b"},
		"a real caret":              {`curl ^"http://h^" --data-raw ^"a=2^^ 3^"`, "a=2^ 3"},
		"lines that were joined":    {`curl ^"http://h^" ^   --data-raw ^"a=1^"`, "a=1"},
		"a type":                    {`curl h -F 'a=1;type=text/plain'`, "\r\nContent-Type: text/plain\r\n\r\n1\r\n"},
		"a type after quotes":       {`curl h -F 'a="1;type=a/b";type=c/d'`, "c/d\r\n\r\n1;type=a/b\r\n"},
		"--form-string has no type": {`curl h --form-string 'a=1;type=a/b'`, "\r\n1;type=a/b\r\n"},
		"--json accepts JSON":       {`curl h --json {}`, "Accept: application/json"},
		"unless a header differs":   {`curl h --json {} -H 'Accept: a/b'`, "Accept: a/b"},
	} {
		t.Run(name, func(t *testing.T) {
			r, err := mustParse(t, c.command).Render(nil)
			if got := "Accept: " + r.Header.Get("Accept") + "\n" + r.Body; err != nil || !strings.Contains(got, c.want) {
				t.Errorf("%q, %v", got, err)
			}
		})
	}
}

func TestCommandWithLostCharactersIsRejectedButKeepsIdentity(t *testing.T) {
	const command = `curl ^"http://h/p^" --data-raw ^"^{^\^"^ ge^\^":1^}^"`
	if _, err := Parse(command); !errors.Is(err, errLostLetters) || Identity(command) != "http://h/p" {
		t.Error(Identity(command), err)
	}
}
