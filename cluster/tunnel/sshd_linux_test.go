//go:build full

package tunnel_test

import (
	"encoding/json"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"golang.org/x/crypto/ssh"

	"caucus/cluster/tunnel"
	"caucus/internal/must"
)

// A lab is OpenSSH's server on this machine, with its keys in a folder of the test.
type lab struct{ dir, address, user string }

// newLab starts one sshd for each connection, as inetd does. So each sees the files as they are then.
func newLab(t *testing.T, options ...string) lab {
	const sshd = "/usr/sbin/sshd"
	if _, err := os.Stat(sshd); err != nil {
		t.Fatal("this test needs sshd: install the package openssh-server")
	}
	os.MkdirAll("/run/sshd", 0o755) // sshd wants it if it runs as root
	me, err := user.Current()
	must.NoError(t, err)
	listener := listen(t)
	l := lab{t.TempDir(), listener.Addr().String(), me.Username}
	l.keygen(t, "-t", "ed25519", "-N", "", "-f", "host")
	options = append(options, "-i", "-f", os.DevNull, "-h", l.dir+"/host",
		"-oStrictModes=no", "-oAuthorizedKeysFile="+l.dir+"/authorized_keys")
	var running sync.WaitGroup
	running.Go(func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			socket, _ := conn.(*net.TCPConn).File()
			conn.Close()
			cmd := exec.Command(sshd, options...)
			cmd.Dir, cmd.Stdin, cmd.Stdout = l.dir, socket, socket
			running.Go(func() { cmd.Run(); socket.Close() })
		}
	})
	t.Cleanup(func() { listener.Close(); running.Wait() })
	return l
}

func listen(t *testing.T) net.Listener {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must.NoError(t, err)
	return listener
}

func (l lab) keygen(t *testing.T, arguments ...string) {
	cmd := exec.Command("ssh-keygen", arguments...)
	cmd.Dir = l.dir
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
}

// authorize does what a new node asks for, and returns its settings.
func (l lab) authorize(t *testing.T) tunnel.Config {
	free := listen(t)
	free.Close()
	c := config(t, l.user+"@"+l.address)
	c.PublicURL = "http://" + free.Addr().String()
	refused := open(t, c)
	_, line, _ := strings.Cut(says(t, refused, "authorized_keys"), "\n")
	refused.Close()
	must.WriteFile(t, filepath.Join(l.dir, "authorized_keys"), line+"\n")
	return c
}

func TestTheKeyOpensTheTunnelAndNothingElse(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	c := l.authorize(t)
	visit(t, open(t, c))

	key, _ := ssh.NewSignerFromKey(c.Folder.Key().ForTunnel())
	client, err := ssh.Dial("tcp", l.address, &ssh.ClientConfig{
		User: l.user, Auth: []ssh.AuthMethod{ssh.PublicKeys(key)}, HostKeyCallback: ssh.InsecureIgnoreHostKey(),
	})
	must.NoError(t, err)
	defer client.Close()
	session, err := client.NewSession()
	must.NoError(t, err)
	if out, err := session.Output("echo it runs"); err == nil || strings.Contains(string(out), "it runs") {
		t.Errorf("the key runs a command: %q, %v", out, err)
	}
	if _, err := client.Dial("tcp", c.Node.String()); err == nil {
		t.Error("the key calls other programs from the server")
	}
	if _, err := client.Listen("tcp", "127.0.0.1:0"); err == nil {
		t.Error("the key opens another port")
	}
}

func TestARenewedCertificateIsTheSameServer(t *testing.T) {
	t.Parallel()
	l := newLab(t, "-oHostCertificate=host-cert.pub")
	l.keygen(t, "-t", "ed25519", "-N", "", "-f", "authority")
	renew := func(serial int) {
		l.keygen(t, "-s", "authority", "-h", "-I", "lab", "-z", fmt.Sprint(serial), "host.pub")
	}
	renew(1)
	c := l.authorize(t)

	// 0.3.0 kept the fingerprint of the whole certificate.
	text, _ := os.ReadFile(filepath.Join(l.dir, "host-cert.pub"))
	certificate, _, _, _, err := ssh.ParseAuthorizedKey(text)
	must.NoError(t, err)
	kept, _ := json.Marshal(map[string]string{l.address: ssh.FingerprintSHA256(certificate)})
	c.Folder.Write("tunnel-servers.json", kept)
	for serial := 2; serial <= 3; serial++ {
		opened := open(t, c)
		visit(t, opened)
		opened.Close()
		renew(serial)
	}

	os.Remove(filepath.Join(l.dir, "host"))
	l.keygen(t, "-t", "ed25519", "-N", "", "-f", "host")
	renew(4)
	says(t, open(t, c), "confirms the ssh-ed25519 key SHA256:")
}
