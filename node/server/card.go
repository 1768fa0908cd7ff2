package server

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"time"

	"github.com/gin-gonic/gin"

	"caucus/ml"
	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/privacy"
	"caucus/node/team"
)

// card serves GET /card, the model card: its features and classes. Clients without the password get it redacted.
func (s *Server) card(c *gin.Context) (any, error) {
	s.CountSent(c, api.SentCards, 1)
	return s.cardOf(c, s.Team.CurrentView(), c.Request.URL.Query().Has("told")), nil
}

// cardFeed sends the card whenever it changes. It is redacted, since the web UI sends rows built from it to members.
func (s *Server) cardFeed(c *gin.Context) Feed {
	const pause = 200 * time.Millisecond // views come in bursts
	return func(ctx context.Context, send func(string, any) bool) {
		for {
			v := s.Team.CurrentView()
			if send("card", s.cardOf(c, v, true)) {
				s.CountSent(c, api.SentCards, 1)
			}
			select {
			case <-ctx.Done():
				return
			case <-v.Replaced():
				time.Sleep(pause)
			}
		}
	}
}

// cardOf returns the card for a request's client. With redact, even the owner gets no rare category or exact range.
func (s *Server) cardOf(c *gin.Context, v *team.View, redact bool) api.Card {
	v = s.viewFor(c, v)
	card, isOwner := v.Self.Card.Card, s.HasPassword(c.Request)
	whole := isOwner && !redact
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
	reply.Revision = s.revision(v.Asked)
	reply.NoRecipients = privacy.NoRecipients
	if !s.Here {
		reply.Recipients = privacy.Recipients(v.Asked, isOwner, s.Team.Cluster.Keeper.RemovedBy() != "")
	}
	for _, m := range v.Asked.Voters {
		if m.CanVote() {
			reply.Voters++
		}
	}
	return reply
}

// revision hashes what a prediction depends on, apart from its row and options. The key is secret, so a guest cannot
// test guesses about the models.
func (s *Server) revision(v *team.View) string {
	h := hmac.New(sha256.New, []byte(s.Team.Folder.Key().HashKey()))
	fmt.Fprint(h, "revision")
	if len(v.Voters) > 1 {
		fmt.Fprintf(h, " %q %.2f %v", v.For, v.OwnValidation.SelfWeight, v.Fixed)
	}
	for _, m := range v.Voters {
		if !m.CanVote() {
			continue
		}
		fmt.Fprintf(h, " %s %s %.2f %t %t", m.ID, consensus.ModelHash(m), m.Learned, m.Online, m.IsDown())
		if !m.IsBuiltIn() { // another model may return with an equal card
			fmt.Fprint(h, m.Since.UnixNano())
		}
	}
	return hex.EncodeToString(h.Sum(nil)[:8])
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
