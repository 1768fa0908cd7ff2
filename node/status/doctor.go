package status

import (
	"context"
	"slices"
	"time"

	"caucus/cluster"
	"caucus/node/api"
	"caucus/node/note"
)

// A question is a heading of the output of "caucus doctor".
type question string

const (
	canReach  question = "Can the others reach me?"
	amIIn     question = "Am I in?"
	withModel question = "Is anything wrong with my model?"
)

func (q question) passed(what, do string) api.Finding {
	return api.Finding{Question: string(q), OK: true, What: what, Do: do}
}

func (q question) failed(what, do string) api.Finding {
	return api.Finding{Question: string(q), What: what, Do: do}
}

// failedBy returns a failed check for each note.
func (q question) failedBy(notes note.List) (found []api.Finding) {
	for _, one := range notes {
		found = append(found, q.failed(one.Text+".", one.Fix.Text))
	}
	return found
}

// A Doctor serves "caucus doctor".
type Doctor struct {
	Reporter *Reporter
	Model    ModelCheck
}

// Check checks the node's address, team and model, and suggests a fix for each problem.
func (d Doctor) Check() []api.Finding {
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second) // a language model may need 15 s
	defer cancel()
	r := d.Reporter
	r.Cluster.Dialer.RedialSoon()
	teammates := presenceIn(r.Team)
	isIn, line := r.line(teammates) // before the slow check, so that it agrees with teammates
	return slices.Concat(
		[]api.Finding{r.Network.check(ctx, teammates)},
		canReach.failedBy(r.soleRelayNote()),
		d.checkTeam(teammates, api.Finding{Question: string(amIIn), OK: isIn, What: line}),
		d.Model.check(ctx, r.Team.CurrentView()),
	)
}

// checkTeam returns the finding with the status line, followed by the reasons why teammates are missing.
func (d Doctor) checkTeam(teammates presence, status api.Finding) []api.Finding {
	r := d.Reporter
	view := r.Team.CurrentView()
	problems := slices.Concat(
		checkVersions(r.Cluster.Incompatible()),
		amIIn.failedBy(r.lostRelayNote()),
		amIIn.failedBy(r.replicasNote(view)),
	)
	split := splitNote(r.Cluster)
	if split != "" {
		problems = append(problems, amIIn.failed(split, ""))
	}
	if teammates.isAlone() && len(problems) == 0 {
		if status.OK { // after a failed join, the invitation would lead to a separate team with only this node
			status.Do = "Teammates join with: caucus serve " + r.Members(view).Invitation
		}
		if help := r.searchHelp(teammates); help != "" {
			status.Do = help
		}
	}
	if teammates.isAlone() && split == "" && r.Join.provenLockout() == nil {
		for _, m := range r.Cluster.Away() {
			if m.Problem != nil && m.Incompatible == nil {
				problems = append(problems, amIIn.failed(m.Name+": "+m.Problem.Error(), ""))
			}
		}
	}
	return append([]api.Finding{status}, problems...)
}

// checkVersions returns a failed check for each member with another protocol.
func checkVersions(incompatible []cluster.Member) (found []api.Finding) {
	for _, m := range incompatible {
		do := "Update Caucus here, and restart this node."
		if m.Incompatible.IsPeerOlder() {
			do = "Ask " + m.Name + " to update Caucus, and to restart the node."
		}
		found = append(found, amIIn.failed(m.Incompatible.Error()+".", do))
	}
	return found
}
