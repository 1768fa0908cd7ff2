package similarity

import (
	"slices"

	"caucus/ml"
	"caucus/node/input"
)

// columnsByKey maps a normalised column name to each member's description of that column, so that a cell such as "5 kg"
// can be parsed even if only a teammate's table has that unit.
type columnsByKey map[string][]*ml.Column

func groupByKey(members []*Summary) columnsByKey {
	all := columnsByKey{}
	for _, p := range members {
		for j := 0; p != nil && j < len(p.Columns); j++ {
			key := p.Names.Key(p.Columns[j].Name)
			all[key] = append(all[key], &p.Columns[j])
		}
	}
	return all
}

// Read arranges the asked rows into the columns of a model card, which may be that of a model outside the index. It also
// parses units that only teammates know. In each row, the first cell that no member can parse becomes a missing value, so
// that the row still gets a prediction.
func (k *Index) Read(card ml.Card, names input.Names, asked input.Rows) []ml.Row {
	if !hasTextForNumber(card, names, asked) {
		return asked.For(card, names)
	}
	card.Columns = slices.Clone(card.Columns)
	team := make([][]*ml.Column, len(card.Columns))
	for j, c := range card.Columns {
		if !c.Text {
			team[j] = k.byKey[names.Key(c.Name)]
			card.Columns[j] = c.WithPeerFormats(team[j])
		}
	}
	out := slices.Clone(asked.For(card, names))
	for i, row := range out {
		for j, v := range row {
			mayRead := func(c *ml.Column) bool { return c.MayHoldText() && c.Date == "" || !c.IsUnparsable(v) }
			if !mayRead(&card.Columns[j]) && !slices.ContainsFunc(team[j], mayRead) {
				out[i] = slices.Clone(row)
				out[i][j] = ml.Value{}.WithOriginal(v.Original())
				break
			}
		}
	}
	return out
}

func hasTextForNumber(card ml.Card, names input.Names, asked input.Rows) bool {
	for index, name := range asked.List {
		for _, row := range asked.Values {
			if _, isText := row[index].Text(); !isText {
				continue
			}
			if j := names.Find(name); j >= 0 && !card.Columns[j].Text {
				return true
			}
			break
		}
	}
	return false
}
