package consensus

import (
	"caucus/ml"
	"caucus/node/api"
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
			out.Accuracy, out.Balanced, out.Asks = m.Accuracy, m.Balanced, m.Asks
			out.Range, out.Later, out.Facts = m.AccuracyInterval(), m.Later, m.Facts
			out.CopyOf = view.CopyOf(m)
			if m.Number != nil {
				out.Error = m.Number.Error
			}
			if !out.ReportsScore() {
				out.Labelled = view.LabelledScore(m)
			}
		}
		switch {
		case !m.Online:
			out.State = api.Offline
		case m.OtherTask != "":
			out.State, out.Reason = api.OtherTask, m.OtherTask
		case m.ModelDown:
			out.Down, out.Reason = true, "its model server does not respond"
		}
		if i > 0 && m.SharesTask() {
			out.Notes = team.UpdateNotes(all[0].Profile, m.Profile)
		}
		if note := view.MutedRemark(m).ForOwner(); note != "" {
			out.Notes = append(out.Notes, note)
		}
		if note := view.DisputeWarning().ForOwner(); note != "" && i == 0 {
			out.Notes = append(out.Notes, note)
		}
		if m.HasNamesake {
			out.Notes = append(out.Notes, m.NamesakeNote())
		}
		for _, other := range all {
			if other.Profile != nil && other.Credit[m.ID].Right != nil {
				out.Measured++
			}
		}
		if own, ok := view.Self.Model.(ml.External); ok && i == 0 { // an external model adds its own status notes
			out.Notes = append(out.Notes, own.Notes()...)
		}
		r.mu.Lock()
		out.MS = milliseconds(r.took[m.ID])
		r.mu.Unlock()
		list[i] = out
	}
	return list
}
