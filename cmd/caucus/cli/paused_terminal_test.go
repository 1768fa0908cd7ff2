//go:build unix

package cli

import (
	"bufio"
	"os"
	"os/exec"
	"regexp"
	"testing"
	"time"

	"caucus/internal/must"
)

func TestNoChangeWaitsForAPausedTerminal(t *testing.T) {
	t.Parallel()
	l := newLaptop(t)
	screen, output, err := os.Pipe()
	must.NoError(l, err)
	defer screen.Close()
	defer output.Close()
	l.program = exec.Command("caucus", "serve")
	l.program.Env, l.program.Stdout, l.program.Stderr = l.env, output, output
	must.NoError(l, l.program.Start())
	defer time.AfterFunc(3*time.Minute, func() { screen.Close() }).Stop() // ends a program that hangs
	link := regexp.MustCompile(`Page: (\S+)/#password=(\S+)`)
	for lines := bufio.NewScanner(screen); l.url == "" && lines.Scan(); {
		if page := link.FindStringSubmatch(lines.Text()); page != nil {
			l.url, l.password = page[1], page[2]
		}
	}
	go output.Write(make([]byte, 4<<20)) // fills the pipe, which nobody reads from now on
	l.want(200, `"model":"tree"`, "PATCH /settings", `{"model":"tree"}`)
	l.want(200, `"model":"knn"`, "PATCH /settings", `{"model":"knn"}`)
}
