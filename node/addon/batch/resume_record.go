package batch

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"

	"caucus/internal/output"
	"caucus/node/api"
	"caucus/node/api/shell"
)

// errOtherRun refuses an output that was predicted with other flags or models.
var errOtherRun = errors.New("cannot resume")

// A record says how an unfinished output was predicted. It is saved beside it, so that --resume can tell other flags and
// models from the user's edits.
type record struct {
	Ensemble      *api.Ensemble `json:"predicted_with"`
	Probabilities bool          `json:"submits_probabilities,omitempty"` // --probabilities with --like
}

func (j *job) recordFile() output.File { return j.outputAt(j.Save+".run.part", output.Predictions) }

func (j *job) newRecord(e *api.Ensemble) record {
	return record{Ensemble: e, Probabilities: j.sample != nil && j.sample.probabilities}
}

// readRecord returns nil if there is none, or if a file of the user has its name.
func (j *job) readRecord() *record {
	const maxBytes = 1 << 20
	file, err := os.Open(j.recordFile().Path)
	if err != nil {
		return nil
	}
	defer file.Close()
	var r record
	if json.NewDecoder(io.LimitReader(file, maxBytes)).Decode(&r) != nil || r.Ensemble == nil {
		return nil
	}
	return &r
}

// saveRecord replaces the record of the open output. Without one, --resume can only predict saved rows again, so a failure
// is no reason to stop.
func (j *job) saveRecord(e *api.Ensemble) {
	if j.Save == "" {
		return
	}
	j.removeRecord()
	info, err := j.out.Stat()
	if e == nil || err != nil || !info.Mode().IsRegular() || j.outputAt(j.Save, output.Predictions).IsStdout() {
		return
	}
	if text, err := json.Marshal(j.newRecord(e)); err == nil {
		_ = j.recordFile().SaveBytes(text)
	}
}

func (j *job) removeRecord() {
	if j.Save != "" && j.readRecord() != nil {
		os.Remove(j.recordFile().Path)
	}
}

// checkRecord refuses to append the predictions of an ensemble to those of another.
func (j *job) checkRecord(e *api.Ensemble) error {
	if j.earlier == nil || e == nil {
		return nil
	}
	change := j.earlier.change(j.newRecord(e))
	if change == "" {
		return nil
	}
	return j.otherRun(change)
}

func (j *job) otherRun(change string) error {
	const text = "%w %s: %s. Restore that, or save under another name to predict all rows alike"
	return fmt.Errorf(text, errOtherRun, j.csvPath(), change)
}

// change describes the first difference between an earlier run and this one, or returns "".
func (r record) change(now record) string {
	a, b := r.Ensemble, now.Ensemble
	// A member that is offline has no weight, which is no change of --weights.
	isReweighted := slices.ContainsFunc(slices.Collect(maps.Keys(a.Weights)), func(name string) bool {
		weight, isKnown := b.Weights[name]
		return isKnown && weight != a.Weights[name]
	})
	flags := []struct {
		name      string
		old       any
		isChanged bool
	}{
		{"--threshold", pairs(a.Thresholds), !maps.Equal(a.Thresholds, b.Thresholds)},
		{"--weights", pairs(a.Weights), isReweighted || (len(a.Weights) == 0) != (len(b.Weights) == 0)},
		{"--method", a.Method, a.Method != b.Method},
		{"--for", a.For, a.For != b.For},
		{"--here", a.Here, a.Here != b.Here},
		{"--live", a.Live, a.Live != b.Live},
		{"--probabilities", r.Probabilities, r.Probabilities != now.Probabilities},
	}
	for _, f := range flags {
		switch {
		case !f.isChanged:
		case f.old == "" || f.old == false:
			return "its rows were predicted without " + f.name
		case f.old == true:
			return "its rows were predicted with " + f.name
		default:
			return fmt.Sprintf("its rows were predicted with %s %s", f.name, f.old)
		}
	}
	return changedMembers(a.Models, b.Models)
}

// changedMembers describes the first member whose model differs between two runs, or returns "".
func changedMembers(old, now map[string]string) string {
	for _, name := range slices.Sorted(maps.Keys(old)) {
		hash, votes := now[name]
		switch {
		case !votes:
			return fmt.Sprintf("%s was asked about its rows, and cannot vote now", name)
		case hash != "" && old[name] != "" && hash != old[name]:
			return fmt.Sprintf("%s had another model for its rows", name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(now)) {
		if _, voted := old[name]; !voted {
			return fmt.Sprintf("its rows were predicted without %s, who votes now", name)
		}
	}
	return ""
}

// pairs writes numbers by name as a flag takes them: a=1,b=2.
func pairs(numbers map[string]float64) string {
	var list []string
	for _, name := range slices.Sorted(maps.Keys(numbers)) {
		list = append(list, fmt.Sprint(name, "=", numbers[name]))
	}
	return shell.CSV(list)
}
