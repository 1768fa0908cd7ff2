package upstream

import "caucus/node/model/upstream/contract"

// IsCaucus reports whether the server has turned out to be a Caucus node or a shared notebook.
func (s *Server) IsCaucus() bool {
	f := s.format.Load()
	return f != nil && f.Traits().SelfDescribing
}

// caucusReply returns how a node's or a notebook's vote on one row is read.
func caucusReply(m contract.Meaning) (r contract.Reply) {
	for _, prediction := range []string{"$.label", "$.prediction", "$", ""} {
		r.Shapes = append(r.Shapes, contract.Shape{
			Prediction:    contract.Path(prediction),
			Probabilities: contract.Path("$.probabilities"),
			Trained:       contract.Path("$.trained"),
			Errors:        []contract.Selector{contract.Path("$.error")},
			Meaning:       m,
		})
	}
	return r
}
