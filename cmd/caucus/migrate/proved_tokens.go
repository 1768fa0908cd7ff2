package migrate

import "caucus/cluster/ledger"

// assumeProvedTokens records that each member has proved the current token, unless it has missed that or was never met.
// Releases before 0.11.0 did not save the proof, and a member without one cannot catch up on a removal.
func assumeProvedTokens(f *folder) {
	const file = "members.json"
	var members []object
	if !f.readJSON(file, &members) {
		return
	}
	isChanged := false
	for _, m := range members {
		isSettled := m.has("proved") || m.has("missed") || m.has("never_met") // false values are omitted
		if m != nil && !isSettled {
			m.set("proved", ledger.IDOf(f.secrets.Token))
			isChanged = true
		}
	}
	if isChanged {
		f.writeJSON(file, members)
	}
}
