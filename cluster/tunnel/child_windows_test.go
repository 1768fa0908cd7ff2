package tunnel

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"testing"
	"time"

	"caucus/internal/must"
)

// The test starts itself as a node, which starts it as the program. Both hold a pipe, which ends with them.
func TestTunnelProcessExitsWhenNodeIsKilled(t *testing.T) {
	self := func(role string) *exec.Cmd {
		cmd := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
		cmd.Env = append(os.Environ(), "ROLE="+role)
		return cmd
	}
	switch os.Getenv("ROLE") {
	case "node":
		program := self("program")
		program.Stdout = os.Stdout
		wait, err := startChild(program)
		must.NoError(t, err)
		fmt.Println("open")
		t.Fatal(wait())
	case "program":
		time.Sleep(2 * time.Minute)
		return
	}
	node := self("node")
	printed, err := node.StdoutPipe()
	must.NoError(t, err)
	must.NoError(t, node.Start())
	defer node.Wait()
	line, _ := bufio.NewReader(printed).ReadString('\n')
	node.Process.Kill()
	killed := time.Now()
	io.Copy(io.Discard, printed)
	if line != "open\n" || time.Since(killed) > time.Minute {
		t.Errorf("the program said %q, and lived %v longer than its node", line, time.Since(killed))
	}
}
