package node

import (
	"context"
	"errors"
	"time"

	"caucus/node/api"
	"caucus/node/server"
	"caucus/node/status"
)

// newStatus builds the node's Reporter, and gives s the functions that report on the node. The add-ons must have started.
func (n *Node) newStatus(c Config, s *server.Server, started time.Time) {
	join := &status.Join{Cluster: n.cluster, Team: n.team, Finder: n.finder, Links: c.Join, Started: started}
	n.status = &status.Reporter{
		Cluster: n.cluster,
		Team:    n.team,
		Recent:  s.Recent,
		Join:    join,
		Network: &status.Network{
			Cluster:        n.cluster,
			Machine:        c.Machine,
			Addresses:      n.addresses,
			LocalPort:      n.port.LocalPort(),
			RestartCommand: c.restartCommand,
		},
		Switches:     c.Switches,
		PrivacyFlags: c.privacyFlags(),
		NamesNote:    n.addOns.namesNote,
		NewTableNote: n.addOns.newTableNote,
		HasHandOut:   n.addOns.teamHasHandOut,
		Teacher:      n.addOns.teacher,
	}
	model := status.ModelCheck{
		Recent:       s.Recent,
		NamesNote:    n.addOns.namesNote,
		OverBaseline: n.addOns.overBaseline,
		Labels:       n.addOns.labels,
	}
	s.Members = n.Members
	s.Doctor = status.Doctor{Reporter: n.status, Model: model}.Check
	s.NotJoined = join.HasNotJoined
	s.Ready = func() error {
		if n.port.IsStopping() {
			return errors.New("this node is shutting down")
		}
		return join.Ready()
	}
}

// Status returns what describes the node and its team.
func (n *Node) Status() *status.Reporter { return n.status }

// Members returns the team, this node first.
func (n *Node) Members(context.Context) api.Members { return n.status.Members(n.team.CurrentView()) }

// PublishChanges brings the event stream up to date with what Members and Status report now.
func (n *Node) PublishChanges() { n.observer.Update() }
