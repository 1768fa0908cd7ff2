package team

import (
	"slices"

	"caucus/ml"
)

// IsDown reports whether the member's votes come from a model server that does not respond.
func (m *Member) IsDown() bool {
	if server, ok := m.Model.(ml.External); ok { // this node's own server; the view may be older
		return server.IsDown()
	}
	return m.ModelDown && m.LentInUse == nil
}

// HasExternalVoter reports whether some votes come from a model server or a language model.
func (v *View) HasExternalVoter() bool { return slices.ContainsFunc(v.Voters, (*Member).IsExternal) }

// MayBeBusy reports whether some member's model is not built in, and so may shed guests or hide its errors.
func (v *View) MayBeBusy() bool {
	_, isExternal := v.Self.Model.(ml.External) // a node behind --upstream gives it the card of a built-in model
	return isExternal || slices.ContainsFunc(v.Members, func(m *Member) bool { return m.Profile != nil && !m.builtIn })
}

// IsExternal reports whether a model server or language model votes for m.
//
// The card tells: built-in models and notebooks state their number of training rows, and model files have known kinds.
func (m *Member) IsExternal() bool {
	if !m.CanVote() || m.LentInUse != nil && !m.LentInUse.IsPredictions() {
		return false
	}
	isFile := m.Kind == "onnx" || m.Kind == "xgboost" || m.Kind == "team"
	return m.Online && (m.Asks != "" || m.Rows == 0 && !isFile && !m.builtIn)
}
