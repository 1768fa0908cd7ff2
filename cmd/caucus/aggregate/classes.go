package aggregate

import (
	"context"
	"strconv"
	"strings"

	"caucus/node/input"
	"caucus/node/model/upstream"
	"caucus/node/model/upstream/contract"
)

// findOtherClass returns a class that the app predicts and the task lacks, or "". To count that as an abstention would
// hide the app's mistakes. So it asks again without classes: the made-up rows, and one row for each distinct error.
func (a *App) findOtherClass(ctx context.Context, p *Poll, given input.Rows, answers []answer) string {
	if a.classless == nil {
		task := p.Task
		task.Labels = nil
		server, err := upstream.Open(ctx, a.Source, task)
		if err != nil {
			return "" // the settings for its replies need classes
		}
		a.classless = server
	}
	isOther := func(reply contract.RawPrediction) bool {
		if classes := p.Task.Labels; len(classes) == 1 && reply.Label == "0" { // that may be the index of any class
			return classes[0] != "0"
		}
		return reply.Label != "" && contract.LabelIndex(p.Task.Labels, reply.Label) < 0
	}
	for _, reply := range wholeNumbers(a.classless.Detected().ProbePredictions()) {
		if isOther(reply) {
			return reply.Label
		}
	}
	for i, failed := range answers {
		if failed.err == nil || a.checked[failed.err.Error()] {
			continue
		}
		a.checked[failed.err.Error()] = true
		if reply, err := a.classless.RawPrediction(ctx, a.arrange(p, a.classless, given)[i]); err == nil && isOther(reply) {
			return reply.Label
		}
	}
	return ""
}

// wholeNumbers returns the replies such as 2 or 2.0. Any other may be a valid sentence or probability, as 0.0 is beside 0.3.
func wholeNumbers(replies []contract.RawPrediction) (whole []contract.RawPrediction) {
	for _, reply := range replies {
		reply.Label = strings.TrimSuffix(reply.Label, ".0")
		if _, err := strconv.Atoi(reply.Label); err == nil {
			whole = append(whole, reply)
		} else if p, err := strconv.ParseFloat(reply.Label, 64); err == nil && p > 0 && p < 1 {
			return nil
		}
	}
	return whole
}
