package server

import (
	"slices"

	"github.com/gin-gonic/gin"

	"caucus/ml"
	"caucus/node/api"
	"caucus/node/team"
)

// card serves GET /card, the model card: its features and classes. Clients without the password get it redacted.
func (s *Server) card(c *gin.Context) (any, error) {
	v := s.viewFor(c, s.Team.CurrentView())
	card, isOwner := v.Self.Card.Card, s.HasPassword(c.Request)
	whole := isOwner && !c.Request.URL.Query().Has("told") // ?told asks for the redacted card: the web UI sends rows built from it to members
	if v.Schema != v.Self.Profile {
		card.Columns, card.LeftOut = v.Schema.Columns, v.Schema.LeftOut
	} else if whole {
		card = s.Team.UnredactedCard(v.Self.Model).Canonical()
	}
	if !whole {
		card = card.Redacted(card.Least)
	}
	if isOwner {
		card.Columns = v.Asked.Similarity().Widen(card.Columns)
	} else {
		card = card.Trimmed(card.Least) // the columns of a pack may be exact
		card.Columns = v.Asked.WidenTrimmed(card.Columns)
		card = card.Rounded()
	}
	reply := api.Card{Name: s.Team.Folder.Name(), Version: s.Version, For: v.Asked.For, Card: card.ForDisplay(), Classes: v.Labels}
	reply.Role, reply.ID = v.Role, v.Self.IDColumn()
	reply.OwnNames = v.Schema.Spelling
	reply.Unconfirmed = v.UnconfirmedClasses()
	reply.External = v.Asked.HasExternalVoter()
	reply.Columnar = !card.IsImageModel()
	reply.ColumnarTable = reply.Columnar
	reply.Here, reply.Choice = s.Here, v.Asked.OwnValidation.Choice != ""
	if isOwner && !card.IsImageModel() { // clients without the password must not learn other members' columns
		reply.Others = othersColumns(v.Asked)
		reply.PersonColumn = s.Persons.Column
	}
	s.CountSent(c, api.SentCards, 1)
	return reply, nil
}

// othersColumns returns the columns that teammates' models use and this node's model does not. Columns that are constant in
// this node's table come first.
func othersColumns(v *team.View) (columns []ml.Column) {
	if v.Self.Groups != nil {
		for _, column := range v.Self.Groups.Same {
			if mergeKnownValues(&column, v.Voters[1:]) {
				columns = append(columns, column)
			}
		}
	}
	seen := map[string]bool{}
	for _, column := range slices.Concat(v.Schema.Columns, columns) {
		seen[ml.ColumnKey(column.Name)] = true
	}
	for _, m := range v.Voters {
		if m.Profile == nil {
			continue
		}
		for _, column := range m.Columns {
			if key := ml.ColumnKey(column.Name); !seen[key] && len(columns) < maxOtherColumns {
				seen[key] = true
				column.Empty = true // the column is optional, since this node's user may not have it
				mergeKnownValues(&column, v.Voters[1:])
				columns = append(columns, column)
			}
		}
	}
	return columns
}

const maxOtherColumns = 30 // more fields would swamp the web UI's form

// mergeKnownValues adds to column the categories and the range of the other members' columns of that name. It reports whether
// any of them has such a column.
func mergeKnownValues(column *ml.Column, others []*team.Member) (used bool) {
	column.Values = slices.Clone(column.Values)
	for _, m := range others {
		if m.Profile == nil {
			continue
		}
		i := m.Names.Find(column.Name)
		if i < 0 || m.Columns[i].Text != column.Text {
			continue
		}
		used = true
		column.Widen(m.Columns[i])
		for _, word := range m.Columns[i].Values {
			if !slices.Contains(column.Values, word) {
				column.Values = append(column.Values, word)
			}
		}
	}
	return used
}
