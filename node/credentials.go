package node

import (
	"fmt"
	"os"

	"caucus/node/api"
)

// register lists this node among the machine's running nodes, where commands find its address and password.
func (n *Node) register() error {
	running := api.Running{
		Name:     n.Name(),
		URL:      n.url,
		Password: n.folder.Password(),
		Started:  n.started,
		With:     n.mailedFiles,
		PID:      os.Getpid(),
		Folder:   n.folder.Path(""),
		IsDemo:   n.isDemo,
	}
	for _, password := range n.folder.OldPasswords() {
		running.OldFingerprints = append(running.OldFingerprints, api.Fingerprint(password))
	}
	return n.port.Register(running)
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
