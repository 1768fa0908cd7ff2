package wording

import (
	"cmp"
	"slices"
	"strings"

	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/ml/table"
	"caucus/node/api"
	"caucus/node/input"
	"caucus/node/note"
	"caucus/node/team"
)

// This file has the checks for likely mistakes in the rows: a column or a value that no model expects.

// MaxNotes limits the notes of one check, and those that are gathered over the parts of a file.
const MaxNotes = 8

// A request is the rows that a client has asked a team about.
type request struct {
	view    *team.View
	asked   input.Rows
	isOwner bool
}

func (s subject) request() request { return request{s.View, s.Rows, s.Options.IsOwner} }

// mayName is consensus.Round.MayName.
func (q request) mayName(column string) bool { return q.isOwner || q.view.IsOnCard(column) }

func ignoredParts(s subject) note.List { return note.Warnings(s.Rows.Notes...).Public() }

func ignoredThreshold(s subject) note.List {
	if _, err := s.Options.Threshold.For(s.View.Labels); err != nil {
		return note.List{note.IgnoredThreshold.With("reason", err.Error())}
	}
	return nil
}

func inputValues(s subject) note.List {
	if s.IsUsual {
		return nil
	}
	return s.request().inputNotes()
}

func (q request) inputNotes() note.List {
	view, asked := q.view, q.asked
	if asked.AreImages() {
		return nil
	}
	var values note.List
	var unused []string
	for j, name := range asked.List {
		switch {
		case asked.IsTarget(j):
		case view.Self.RowIDs != nil && j == asked.Find(view.Self.IDColumn()): // new ids are expected
		case !asked.HasValue(j) && (view.HasColumn(name) || !asked.FromFile): // skip empty columns, except a file's that no model uses
		case view.HasColumn(name) && !q.mayName(name):
		case view.HasColumn(name):
			values = append(values, valueNote(view.Voters, asked, j), note.Note{Text: utcNote(view.Voters, asked, j)})
		case view.Decodes(asked, name):
		case ml.ColumnKey(name) != ml.ColumnKey(view.Self.Target): // no warning if a file includes the target column
			unused = append(unused, name)
		}
	}
	values = slices.DeleteFunc(values, func(n note.Note) bool { return n.Text == "" })
	notes := slices.Concat(
		q.oneHotNotes(),
		q.markerNotes(),
		values.Public(),
		q.unusedNotes(unused[:min(len(unused), MaxNotes)]),
	)
	slices.SortStableFunc(notes, func(a, b note.Note) int { return cmp.Compare(a.Severity, b.Severity) }) // hints displace no warning
	return notes[:min(len(notes), MaxNotes)]
}

// unusedNotes names the columns that no model receives. They are a warning only beside a missing feature, since one of
// them may be that feature under another name.
func (q request) unusedNotes(unused []string) (notes note.List) {
	view, asked := q.view, q.asked
	if text := asked.NumberingHint(view.Self.Card.Card, unused); text != "" {
		return note.Warnings(text).Public()
	}
	lacksFeature := func(m *team.Member) bool { return m.Profile != nil && asked.Filled().Lacks(m.Columns, m.Names) != nil }
	mayBeMisspelt := len(unused) > 0 && !asked.IsBatch() && slices.ContainsFunc(view.Voters, lacksFeature)
	var others []string
	for _, name := range unused {
		switch {
		case asked.IsBulk():
			others = append(others, name)
		case api.IsOption(name):
			notes = append(notes, note.Warning("%s. %s", view.Self.Card.UnknownColumnNote(name), api.IgnoredNote(name)))
		case mayBeMisspelt && (len(unused) == 1 || phrase.Similar(name, view.Self.Names.List) != ""):
			notes = append(notes, note.Warning("%s", view.Self.Card.UnknownColumnNote(name)))
		default:
			others = append(others, name)
		}
	}
	if others != nil {
		n := note.UnusedColumns.With("columns", others)
		absent := q.lackOf(view.Self).features
		mayBeRenamed := len(absent) > 0 && typoOf(view, asked, absent) == "" // missingFeatures names a typo
		if !mayBeMisspelt && !mayBeRenamed {
			n = n.AsHint()
		}
		notes = append(notes, n)
	}
	return notes.Public()
}

// oneHotNotes warns of one-hot columns that no model takes as they are. Decoding them loses information.
func (q request) oneHotNotes() note.List {
	for _, name := range q.asked.List {
		if !q.view.HasColumn(name) && q.view.IsRead(q.asked, name, q.isOwner) {
			return note.List{note.OneHot.With("column", name)}
		}
	}
	return nil
}

// utcNote warns if a column has timestamps with an offset and some voter uses their hour, weekday or month, or returns "".
func utcNote(voters []*team.Member, asked input.Rows, column int) string {
	for _, m := range voters {
		c := m.Column(asked.List[column])
		if c == nil || len(c.Cycles) == 0 {
			continue
		}
		for _, row := range asked.Values {
			if text := c.UTCNote(row[column]); text != "" {
				return text
			}
		}
		break // the other voters get the same values
	}
	return ""
}

// markerNotes says that cells such as NA in a file's text columns go as missing values to a model server without a training
// table. Nothing tells whether they are categories.
func (q request) markerNotes() note.List {
	asked := q.asked
	var members, columns []string
	for _, m := range q.view.Voters {
		if !asked.FromFile || m.Profile == nil || !m.IsServer() || m.Digest != "" || m.Groups != nil {
			continue
		}
		for j, name := range asked.List {
			c := m.Column(name)
			if c == nil || !c.Text && !c.IsUntyped() {
				continue
			}
			if !q.mayName(name) || !m.Receives(name) {
				continue
			}
			isText := func(row ml.Row) bool { _, ok := row[j].Text(); return ok }
			isMarker := func(row ml.Row) bool {
				cell := strings.TrimSpace(row[j].Original())
				return row[j].IsUnknown() && cell != "" && (!c.Text || table.IsNA(cell)) && !slices.Contains(c.Values, cell)
			}
			if !slices.ContainsFunc(asked.Values, isMarker) || !slices.ContainsFunc(asked.Values, isText) {
				continue
			}
			members = append(members, m.Name)
			if !slices.Contains(columns, name) {
				columns = append(columns, name)
			}
		}
	}
	if members == nil {
		return nil
	}
	return note.List{note.MarkersAreMissing.With("columns", columns, "members", slices.Compact(members))}
}

// A voterColumn is a column on a voter's model card.
type voterColumn struct {
	*ml.Checker
	isServer bool
}

// check returns a warning if the voter's model does not expect v, or "".
func (c voterColumn) check(v ml.Value) string {
	if c.isServer && c.MayBeCategory(v) {
		return ""
	}
	return c.Check(v)
}

// oddValueNote describes the first value in a column that no voter's model expects, such as a new category, or returns "".
func oddValueNote(voters []*team.Member, asked input.Rows, column int) (text string) {
	known := make([]voterColumn, 0, 8)
	for _, m := range voters {
		if c := m.Column(asked.List[column]); c != nil {
			known = append(known, voterColumn{&ml.Checker{Column: c.ForDecimals(asked.Values, column)}, m.IsServer()})
		}
	}
	for _, row := range asked.Values {
		for _, c := range known {
			if _, isNumber := row[column].Number(); isNumber && c.IsUntyped() {
				continue // an unknown range vouches for no value
			}
			own := c.check(row[column])
			if own == "" {
				text = ""
				break
			}
			if _, isText := row[column].Text(); text == "" || isText && c.Text { // prefer a note that lists the categories
				text = own
			}
		}
		if text != "" {
			break
		}
	}
	return text
}
