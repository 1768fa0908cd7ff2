package dataset

import (
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"

	"caucus/internal/advice"
	"caucus/ml"
	"caucus/ml/rowmatch"
	"caucus/ml/table"
)

// hasPersonName reports whether c is named like a column that identifies persons.
func hasPersonName(c *table.Column) bool {
	column := ml.Column{Name: c.Name, Text: c.Form.Text, Date: c.Form.Date}
	return column.HasPersonName()
}

// mayHavePersons reports whether both the name and the cells of a parsed column suit ids of persons. The height of a
// child does not, nor does the text of an email.
func mayHavePersons(c *table.Column) bool {
	if !hasPersonName(c) {
		return false
	}
	if c.Texts != nil {
		return len(c.Words) > 0 && meanWords(c) < freeTextWords
	}
	return !slices.ContainsFunc(c.Numbers, func(x float64) bool { return x-math.Trunc(x) > 0 || x < -1 })
}

var plainIDName = regexp.MustCompile(`^((patient|pat|participant|person)(id|identifier)|mrn|ssn|nhs(no|number))$`)

// isNoCategory reports whether a column that mayHavePersons, and has count distinct values, cannot be a category. A few
// values may be one, unless they are email addresses or the name rules that out.
func isNoCategory(c *table.Column, count int) bool {
	if count >= ml.ManyPersons {
		return true
	}
	isAddress := func(id string) bool { return strings.Contains(id, "@") }
	return count > 1 && (plainIDName.MatchString(ml.ColumnKey(c.Name)) || slices.ContainsFunc(c.Words, isAddress))
}

// A candidate is a column that may say whose row each is.
type candidate struct {
	column    *table.Column
	ids       []string // for each row; "" if it has none
	hasVisits bool     // a visit number has been cut from the ids
	evidence  int      // the higher, the likelier; 0 rules it out
}

// beats reports whether c is the likelier person column. With equal evidence, the many customers beat the few clerks who
// serve them in turn. They do not beat a column that keeps each of them together, since that protects both.
func (c candidate) beats(other candidate) bool {
	if c.evidence != other.evidence || c.evidence == 0 {
		return c.evidence > other.evidence
	}
	pairs := map[[2]string]bool{}
	for row, id := range c.ids {
		pairs[[2]string{id, other.ids[row]}] = true
	}
	count := len(rowmatch.Count(c.ids))
	return count > len(rowmatch.Count(other.ids)) && len(pairs) > count
}

// recognisePersons finds the person column if Options.Person is empty. That column then acts as a stated one, except that
// it never causes an error. docs/development/decisions/diagnostics.md has the error rates.
func (f *file) recognisePersons(t *Dataset) {
	var best candidate
	for _, c := range slices.Concat(f.dropped, f.Columns) {
		if !mayHavePersons(c) {
			continue
		}
		if next := newCandidate(c, t); next.beats(best) {
			best = next
		}
	}
	if best.column == nil {
		best.column = f.unexplainedID(t.targetColumn())
		if best.column == nil {
			return
		}
		best.ids = idsIn(best.column)
	}
	f.person = best.column
	t.guessedColumn = best.column.Name
	t.hasVisits = best.hasVisits
	count := t.setPersons(best.ids)
	const text = "%s seems to identify %d persons, so it is no feature, and each person stays in one fold. %s"
	f.note(text, best.column.Name, count, advice.DenyPersons)
}

var visit = regexp.MustCompile(`^(.*\d)[-_. ]\d+$`) // a person's id plus a visit number, such as S01_3; captures S01

