package export

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"

	"caucus/ml"
	"caucus/ml/rowmatch"
	"caucus/node/addon/hiddentest/split"
)

// uncheckedTests returns a warning for each of the user's nodes that has a hidden test for the model's target, unless
// Caucus has trained the model on the rows that this node hands out.
func (r *Request) uncheckedTests() (warnings []string) {
	const text = "the model could not be checked against the hidden test of your node %s, " +
		"because Caucus did not train it on rows that this node hands out. " +
		"If it is trained on test rows, what you lend or export can reveal their labels"
	for _, n := range r.Nodes() {
		contest, err := r.stateOf(n)
		hasTest := contest.Tables != nil || r.sharedTest(n) != ""
		switch {
		case !hasTest:
		case err == nil && !mayHaveTarget(contest, r.Model.Card()):
		case hasAgreed(r.Test.State, contest): // the user knows that it has hidden rows
		case r.isTrainedOnHandOut(contest, n):
		default:
			warnings = append(warnings, fmt.Sprintf(text, n.Name))
		}
	}
	return warnings
}

// mayHaveTarget reports whether a hidden test is for a model's target. An unnamed target, as in an ONNX file, may be
// any. So may one that the table with the model's features lacks, since a column can be renamed.
func mayHaveTarget(contest split.State, model ml.Card) bool {
	target := model.Target
	for _, table := range contest.Tables {
		if rowmatch.SharesNames(ml.Names(model.Columns), table.Names) && ml.FindName(table.Names, target) < 0 {
			return true
		}
	}
	for _, test := range contest.Tests {
		if test.Target == "" || ml.ColumnKey(test.Target) == ml.ColumnKey(target) {
			return true
		}
	}
	return target == "" || len(contest.Tests) == 0
}

// isTrainedOnHandOut reports whether this process has trained the model on the table that n hands out.
func (r *Request) isTrainedOnHandOut(contest split.State, n Node) bool {
	if !ml.IsBuiltIn(r.Model.Model) || r.Model.IsLoaded {
		return false
	}
	if n.IsSelf && r.Test.Offered != nil {
		return true
	}
	handedOut, err := n.Files.ReadFile(filepath.Join(split.Dir, contest.Digest+".csv"))
	return err == nil && r.Model.canRereadFile() && hasContent(r.Model.File, handedOut)
}

// hasContent reports whether a file has the text, apart from the byte order mark that "caucus table" adds.
func hasContent(path string, text []byte) bool {
	bom := []byte("\ufeff")
	if info, err := os.Stat(path); err != nil || info.Size() > int64(len(bom)+len(text)) {
		return false
	}
	content, err := os.ReadFile(path)
	return err == nil && bytes.Equal(bytes.TrimPrefix(content, bom), text)
}
