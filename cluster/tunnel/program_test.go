//go:build unix

package tunnel_test

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"caucus/internal/must"
)

// The stand-ins print what the programs do. No real one is in the path.
const (
	hasAddress = "echo 'INF |  https://four-made-up-words.trycloudflare.com   |' >&2\n"
	connects   = "echo 'INF Registered tunnel connection connIndex=0' >&2\n"
	stays      = "\nexec /bin/sleep 600"
)

func TestNgrokAndCloudflaredSubprocesses(t *testing.T) {
	arguments := map[string]string{
		"ngrok":       "http %s --inspect=false --log stdout --log-format json",
		"cloudflared": "tunnel --url http://%s --config /dev/null --protocol http2 --no-autoupdate",
	}
	for _, c := range []struct{ program, script, want string }{
		{"ngrok", `echo '{"addr":"http://localhost:5001","lvl":"info","msg":"started tunnel","url":"https://ab12.ngrok.test"}'` + stays, "open at https://ab12.ngrok.test."},
		{"ngrok", `echo 'ERROR:  ERR_NGROK_4018' >&2; exit 1`, "ngrok config add-authtoken"},
		{"ngrok", `echo '{"err":"Your authtoken: secret ERR_NGROK_105","lvl":"eror"}'; exit 1`, "docs/errors/err_ngrok_105"},
		{"cloudflared", hasAddress + connects + stays, "open at https://four-made-up-words.trycloudflare.com."},
		{"cloudflared", `echo 'Post "https://api.trycloudflare.com/tunnel": timeout' >&2; exit 1`, "To see why, run: cloudflared tunnel --url"},
	} {
		dir := t.TempDir()
		t.Setenv("PATH", dir)
		settings, file := config(t, c.program), filepath.Join(dir, c.program)
		opened := open(t, settings)
		says(t, opened, c.program+" is not installed. Get it from https://")
		opened.Close()

		os.WriteFile(file, []byte("#!/bin/sh\necho $$ $* > \"$0.ran\"\n"+c.script), 0o700)
		opened = open(t, settings)
		if reported := says(t, opened, c.want); strings.Contains(reported, "secret") {
			t.Errorf("it shows the token: %s", reported)
		}
		opened.Close()
		ran, _ := os.ReadFile(file + ".ran")
		var pid int
		if _, err := fmt.Sscanf(string(ran), "%d "+fmt.Sprintf(arguments[c.program], settings.Node), &pid); err != nil {
			t.Errorf("%s was started with %s", c.program, ran)
		} else if syscall.Kill(pid, 0) == nil {
			t.Errorf("%s still runs", c.program)
		}
	}
}

// standIn puts a script in the place of cloudflared. "$0" and an ending is a file of its own.
func standIn(t *testing.T, script string) (file string) {
	file = filepath.Join(t.TempDir(), "cloudflared")
	t.Setenv("PATH", filepath.Dir(file))
	must.NoError(t, os.WriteFile(file, []byte("#!/bin/sh\n"+script), 0o700))
	return file
}

func TestDeadTunnelIsReportedAndRestarted(t *testing.T) {
	const refused = "echo 'ERR Register tunnel error from server side error=\"Unauthorized\"' >&2\n"
	const mended = `if [ -e "$0.mended" ]; then
echo 'https://new.trycloudflare.com'
` + connects + stays + "\nfi\n"
	for name, script := range map[string]string{
		"it never connects": hasAddress + refused,
		"after a sleep":     hasAddress + connects + "echo 'INF Retrying connection in up to 1s'\n" + refused,
	} {
		t.Run(name, func(t *testing.T) {
			file := standIn(t, mended+script+stays)
			settings := config(t, "cloudflared")
			settings.Timeout = 50 * time.Millisecond
			opened := open(t, settings)
			says(t, opened, "cloudflared has no connection to its servers")
			os.WriteFile(file+".mended", nil, 0o600)
			says(t, opened, "open at https://new.trycloudflare.com.")
		})
	}
}

// The test starts itself as a node, and kills that. The stand-in holds a pipe, which ends with it.
func TestTunnelProcessExitsWhenNodeIsKilled(t *testing.T) {
	if os.Getenv("AS_NODE") != "" {
		says(t, open(t, config(t, "cloudflared")), "open at")
		fmt.Println("open")
		io.Copy(io.Discard, os.Stdin)
		return
	}
	file := standIn(t, `exec 3>"$0.pipe"`+"\n"+hasAddress+connects+stays)
	must.NoError(t, syscall.Mkfifo(file+".pipe", 0o600))
	node := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	node.Env = append(os.Environ(), "AS_NODE=1", "TMPDIR="+t.TempDir())
	node.StdinPipe()
	printed, _ := node.StdoutPipe()
	must.NoError(t, node.Start())
	pipe, err := os.Open(file + ".pipe")
	must.NoError(t, err)
	defer pipe.Close()
	printed.Read(make([]byte, 1))
	node.Process.Kill()
	node.Wait()
	pipe.SetDeadline(time.Now().Add(time.Minute))
	if _, err := io.ReadAll(pipe); err != nil {
		t.Errorf("the tunnel lives on: %v", err)
	}
}
