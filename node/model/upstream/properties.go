package upstream

import (
	"caucus/ml"
	"caucus/node/model/upstream/wire"
)

var (
	_ ml.Detector     = (*Server)(nil)
	_ ml.Nameless     = (*Server)(nil)
	_ ml.SendReporter = (*Server)(nil)
)

// Properties implements ml.Declarer. A notebook's model predicts for one request at a time, and any others would
// wait there in a thread each.
//
// A Server is not RowWise: nothing tells whether an app's prediction depends on the other rows of a request.
func (s *Server) Properties() ml.Properties {
	if f := s.format.Load(); f != nil && f.Traits().Serial {
		return ml.Properties{Concurrency: 1}
	}
	return ml.Properties{Concurrency: wire.MaxCalls}
}
