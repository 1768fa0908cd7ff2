package node

import (
	"fmt"
	"os"
	"strconv"
	"sync"
	"time"

	"caucus/node/api"
)

// register lists this node among the machine's running nodes, where commands find its address and password.
func (n *Node) register() error {
	running := api.Running{Name: n.Name(), URL: n.url, Password: n.folder.Password(), Started: n.started}
	running.With = n.mailedFiles
	running.PID = os.Getpid()
	running.Folder = n.folder.Path("")
	running.IsDemo = n.isDemo
	for _, password := range n.folder.OldPasswords() {
		running.OldFingerprints = append(running.OldFingerprints, api.Fingerprint(password))
	}
	forget, err := running.Save(n.machine)
	if err == nil && n.port.unregister == nil {
		n.port.unregister = forget
	}
	return err
}

// rotatePassword replaces the node's password and the metrics token that is derived from it. Its key and team stay the same.
func (n *Node) rotatePassword() error {
	n.rotating.Lock()
	defer n.rotating.Unlock()
	if err := n.folder.RotatePassword(); err != nil {
		return fmt.Errorf("saving the new password: %w. The old one is still valid", err)
	}
	n.events.Publish(api.Event{Kind: api.EventPassword})
	if err := n.register(); err != nil {
		return fmt.Errorf("the password is rotated, but commands cannot find the new one: %w. Restart the node", err)
	}
	return nil
}

// registerStarting lets commands wait for the node of a port, which may first have to train. end may be called again.
func registerStarting(c Config, port int) (end func()) {
	starting := api.Running{URL: localURL(port), Password: c.Folder.Password(), Started: time.Now()}
	remove, err := starting.SaveStarting(c.Machine)
	if err != nil { // register fails likewise, and reports it
		return func() {}
	}
	return sync.OnceFunc(remove)
}

func localURL(port int) string { return "http://localhost:" + strconv.Itoa(port) }
