package team

import (
	"caucus/node/api"
	"caucus/node/question"
	"caucus/node/team/compare"
)

// files describes each member's table for package compare, this node's first. It uses only redacted cards.
func (v *View) files() (files []*compare.File) {
	for _, m := range v.Members {
		if m.Profile != nil {
			files = append(files, m.file())
		}
	}
	return files
}

func (m *Member) file() *compare.File {
	f := &compare.File{Card: m.Card.Card, Name: m.Name, Names: m.Names, OtherTask: m.OtherTask, Doubt: m.Doubt}
	f.IsConstant, f.HasTable, f.Standard = m.isConstant, m.Digest != "", m.Standard
	if m.Groups != nil {
		f.Constant = m.Groups.Same
	}
	if m.IsPictures() {
		f.Card = f.ForDisplay()
		f.Names = question.NamesOf(f.Columns)
	}
	return f
}

// Compare puts the tables of all members side by side.
func (v *View) Compare() api.Comparison { return compare.Table(v.files(), v.Findings()) }
