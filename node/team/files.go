package team

import (
	"caucus/node/api"
	"caucus/node/compare"
	"caucus/node/rows"
)

// files returns what the members have told of their tables. The own one is first, and has only what others are told.
func (v *View) files() (files []*compare.File) {
	for _, m := range v.Members {
		if m.Profile == nil {
			continue
		}
		f := &compare.File{Card: m.Card.Card, Name: m.Name, Names: m.Names, OtherTask: m.OtherTask, Doubt: m.Doubt}
		if m.IsPictures() {
			f.Card = f.Shown()
			f.Names = rows.NamesOf(f.Columns)
		}
		f.IsConstant = m.isSame
		files = append(files, f)
	}
	return files
}

// Compare puts the tables of all members side by side.
func (v *View) Compare() api.Comparison { return compare.Table(v.files(), v.Findings()) }