// newCandidate weighs the evidence for a column with a person's name. Many ids that repeat suffice. Few ids, or ids that
// seem to end in a visit number, also need similar targets within one id.
func newCandidate(c *table.Column, t *Dataset) candidate {
	found := candidate{column: c, ids: idsIn(c)}
	if c.Texts != nil && isVaried(c) && !idsRepeat(found.ids) {
		found.hasVisits = true
		for row, id := range found.ids {
			found.ids[row] = rowmatch.NormalID(visit.ReplaceAllString(id, "$1"))
		}
	}
	count := len(rowsByID(found.ids))
	if count < MinPersons || !idsRepeat(found.ids) {
		return found
	}
	if isNoCategory(c, count) && !found.hasVisits {
		found.evidence = 1
	}
	isParty := count < ml.ManyPersons && ml.ColumnKey(c.Name) == "pid"
	if isParty || count < 2*len(t.Labels) {
		return found
	}
	first, _ := rowmatch.FirstRows(found.ids)
	pairs := newPairs(first)
	if pairs.similarity(t.targetColumn()) > max(minSimilarity, pairs.noise()) {
		found.evidence += 2
	}
	if found.evidence > 0 && patientName.MatchString(ml.ColumnKey(c.Name)) {
		found.evidence += 3
	}
	return found
}

// patientName matches the person columns that come before all others, such as the user who has entered a row.
var patientName = regexp.MustCompile(`^(pat|mrn|nhs|medicalrecord)`)

// idsIn returns the rowmatch.NormalID of each row of a parsed column.
func idsIn(c *table.Column) []string {
	ids := make([]string, c.Len())
	for row := range ids {
		switch cell := c.Cell(row); {
		case cell.IsUnknown():
		case c.Texts == nil && cell.HasOriginal(): // the parsed number would merge ids of over 15 digits
			ids[row] = rowmatch.NormalID(cell.Original())
		default:
			ids[row] = rowmatch.NormalID(table.FormatRaw(cell))
		}
	}
	return ids
}

// rowsByID counts the rows of each id, without those that have none.
func rowsByID(ids []string) map[string]int {
	counts := rowmatch.Count(ids)
	delete(counts, "")
	return counts
}

// idsRepeat reports whether a fifth of the ids are repeats, or one person has enough rows for a centroid. A few namesakes
// in a list of passengers are neither.
func idsRepeat(ids []string) bool {
	counts := rowsByID(ids)
	rows := 0
	for _, n := range counts {
		rows += n
	}
	return rows > 0 && (5*len(counts) <= 4*rows || slices.Max(slices.Collect(maps.Values(counts))) >= ml.MinRows)
}

// identifiesPersons reports whether a model could look a person up by c. That holds for the person column, and for others
// like it, such as the email beside patient_id. It does not for the twelve subjects that a hundred students take.
func (f *file) identifiesPersons(t *Dataset, c *table.Column) bool {
	if c == f.person {
		return true
	}
	if f.hasNoPersons || !mayHavePersons(c) {
		return false
	}
	count := len(rowsByID(idsIn(c)))
	return isNoCategory(c, count) && 2*count >= len(t.knownPersons)
}

// hashPersons sets t.PersonHashes. It does so with NoPersons too, since a teammate may see persons in the same column.
func (f *file) hashPersons(t *Dataset) {
	t.PersonHashes = map[string][]byte{}
	for _, c := range f.Columns {
		if t.Persons == nil && mayHavePersons(c) {
			t.PersonHashes[ml.ColumnKey(c.Name)] = rowmatch.PersonDigest(idsIn(c), t.Labels, t.Y, t.Numbers)
		}
	}
}

// oneHotPersons returns the columns that each mark the rows of one person, such as patient_id_P7.
func (f *file) oneHotPersons() (names []string) {
	if f.hasNoPersons {
		return nil
	}
	for source, group := range ml.OneHotGroups(f.names()) {
		if !ml.AreOneHotPersons(source, group) {
			continue
		}
		for _, c := range f.Columns {
			if strings.HasPrefix(c.Name, source+"_") && len(c.Count(3)) <= 2 {
				names = append(names, c.Name)
			}
		}
	}
	slices.Sort(names)
	return names
}
