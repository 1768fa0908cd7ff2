package replog

import (
	"context"
	"encoding/binary"
	"fmt"
	"time"

	"caucus/cluster/identity"
)

// topicStamp carries the stamp of the sender's newest record. A newcomer is in the audience of no earlier record, so
// its clock could not learn from one. If it is behind them, its records would sort first, and full logs would refuse
// them.
const topicStamp = "records/stamp"

// maxStampLead is how far a stamp may be ahead of the local time. No wrong clock is further off, and without a limit
// one stamp could push the clocks of all members to an overflow.
const maxStampLead = 100 * 365 * 24 * time.Hour

func isPossibleStamp(stamp int64) bool {
	return stamp > 0 && stamp <= time.Now().Add(maxStampLead).UnixMicro()
}

// tellStamp sends a record's stamp. The clock itself is never sent, since it also has the times of local events.
func (l *Log) tellStamp(peer identity.ID, r *Record) {
	l.config.Network.Tell(peer, topicStamp, binary.BigEndian.AppendUint64(nil, uint64(r.Stamp)))
}

// tellOutsiders sends the newest record's stamp to the peers outside its audience, which its author did not know.
func (l *Log) tellOutsiders() {
	newest := l.store.newest()
	if newest == nil {
		return
	}
	for _, peer := range l.config.Network.Peers() {
		if !newest.isFor(hashID([]byte(peer))) {
			l.tellStamp(peer, newest)
		}
	}
}

func (l *Log) onStamp(_ context.Context, _ identity.ID, body []byte) ([]byte, error) {
	var stamp int64
	if _, err := binary.Decode(body, binary.BigEndian, &stamp); err != nil {
		return nil, fmt.Errorf("reading a stamp: %w", err)
	}
	if !isPossibleStamp(stamp) {
		return nil, fmt.Errorf("the stamp %d is impossible", stamp)
	}
	l.store.observe(stamp)
	return nil, nil
}
