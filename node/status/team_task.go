package status

import (
	"cmp"
	"fmt"
	"slices"

	"caucus/internal/phrase"
	"caucus/internal/plain"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/team"
)

// teamTask says which data a node that is trained on Iris needs to vote with its teammates, online or not.
// It returns nil for any other node, and if no teammate has another task.
func teamTask(view *team.View) *api.TeamTask {
	if !view.Self.IsIris() {
		return nil
	}
	teammates := slices.DeleteFunc(slices.Clone(view.Away), func(m *team.Member) bool { return view.Member(m.ID) != nil })
	teammates = slices.Concat(view.Members[1:], teammates)
	group := largestOtherTask(teammates, len(view.Self.Labels))
	if group == nil {
		return nil
	}
	example := group[0]
	task := &api.TeamTask{
		Target:    example.Target,
		Images:    example.IsImageModel(),
		WholeTeam: !slices.ContainsFunc(teammates, (*team.Member).SharesTask),
	}
	if !task.Images {
		for _, column := range example.Columns {
			task.Features = append(task.Features, column.Name)
		}
	}
	for _, m := range group {
		if m.Online && !m.MembersOnly {
			task.URL = cmp.Or(task.URL, m.URL)
		}
	}
	task.Problem, task.Bring = describeTask(task, example)
	return task
}

// largestOtherTask groups the teammates that do not predict Iris by their target, and returns the largest group.
func largestOtherTask(teammates []*team.Member, irisClasses int) (largest []*team.Member) {
	byTarget := map[string][]*team.Member{}
	for _, m := range teammates {
		if m.Profile == nil || m.SharesTask() || !m.HasTarget() {
			continue
		}
		mayBeUnnamedIris := m.Target == "" && len(m.Labels) == irisClasses
		if m.IsIris() || mayBeUnnamedIris {
			continue
		}
		key := ml.ColumnKey(m.Target)
		byTarget[key] = append(byTarget[key], m)
		if len(byTarget[key]) > len(largest) {
			largest = byTarget[key]
		}
	}
	return largest
}

// describeTask words a task for the terminal and the web UI. example is a member that has it.
func describeTask(task *api.TeamTask, example *team.Member) (problem, bring string) {
	predicted := task.Target
	column := "the target column " + task.Target
	if task.Target == "" || task.Images {
		predicted = cmp.Or(phrase.Names(example.Labels), "a number")
		column = "a target column"
	}
	where, who := "here", "your team"
	if !task.WholeTeam {
		where, who = "with "+example.Name, example.Name
	}
	problem = fmt.Sprintf("Your model does not vote %s. It is trained on Iris, and %s predicts %s.", where, who, predicted)
	bring = fmt.Sprintf("Bring a table with %s, and some or all of these features: %s", column, phrase.Names(task.Features))
	if task.Images {
		bring = "Bring a folder of images, with one subfolder per class"
	}
	return plain.Line(problem), plain.Line(bring)
}
