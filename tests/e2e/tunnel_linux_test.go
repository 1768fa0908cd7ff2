//go:build full || bench

package e2e

import (
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"testing"

	"caucus/cluster/tunnel/tunneltest"
	"caucus/internal/must"
)

// prints waits until a node has printed something, and returns what the brackets in the pattern match.
func (n *node) prints(pattern string) string {
	n.t.Helper()
	waitFor(n.t, n.machine.name+" prints "+pattern, func() bool { return n.output.find(pattern) != "" })
	return n.output.find(pattern)
}

// threeHomes starts a team in networks that do not see each other. The first two nodes open tunnels at a server
// in a fourth one.
func threeHomes(t *testing.T) (*tunneltest.Server, []*node) {
	homes := []*machine{newMachine(t), newMachine(t), newMachine(t)}
	cut(t, homes, homes)
	server := &tunneltest.Server{Address: newMachine(t).router + ":22"}
	server.Start(t)
	knn := homes[0].serve("--model", "knn", "--tunnel", server.Address)
	nodes := []*node{
		knn,
		homes[1].serve("--model", "svm", "--tunnel", server.Address, "--join", knn.invite),
		homes[2].serve("--model", "randforest", "--join", knn.invite),
	}
	answer(t, "ok 3/3", nodes...)
	return server, nodes
}

const tunnelIsOpen = `The tunnel is open: .* (http\S+)`

// Any laptop may close. The next day all have other inner addresses, and the one without a tunnel starts first.
func TestTunnelledTeamSurvivesSuspendAndRestart(t *testing.T) {
	t.Parallel()
	_, nodes := threeHomes(t)
	address := nodes[0].prints(tunnelIsOpen)
	eachCloses := func() {
		for i, n := range nodes {
			t.Log(n.machine.name, "closes")
			n.cmd.Process.Signal(syscall.SIGSTOP)
			answer(t, "partial 2/3", nodes[(i+1)%3], nodes[(i+2)%3])
			n.cmd.Process.Signal(syscall.SIGCONT)
			answer(t, "ok 3/3", nodes...)
		}
	}
	eachCloses()
	t.Log("the next day")
	for _, n := range nodes {
		n.stop(syscall.SIGINT)
		n.move(99)
	}
	for _, n := range slices.Backward(nodes) {
		n.restart()
	}
	answer(t, "ok 3/3", nodes...)
	if now := nodes[0].prints(tunnelIsOpen); now != address {
		t.Errorf("the address was %s, and is %s", address, now)
	}
	eachCloses()
	nodes[0].restart("--tunnel", "")
	answer(t, "ok 3/3", nodes...)
	if nodes[0].output.find(tunnelIsOpen) != "" {
		t.Error(`--tunnel "" leaves it open`)
	}
}

func TestTunnelServerComesBack(t *testing.T) {
	t.Parallel()
	server, nodes := threeHomes(t)
	server.Kill()
	for _, n := range nodes {
		n.prints(`(1 of 3 members)`)
	}
	t.Log("the server is back")
	server.Start(t)
	answer(t, "ok 3/3", nodes...)

	server.Kill()
	server.Seed[0]++
	server.Start(t)
	for _, n := range nodes[:2] {
		n.prints(`(NOT open: the host key of .* has changed)`)
	}
	answer(t, "minority 1/3", nodes...)
	if found, err := nodes[0].Doctor(t.Context()); err != nil || found[0].OK {
		t.Errorf("doctor says %v, %v", found, err)
	}
}

// The line to the server goes dead without a word, as in a Wi-Fi that drops what goes to port 22.
func TestTunnelGoesSilent(t *testing.T) {
	t.Parallel()
	home, server := newMachine(t), &tunneltest.Server{Address: newMachine(t).router + ":22"}
	server.Start(t)
	knn := home.serve("--tunnel", server.Address)
	sh(t, "ip route add blackhole HOME", "HOME", home.address)
	knn.prints(`(timed out. Some networks close this port)`)
	sh(t, "ip route del blackhole HOME", "HOME", home.address)
	answer(t, "ok 2/2", newMachine(t).serve("--model", "svm", "--join", knn.invite))
}

// A lab has a plain sshd. The node says what it needs there.
func TestTunnelWithOpenSSH(t *testing.T) {
	t.Parallel()
	sshd, err := exec.LookPath("sshd")
	if err != nil {
		t.Fatal("this test needs sshd: install the package openssh-server")
	}
	lab, dir := newMachine(t), t.TempDir()
	keys := filepath.Join(dir, "authorized_keys")
	sh(t, `mkdir -p /run/sshd; ssh-keygen -q -t ed25519 -N "" -f DIR/key`, "DIR", dir)
	cmd := lab.command(sshd, "-D", "-f", os.DevNull, "-h", dir+"/key", "-oAuthorizedKeysFile="+keys,
		"-oStrictModes=no", "-oPidFile=none", "-oGatewayPorts=clientspecified")
	must.NoError(t, cmd.Start())
	t.Cleanup(func() { cmd.Process.Kill(); cmd.Wait() })
	waitFor(t, "sshd listens", func() bool {
		conn, err := net.Dial("tcp", lab.address+":22")
		return err == nil && conn.Close() == nil
	})

	url := "http://" + lab.address + ":8001"
	knn := lab.serve("--model", "knn", "--listen", "127.0.0.1:5001", "--tunnel", "127.0.0.1", "--public-url", url)
	must.WriteFile(t, keys, knn.prints(`authorized_keys.*\n(.*\n)`))
	knn.restart()
	knn.URL = knn.prints(tunnelIsOpen)
	answer(t, "ok 2/2", knn, newMachine(t).serve("--model", "svm", "--join", knn.invite))
}
