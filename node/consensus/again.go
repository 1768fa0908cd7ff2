package consensus

import (
	"context"
	"sync"

	"caucus/cluster/session"
	"caucus/node/api"
)

// askAgain gives a second chance to the teammates that a batch has failed to reach, and that are back by now. On a slow
// link a batch takes minutes, so a short outage would otherwise cost all their votes.
func (r *Round) askAgain(ctx, limited context.Context) {
	isPatient := r.Options.WaitAll || r.Options.MinTimeout > 0
	if r.Rows.Len() < 2 || !isPatient || r.Options.Timeout > 0 {
		return
	}
	var asking sync.WaitGroup
	for i := range r.Voters {
		v := &r.Voters[i]
		if !v.wasUnreached || !v.IsBack() {
			continue
		}
		*v = Voter{Member: r.View.Voters[i]}
		asking.Go(func() { r.askVoter(ctx, limited, v, r.rowsFor(i)) })
	}
	asking.Wait()
}

// isUnreached reports whether a vote with this outcome and error may have been lost with its connection.
func isUnreached(outcome string, err error) bool {
	return outcome == api.Offline || outcome == api.Error && !session.IsFromPeer(err)
}
