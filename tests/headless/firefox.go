//go:build full

package headless

import (
	"bufio"
	_ "embed"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"
)

const firefoxTimeout = 3 * time.Minute

// preferences send all requests but those for localhost to a proxy, and switch off what would go around it.
//
//go:embed user.js
var preferences string

// Firefox is a browser that one goroutine drives with WebDriver BiDi: https://www.w3.org/TR/webdriver-bidi/.
type Firefox struct {
	conn   *websocket.Conn
	lastID int
	events []json.RawMessage // the parameters of events that Events has not returned yet
}

// StartFirefox starts a browser with a new profile that reaches only this machine. It ends with the test.
func StartFirefox(t testing.TB) *Firefox {
	t.Helper()
	profile := newProfile(t)
	cmd := exec.Command(findFirefox(t), "--headless", "--no-remote", "--profile", profile, "--remote-debugging-port=0", "about:blank")
	log, stderr := io.Pipe()
	cmd.Env, cmd.Stderr, cmd.WaitDelay = append(os.Environ(), "HOME="+profile, "MOZ_CRASHREPORTER_DISABLE=1"), stderr, time.Minute
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan struct{})
	go func() {
		stderr.CloseWithError(cmd.Wait()) // also waits for its child processes, which share stderr
		close(ended)
	}()
	kill := func() { _ = cmd.Process.Kill() } // it may have ended already
	t.Cleanup(func() { kill(); <-ended })
	defer time.AfterFunc(firefoxTimeout, kill).Stop()

	var address, output string
	for lines := bufio.NewScanner(log); address == "" && lines.Scan(); {
		output += lines.Text() + "\n"
		_, address, _ = strings.Cut(lines.Text(), "WebDriver BiDi listening on ")
	}
	go io.Copy(io.Discard, log)
	conn, _, err := new(websocket.Dialer).Dial(address+"/session", nil)
	if err != nil {
		t.Fatalf("Firefox does not start: %v\n%s", err, output)
	}
	t.Cleanup(func() { conn.Close() })
	return &Firefox{conn: conn}
}

func findFirefox(t testing.TB) string {
	t.Helper()
	for _, name := range []string{"firefox-esr", "firefox", "/Applications/Firefox.app/Contents/MacOS/firefox", `C:\Program Files\Mozilla Firefox\firefox.exe`} {
		if path, err := exec.LookPath(name); err == nil {
			return path
		}
	}
	t.Fatal("this test needs Firefox: install it, or the package firefox-esr")
	return ""
}

func newProfile(t testing.TB) string {
	t.Helper()
	refusing := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(refusing.Close)
	proxy, _ := url.Parse(refusing.URL) // httptest gives a valid one
	profile := t.TempDir()
	if err := os.WriteFile(filepath.Join(profile, "user.js"), []byte(strings.ReplaceAll(preferences, "PROXY_PORT", proxy.Port())), 0o600); err != nil {
		t.Fatal(err)
	}
	return profile
}

// Call sends a command, and decodes its result into result, unless that is nil.
func (f *Firefox) Call(method string, params, result any) error {
	f.lastID++
	if err := f.conn.WriteJSON(map[string]any{"id": f.lastID, "method": method, "params": params}); err != nil {
		return err
	}
	_ = f.conn.SetReadDeadline(time.Now().Add(firefoxTimeout)) // reading reports a broken connection
	for {
		var reply struct {
			Type, Message  string
			Result, Params json.RawMessage
		}
		switch err := f.conn.ReadJSON(&reply); {
		case err != nil:
			return fmt.Errorf("%s: %w", method, err)
		case reply.Type == "event":
			f.events = append(f.events, reply.Params)
		case reply.Type == "error":
			return fmt.Errorf("%s: %s", method, reply.Message)
		case result == nil:
			return nil
		default:
			return json.Unmarshal(reply.Result, result)
		}
	}
}

// Events returns the parameters of the events that have come during calls, each once.
func (f *Firefox) Events() []json.RawMessage {
	events := f.events
	f.events = nil
	return events
}
