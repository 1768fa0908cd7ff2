package node

import (
	"fmt"
	"os"
	"sync"
	"time"

	"caucus/cluster/state"
	"caucus/node/api"
	"caucus/node/event"
	"caucus/node/port"
)

// credentials keep a node's password the same in its state directory and in the list of running nodes.
type credentials struct {
	folder *state.Folder
	port   *port.Port
	events *event.Stream
	entry  api.Running // the node's entry in that list, without its name and passwords

	rotating sync.Mutex // held while the password changes
}

func newCredentials(c Config, p *port.Port, started time.Time) *credentials {
	entry := api.Running{
		URL:     p.URL(),
		Started: started,
		With:    c.MailedFiles,
		PID:     os.Getpid(),
		Folder:  c.Folder.Path(""),
		IsDemo:  c.IsDemo,
	}
	return &credentials{folder: c.Folder, port: p, events: c.Events, entry: entry}
}

// register lists the node among the machine's running nodes, where commands find its address and password.
func (c *credentials) register() error {
	entry := c.entry
	entry.Name = c.folder.Name()
	entry.Password = c.folder.Password()
	for _, password := range c.folder.OldPasswords() {
		entry.OldFingerprints = append(entry.OldFingerprints, api.Fingerprint(password))
	}
	return c.port.Register(entry)
}

// rotatePassword replaces the password, and the metrics token that is derived from it. The key and the team stay.
func (c *credentials) rotatePassword() error {
	c.rotating.Lock()
	defer c.rotating.Unlock()
	if err := c.folder.RotatePassword(); err != nil {
		return fmt.Errorf("saving the new password: %w. The old one is still valid", err)
	}
	c.events.Publish(api.Event{Kind: api.EventPassword})
	if err := c.register(); err != nil {
		return fmt.Errorf("the password is rotated, but commands cannot find the new one: %w. Restart the node", err)
	}
	return nil
}
