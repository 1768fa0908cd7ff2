package tries

import (
	"cmp"
	"maps"
	"slices"

	"caucus/cluster/identity"
	"caucus/node/addon/hiddentest/board"
	"caucus/node/api"
)

// A task says whose table a node's model is trained on, and what it predicts. Each task has its own history.
type task struct {
	Keeper   identity.ID `json:"keeper"` // empty for the node's own table
	Target   string      `json:"target"`
	IsNumber bool        `json:"is_number"`
}

// A history lists the submissions for one task: the models that the node has trained. It is saved in triesFile.
type history struct {
	task
	Test    string    `json:"test"`     // the version of the test in the latest score
	OnBoard int       `json:"on_board"` // the number of the submission with the latest score
	Tries   []api.Try `json:"tries"`    // in the order of their last use, so the current one is last

	Others []history `json:"others,omitempty"` // the histories of earlier tasks, the latest first
}

// maxOtherTasks counts own and handed-out tables apart, so that exploring the former costs no submission.
const maxOtherTasks = 10

// switchTo makes h the history of a task, and keeps the present one in case its table is handed out again.
func (h *history) switchTo(next task) {
	present := *h
	present.Others = nil
	all := append([]history{present}, h.Others...)
	*h = history{task: next}
	var others []history
	kept := map[bool]int{}
	for _, old := range all {
		isOwn := old.Keeper == ""
		if old.task == next {
			*h = old
		} else if len(old.Tries) > 0 && kept[isOwn] < maxOtherTasks {
			kept[isOwn]++
			others = append(others, old)
		}
	}
	h.Others = others
}

func (h *history) current() *api.Try { return &h.Tries[len(h.Tries)-1] }

// use makes submission the current one. If its settings were tried before, it takes that submission's place. A full history
// loses the least recently used submission, but one of the best only if all others are as good.
func (h *history) use(submission api.Try) {
	submission.Number = 1
	for _, old := range h.Tries {
		submission.Number = max(submission.Number, old.Number+1)
	}
	if i := slices.IndexFunc(h.Tries, func(old api.Try) bool { return isSame(old.Settings, submission.Settings) }); i >= 0 {
		submission.Number = h.Tries[i].Number
		if h.Tries[i].Table == submission.Table {
			submission.Mark = h.Tries[i].Mark
		}
		h.Tries = slices.Delete(h.Tries, i, i+1)
	}
	h.Tries = append(h.Tries, submission)
	for len(h.Tries) > board.MaxSubmissions {
		best := h.best()
		earlier := h.Tries[:len(h.Tries)-1]
		oldest := max(0, slices.IndexFunc(earlier, func(old api.Try) bool { return !slices.Contains(best, old.Number) }))
		h.Tries = slices.Delete(h.Tries, oldest, oldest+1)
	}
}

func isSame(a, b api.Recipe) bool {
	return a.Model == b.Model && maps.Equal(a.Params, b.Params) && slices.Equal(a.Ignore, b.Ignore) && slices.Equal(a.Drop, b.Drop)
}

// isOutdated reports whether a score cannot be compared with the current one. A column of the node's own table may have
// been dropped because it leaks the target, so a model that used it must not count as the best.
func (h *history) isOutdated(submission api.Try) bool {
	wasUsed := func(column string) bool { return !slices.Contains(submission.Settings.Drop, column) }
	if h.Keeper == "" && slices.ContainsFunc(h.current().Settings.Drop, wasUsed) {
		return true
	}
	mark := submission.Mark
	hasOldMark := mark != nil && (mark.Test != h.Test || mark.IsOutdated)
	return hasOldMark || submission.Table != h.current().Table
}

// score returns what a submission is judged by: the hidden test if the table was handed out, and else cross-validation.
func (h *history) score(submission api.Try) (_ float64, isKnown bool) {
	switch mark := submission.Mark; {
	case h.Keeper == "":
		return submission.Figure, submission.Interval != nil
	case mark == nil:
		return 0, false
	default:
		return mark.Figure, mark.Reason == ""
	}
}

// comparable returns the submissions that have a score on the present table and test. hasOthers reports whether any has an
// outdated score.
func (h *history) comparable() (fresh []api.Try, hasOthers bool) {
	for _, submission := range h.Tries {
		switch _, isKnown := h.score(submission); {
		case !isKnown:
		case h.isOutdated(submission):
			hasOthers = true
		default:
			fresh = append(fresh, submission)
		}
	}
	return fresh, hasOthers
}

// best returns the numbers of the comparable submissions with the best score. There may be several: the scores are rounded,
// and nothing that this node knows tells which exact one is better.
func (h *history) best() (numbers []int) {
	scored, _ := h.comparable()
	figure := func(submission api.Try) float64 {
		score, _ := h.score(submission)
		return score
	}
	slices.SortFunc(scored, func(a, b api.Try) int { return cmp.Compare(figure(a), figure(b)) })
	if !h.IsNumber {
		slices.Reverse(scored)
	}
	for _, submission := range scored {
		if figure(submission) == figure(scored[0]) {
			numbers = append(numbers, submission.Number)
		}
	}
	return numbers
}

// list returns the submissions sorted by number, with their flags set. No submission is the best just because it alone was
// scored again.
func (h *history) list() []api.Try {
	all, best := []api.Try{}, h.best()
	if fresh, hasOthers := h.comparable(); hasOthers && len(fresh) == 1 {
		best = nil
	}
	for i, submission := range h.Tries {
		submission.IsCurrent = i == len(h.Tries)-1
		submission.IsOutdated = h.isOutdated(submission)
		submission.IsBest = slices.Contains(best, submission.Number)
		submission.IsOnBoard = submission.Number == h.OnBoard && submission.Mark != nil
		all = append(all, submission)
	}
	slices.SortFunc(all, func(a, b api.Try) int { return cmp.Compare(a.Number, b.Number) })
	return all
}
