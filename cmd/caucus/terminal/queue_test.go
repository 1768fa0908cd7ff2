package terminal_test

import (
	"io"
	"strings"
	"testing"
	"testing/synctest"

	"caucus/cmd/caucus/terminal"
)

func TestAPausedTerminalGetsTheNewestLinesInOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		screen, paused := io.Pipe()
		term, flush := terminal.New(paused, paused).NonBlocking()
		term.Say("first")
		synctest.Wait()
		for range 5000 {
			term.Println(strings.Repeat("x", 1000))
		}
		term.Say("message")
		term.Println("result")
		go func() {
			flush()
			paused.Close()
		}()
		all, _ := io.ReadAll(screen)
		text := string(all)
		if len(text) > 2<<20 || !strings.HasPrefix(text, "first\n\nNote: some lines are missing") || !strings.HasSuffix(text, "x\nmessage\nresult\n") {
			t.Errorf("it shows %d bytes: %.80q ... %q", len(text), text, text[max(0, len(text)-30):])
		}
	})
}
