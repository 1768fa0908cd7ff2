package cluster

import (
	"bytes"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/replog"
	"caucus/cluster/session"
)

// recordsFile has the replicated log as it was at the last shutdown.
const recordsFile = "records.bin"

// RecordsConfig describes the records of the replicated log, which the cluster itself does not read.
type RecordsConfig struct {
	What     string                     // the kind of data in a record, for the Gate
	NoRelay  bool                       // the Gate blocks that kind, so this node must not offer records
	Validate func(payload []byte) error // if set, records for which it fails are dropped
}

// Records returns the log that is replicated among the members.
func (c *Cluster) Records() *replog.Log { return c.records }

func (c *Cluster) openRecords() *replog.Log {
	records := replog.New(replog.Config{
		Key:      c.config.Folder.Key(),
		Network:  recordsNetwork{c.sessions, c},
		Log:      c.config.Log,
		NoRelay:  c.config.Records.NoRelay,
		Validate: c.config.Records.Validate,
	})
	saved, _ := c.config.Folder.ReadFile(recordsFile) // without the file, peers supply the records
	records.Restore(saved)
	return records
}

// handOver makes sure that a peer has the newest records, before this node goes.
func handOver(records *replog.Log) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	records.Sweep(ctx)
}

// saveRecords writes the log if it has changed. It runs only at shutdown: what a killed node loses, its peers still have.
func (c *Cluster) saveRecords() {
	snapshot := c.records.Snapshot()
	if saved, _ := c.config.Folder.ReadFile(recordsFile); bytes.Equal(saved, snapshot) {
		return
	}
	if err := c.config.Folder.Write(recordsFile, snapshot); err != nil {
		c.config.Log.Warn("saving the recent rounds failed; teammates will supply them again", "error", err)
	}
}

// recordsNetwork implements replog.Network.
type recordsNetwork struct {
	*session.Manager
	cluster *Cluster
}

func (n recordsNetwork) Peers() []identity.ID { return slices.Collect(maps.Keys(n.Manager.Peers())) }

var errNoSession = errors.New("no session with that member")

// Ask fails if there is no session, so that an announcement cannot make this node dial.
func (n recordsNetwork) Ask(ctx context.Context, peer identity.ID, topic string, body []byte) ([]byte, error) {
	if !n.IsConnected(peer) {
		return nil, errNoSession
	}
	return n.Manager.Ask(ctx, peer, topic, body)
}

func (n recordsNetwork) Knows(id identity.ID) bool { return n.cluster.IsKnownMember(id) }

func (n recordsNetwork) IsMetered(id identity.ID) bool {
	if id == n.cluster.id {
		return n.cluster.config.Metered
	}
	return n.cluster.isMetered(id)
}

func (n recordsNetwork) Filter(to identity.ID, isReply bool, batch []byte, count int) ([]byte, error) {
	what := n.cluster.config.Records.What
	return n.cluster.gate(Message{To: to, Topic: "records", IsReply: isReply, Body: batch, What: what, Count: count})
}
