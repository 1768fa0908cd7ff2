package team

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/input"
	"caucus/node/team/compare"
)

// otherTask returns why two models cannot vote together and how to fix it, or "". They need the same target, and a feature
// in common.
func otherTask(a, b *Profile) string {
	if why := otherTarget(a, b); why != "" {
		return why
	}
	return otherColumns(a, b)
}

// OtherTarget returns why a model predicts something else than this node's, or "".
func OtherTarget(own ml.Card, other Card) string {
	return otherTarget(NewProfile(Card{Card: own}, 0, nil), NewProfile(other, 0, nil).inUnitOf(own))
}

// otherTarget compares what two models predict. If both name their target, the names must match, but the labels may differ.
// Otherwise they need a label in common.
func otherTarget(a, b *Profile) string {
	if why := otherInput(a, b); why != "" && a.HasTarget() && b.HasTarget() {
		return why
	}
	x, y := a.Target, b.Target
	if x != "" && y != "" && ml.ColumnKey(x) != ml.ColumnKey(y) {
		return fmt.Sprintf("it predicts %s, and this node %s. Both need the same target", y, x)
	}
	if a.Number != nil && b.Number != nil {
		return ""
	}
	if a.HasTarget() && b.HasTarget() && (a.Number != nil || b.Number != nil) {
		return differentKinds(a, b)
	}
	if len(a.Labels) == 0 || len(b.Labels) == 0 {
		return "the classes of one of the two models are not known yet"
	}
	if !shareLabel(a, b) && (x == "" || y == "" || ml.AreNumbers(a.Labels) != ml.AreNumbers(b.Labels)) {
		return fmt.Sprintf("its classes are %s, and this node's are %s. Use the same class labels in both tables", phrase.Names(b.Labels), phrase.Names(a.Labels))
	}
	return ""
}

// differentKinds says why a member that predicts a number cannot vote with one that predicts labels.
func differentKinds(a, b *Profile) string {
	what := func(p *Profile) string {
		if p.Number != nil {
			return "a number (regression)"
		}
		return "the classes " + phrase.Names(p.Labels)
	}
	return fmt.Sprintf("it predicts %s, and this node predicts %s. Both need the same task: classification or regression", what(b), what(a))
}

func otherColumns(a, b *Profile) string {
	if isSameDigest(a.Digest, b.Digest) || isSameDigest(a.Order, b.Order) || a.RowIDs.Matches(b.RowIDs) { // the models use different columns of one table
		return ""
	}
	if !a.Names.Overlaps(b.Names) && !(a.IsImageModel() && b.IsImageModel()) { // image models need no common column
		return "it has no feature in common with this node. If the features are the same, use the same column names. " +
			"If the tables have other columns of the same rows, give both nodes the id column with --id"
	}
	return ""
}

func shareLabel(a, b *Profile) bool {
	return slices.ContainsFunc(a.keys, func(key string) bool { return slices.Contains(b.keys, key) })
}

// excludeConflicts bars members from voting if their classes, target or features surely mean something else than this
// node's, unless they are trusted. all[0] is this node.
func excludeConflicts(all []*Member) {
	files := filesOf(all)
	for i, m := range slices.DeleteFunc(slices.Clone(all), func(m *Member) bool { return m.Profile == nil }) {
		if i == 0 || !m.SharesTask() || m.IsTrusted {
			continue
		}
		files[i].IsMatchedByID = m.LentInUse.IsPredictions() && all[0].RowIDs.Matches(m.RowIDs)
		m.unconfirmed = compare.UnconfirmedClasses(files, files[i])
		why := compare.TargetConflict(files, files[i])
		if why == "" {
			why = compare.FeatureConflict(files, files[i])
			if why != "" && files[i].IsMatchedByID {
				m.HasOtherFeatures = true // its predictions are looked up by id, and need no feature
				continue
			}
		}
		if why != "" {
			m.HasConflict = true
			m.OtherTask = why + ". If both tables are right as they are, you can trust that member (--trust)"
		}
	}
}

// UnconfirmedClasses returns the classes of voters that may be other codes for this node's, although nothing proves it.
func (v *View) UnconfirmedClasses() (classes []string) {
	for _, m := range v.Voters {
		classes = append(classes, m.unconfirmed...)
	}
	slices.Sort(classes)
	return slices.Compact(classes)
}

// mergeLabels returns the union of the voters' labels, and maps each member's labels to it. Spellings such as "Yes" and
// "yes" are merged, unless some member has both as separate labels.
func mergeLabels(all []*Member) (labels []string) {
	uses, keys, twice := map[string]int{}, map[string]string{}, map[string]bool{}
	for _, v := range all {
		if !v.SharesTask() {
			continue
		}
		seen := map[string]bool{}
		for i, key := range v.keys {
			uses[v.Labels[i]]++
			keys[v.Labels[i]] = key
			twice[key] = twice[key] || seen[key]
			seen[key] = true
		}
	}
	for label, key := range keys {
		if keys[label] = "~" + key; twice[key] {
			keys[label] = "=" + label
		}
	}
	key := func(label string) string { return keys[label] }
	spelling := map[string]string{} // for each key: this node's spelling, or failing that the most common one
	for _, label := range all[0].Labels {
		spelling[key(label)] = label
	}
	for _, label := range slices.SortedFunc(maps.Keys(uses), func(a, b string) int { return cmp.Or(cmp.Compare(uses[b], uses[a]), cmp.Compare(a, b)) }) {
		if _, ok := spelling[key(label)]; !ok {
			spelling[key(label)] = label
		}
	}
	labels = ml.SortLabels(slices.AppendSeq([]string{}, maps.Values(spelling)))
	for _, v := range all {
		if v.SharesTask() {
			v.indexLabels(labels, key)
		} else if v.Profile != nil {
			v.indexLabels(v.Labels, strings.Clone)
		}
	}
	return labels
}

// indexLabels maps m's labels to their indexes in classes, and records the classes that m lacks. Labels are compared by
// key(label).
func (m *Member) indexLabels(classes []string, key func(string) string) {
	indexes := map[string]int{}
	for index, class := range classes {
		indexes[key(class)] = index
	}
	seen := make([]bool, len(classes))
	m.Classes, m.LabelIndexes = classes, make([]int, len(m.Labels))
	for i, label := range m.Labels {
		m.LabelIndexes[i] = indexes[key(label)]
		seen[m.LabelIndexes[i]] = true
	}
	for index := range classes {
		if !seen[index] {
			m.Unseen = append(m.Unseen, index)
		}
	}
}

// filesOf describes the table of each member that has a card, for package compare. It uses only redacted cards.
func filesOf(members []*Member) (files []*compare.File) {
	for _, m := range members {
		if m.Profile != nil {
			files = append(files, m.file())
		}
	}
	return files
}

func (m *Member) file() *compare.File {
	f := &compare.File{Card: m.Card.Card, Name: m.Name, Names: m.Names, OtherTask: m.OtherTask, Doubt: m.Mismatch}
	f.IsConstant, f.HasTable, f.Standard = m.isConstant, m.Digest != "", m.Standard
	if m.Groups != nil {
		f.Constant = m.Groups.Same
		f.Centroids = m.Groups
		f.CentroidColumns = m.Groups.ColumnsOf(m.Card.Card)
	}
	f.Signature = m.Signature
	f.Minor = m.Minor
	if m.IsImageModel() {
		f.Card = f.ForDisplay()
		f.Names = input.NamesOf(f.Columns)
	}
	return f
}

// Compare puts the tables of all members side by side.
func (v *View) Compare() api.Comparison { return compare.Table(filesOf(v.Members), v.Findings()) }
