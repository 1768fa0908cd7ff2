package rows

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/ml/fit"
)

// missingColumns is a note about the columns that a model has learnt from, and a file lacks. The new rows of many
// contests do, and then the model is far worse than it was measured to be. It returns "" if none is missing.
func missingColumns(own ml.Card, ownNames, file Names) string {
	given := map[int]bool{}
	for key := range file.alike {
		for _, d := range ownNames.dummies[key] {
			given[d.place] = ownNames.alike[key] == nil
		}
	}
	var names []string
	var most ml.Column
	for j, c := range own.Columns {
		if given[j] || file.Sources(c.Name, ownNames) != nil {
			continue
		}
		if names = append(names, c.Name); c.Tells > most.Tells {
			most = c
		}
	}
	if len(names) == 0 {
		return ""
	}
	note := fmt.Sprintf("the file lacks %d of the %d columns that this node has learnt from (%s). ", len(names), len(own.Columns), ListNames(names))
	switch {
	case most.Tells == 0:
		note += "So answers can be worse than promised"
	case most.Tells < 5:
		note += fmt.Sprintf("Taken alone, each explains less than 5%% of %s", own.Target)
	default:
		note += fmt.Sprintf("%s alone explains %d%% of %s, so answers can be much worse than promised", most.Name, most.Tells, own.Target)
	}
	if len(names) == len(own.Columns) || !slices.Contains(fit.Kinds(), own.Kind) { // there is nothing to learn again
		return note
	}
	return note + ". To learn without them, stop the node and add this to its command: caucus serve --drop " + forShell(strings.Join(names, ","))
}

var plainWord = regexp.MustCompile(`^[\pL\d_.,-]+$`)

// forShell writes a text so that people can paste it into a terminal.
func forShell(s string) string {
	switch {
	case plainWord.MatchString(s):
		return s
	case strings.ContainsAny(s, "\"$`\\!"):
		return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
	}
	return `"` + s + `"`
}
