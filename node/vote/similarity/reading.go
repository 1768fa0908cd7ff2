package similarity

import (
	"slices"

	"caucus/ml"
	"caucus/node/question"
)

// namesakes has each column as each member has it, by its key. What one of them says about a cell helps the others.
type namesakes map[string][]*ml.Column

func namesakesOf(members []*Summary) namesakes {
	all := namesakes{}
	for _, p := range members {
		for j := 0; p != nil && j < len(p.Columns); j++ {
			key := p.Names.Key(p.Columns[j].Name)
			all[key] = append(all[key], &p.Columns[j])
		}
	}
	return all
}

// Read returns rows with the columns of a member, which need not be one of k. It reads a unit that only its teammates
// name. One cell of a row that nobody can read is unknown, so that the row still gets an answer.
func (k *Knowledge) Read(card ml.Card, names question.Names, asked question.Rows) []ml.Row {
	if !hasTextForNumber(card, names, asked) {
		return asked.For(card, names)
	}
	card.Columns = slices.Clone(card.Columns)
	team := make([][]*ml.Column, len(card.Columns))
	for j, c := range card.Columns {
		if !c.Text {
			team[j] = k.namesakes[names.Key(c.Name)]
			card.Columns[j] = c.Among(team[j])
		}
	}
	out := slices.Clone(asked.For(card, names))
	for i, row := range out {
		for j, v := range row {
			mayRead := func(c *ml.Column) bool { return c.Min == c.Max && c.Date == "" || !c.IsOdd(v) }
			if !mayRead(&card.Columns[j]) && !slices.ContainsFunc(team[j], mayRead) {
				out[i] = slices.Clone(row)
				out[i][j] = ml.Value{}
				break
			}
		}
	}
	return out
}

func hasTextForNumber(card ml.Card, names question.Names, asked question.Rows) bool {
	for place, name := range asked.List {
		for _, row := range asked.Values {
			if _, isText := row[place].Text(); !isText {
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
