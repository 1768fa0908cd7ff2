package history

import (
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/consensus/reply"
	"caucus/node/consensus/wording"
	"caucus/node/note"
	"caucus/node/team"
)

// Members lists this node first, then the others by name.
func (r *Recent) Members(view *team.View) []api.Member {
	all := view.Members
	list := make([]api.Member, len(all))
	for i, m := range all {
		out := api.Member{ID: string(m.ID), Name: m.Name, Program: m.Program, Model: m.Kind, URL: m.URL, Via: m.Via, State: api.Online, Since: m.Since, Copy: m.LentAt}
		out.FromFile = m.IsMailed()
		out.Ref = m.Ref
		out.WeightEntry = m.WeightEntry
		out.TrustEntry = m.TrustEntry
		if m.Profile != nil {
			if i == 0 || m.Lent.IsPredictions() {
				out.LentAnswers = m.LentAnswers
			}
			out.Accuracy = m.Accuracy
			out.Balanced = m.Balanced
			out.Asks = m.Asks
			out.Range = m.AccuracyInterval()
			out.Later = m.Later
			out.Facts = m.Facts
			out.CopyOf = view.CopyOf(m)
			if m.Number != nil {
				out.Error = m.Number.Error
			}
			if !out.ReportsScore() {
				out.Labelled = view.LabelledScore(m)
			}
		}
		out.Excluded = m.HasConflict
		switch {
		case !m.Online:
			out.State = api.Offline
		case m.HasConflict:
			out.Reason = m.OtherTask
		case m.OtherTask != "":
			out.State = api.OtherTask
			out.Reason = m.OtherTask
		case m.ModelDown:
			out.Down = true
			out.Reason = "its model server does not respond"
		}
		out.Noted = api.NewNoted(notesOn(view, m))
		for _, other := range all {
			if other.Profile != nil && other.Credit[m.ID].Right != nil {
				out.Measured++
			}
		}
		r.mu.Lock()
		out.MS = reply.Milliseconds(r.took[m.ID])
		r.mu.Unlock()
		list[i] = out
	}
	return list
}

func notesOn(view *team.View, m *team.Member) note.List {
	notes := wording.OnMember(view, m)
	if m.HasNamesake {
		notes = append(notes, note.Warning("%s", m.NamesakeNote(view.Address)))
	}
	if own, ok := view.Self.Model.(ml.External); ok && m == view.Self { // an external model adds its own status notes
		notes = append(notes, note.Warnings(own.Notes()...)...)
	}
	return notes
}
