package upstream

import "caucus/node/model/upstream/wire"

// Concurrency implements queue.Limited. A notebook's model predicts for one request at a time, and any others would
// wait there in a thread each.
//
// A Server is not queue.RowWise: nothing tells whether an app's prediction depends on the other rows of a request.
func (s *Server) Concurrency() int {
	if f := s.format.Load(); f != nil {
		if served, ok := f.Format.(wire.Caucus); ok && served.IsNotebook {
			return 1
		}
	}
	return wire.MaxCalls
}
