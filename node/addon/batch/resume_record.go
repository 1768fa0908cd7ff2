package batch

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"

	"caucus/node/api"
	"caucus/node/api/shell"
	"caucus/node/output"
)

// errOtherRun refuses an output that was predicted with other flags or models.
var errOtherRun = errors.New("cannot resume")

// A record says how an unfinished output was predicted. It is saved beside it, so that --resume can tell other flags and
// models from the user's edits.
type record struct {
	Ensemble      *api.Ensemble `json:"predicted_with"`
	Probabilities bool          `json:"submits_probabilities,omitempty"` // --probabilities with --like
}

// A recorder keeps the record of an output file.
type recorder struct {
	target               target
	submitsProbabilities bool
	earlier              *record // of the resumed run; nil if it has left none
}

func (r *recorder) recordOf(e *api.Ensemble) record {
	return record{Ensemble: e, Probabilities: r.submitsProbabilities}
}

// read returns nil if there is no record, or if a file of the user has its name.
func (r *recorder) read() *record {
	const maxBytes = 1 << 20
	file, err := os.Open(r.target.recordFile().Path)
	if err != nil {
		return nil
	}
	defer file.Close()
	var saved record
	if json.NewDecoder(io.LimitReader(file, maxBytes)).Decode(&saved) != nil || saved.Ensemble == nil {
		return nil
	}
	return &saved
}

// save replaces the record of the open output. Without one, --resume can only predict saved rows again, so a failure is
// no reason to stop.
func (r *recorder) save(e *api.Ensemble, out *os.File) {
	r.remove()
	info, err := out.Stat()
	isFile := err == nil && info.Mode().IsRegular() && !r.target.fileAt(r.target.path, output.Predictions).IsStdout()
	if e == nil || !isFile {
		return
	}
	if text, err := json.Marshal(r.recordOf(e)); err == nil {
		_ = r.target.recordFile().SaveBytes(text)
	}
}

func (r *recorder) remove() {
	if r.read() != nil {
		os.Remove(r.target.recordFile().Path)
	}
}

// check refuses to append the predictions of an ensemble to those of another.
func (r *recorder) check(e *api.Ensemble) error {
	if r.earlier == nil || e == nil {
		return nil
	}
	if change := r.earlier.change(r.recordOf(e)); change != "" {
		return r.target.otherRun(change)
	}
	return nil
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
