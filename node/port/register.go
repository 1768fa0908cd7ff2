package port

import (
	"sync"
	"time"

	"caucus/node/api"
)

// Register lists the port's node among the machine's running nodes, where commands find its address and password. A
// later call replaces the entry, and Close removes it.
func (p *Port) Register(running api.Running) error {
	forget, err := running.Save(p.machine)
	if err == nil && p.unregister == nil {
		p.unregister = forget
	}
	return err
}

// IsRegistered reports whether Register has ever succeeded.
func (p *Port) IsRegistered() bool { return p.unregister != nil }

// registerStarting lets commands wait for the port's node, which may first have to train. end may be called again.
func (p *Port) registerStarting(password string) (end func()) {
	starting := api.Running{URL: p.URL(), Password: password, Started: time.Now()}
	remove, err := starting.SaveStarting(p.machine)
	if err != nil { // Register fails likewise, and reports it
		return func() {}
	}
	return sync.OnceFunc(remove)
}
