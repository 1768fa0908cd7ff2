package node

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"

	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/ml/centroids"
	"caucus/ml/dataset"
	"caucus/node/addon/lend"
	"caucus/node/api"
	"caucus/node/api/shell"
	"caucus/node/model/lentpredictions"
	"caucus/node/privacy"
	"caucus/node/scoring/heldout"
	"caucus/node/team"
	"caucus/node/team/compare"
	"caucus/node/vote/weight"
)

// RedactedCard returns the model's card without rare categories, exact ranges and the values of dropped columns.
func (c Config) RedactedCard() ml.Card {
	card := c.wholeCard()
	card.Dropped = c.Policy.Dropped
	return card.Redacted(c.MinRows)
}

func (c Config) wholeCard() ml.Card {
	card := c.Model.Card().CountingPersons(c.PersonCounts)
	card.Persons = c.Persons
	return card
}

// card returns the redacted description of the model that other members get.
func (c Config) card() team.Card {
	card := team.Card{Card: c.RedactedCard(), Groups: c.Groups, Lends: c.lendsModel(), MembersOnly: c.MembersOnly}
	card.Identifying = c.Persons.Features
	card.LentAnswers = lentpredictions.Count(c.LentFile)
	card.RowIDs = c.RowIDs
	card.KeepsTest = c.HiddenTest.Test != nil && !c.Here
	if c.HiddenTest.Offered != nil {
		card.HandsOut = c.HiddenTest.Offered.Digest
	}
	if c.Table != nil {
		card.Spelling = c.Table.Spelling
	}
	if t := c.Table; t != nil && t.Len() >= c.MinRows {
		card.StatesPersons = t.Persons != nil
		card.Skew = weight.ClassImbalance(t.Y, len(t.Labels))
		card.Minor = compare.MinorClasses(t.Labels, t.Y)
		if !card.IsImageModel() {
			card.Spare = heldout.UnusedColumns(c.Model, t)
			card.Standard = compare.Standardised(t.Columns, t.Len(), t.Row)
		}
		if len(c.Policy.Dropped) == 0 && c.MinRows <= ml.MinRows { // even the rarest value has a part in it
			card.Signature = compare.NewSignature(card.Columns, t)
		}
	}
	return card
}

// withheldFeatures returns the table's features that c.Withheld or c.Drop names, in any spelling, and those that
// identify persons.
func (c Config) withheldFeatures() []string {
	if c.Table == nil {
		return nil
	}
	names := slices.Concat(c.Withheld, c.Drop, c.Table.Identifying)
	names = slices.DeleteFunc(names, func(name string) bool { return name == "" })
	return privacy.DroppedFeatures(slices.Concat(c.Table.Columns, c.Table.Constant), names, nil)
}

// SentColumns returns the columns that --send-rows sends. It is nil only if the node has no table that could be sent.
func (c Config) SentColumns() []string {
	if c.Table == nil || c.Model.Card().IsImageModel() {
		return nil
	}
	withheld := c.withheldFeatures()
	names := ml.Names(slices.Concat(c.Table.Columns, c.Table.Constant))
	return slices.DeleteFunc(names, func(name string) bool { return slices.Contains(withheld, name) })
}

// SampleDisclosure tells the owner what follows from --send-rows.
func (c Config) SampleDisclosure() string { return privacy.SampleDisclosure(c.SentColumns()) }

func (c Config) lendsModel() bool { return c.LentFile != nil && !lentpredictions.Is(c.LentFile) }

func (c Config) unlistedCategories() []string {
	if !c.lendsModel() {
		return nil
	}
	return privacy.UnlistedCategories(c.Model.Card(), c.LentFile)
}

// LentFileDisclosure tells the owner what others can find out from the lent copy.
func (c Config) LentFileDisclosure() string {
	if c.lendsModel() {
		return privacy.LentModelDisclosure(c.wholeCard(), c.unlistedCategories(), c.MinRows)
	}
	text := privacy.LentPredictionsDisclosure(lentpredictions.Count(c.LentFile))
	if c.RowIDs != nil {
		text += " Anyone who guesses a value of " + c.RowIDs.Column +
			" can also read its prediction, and your out-of-fold prediction for it."
	}
	if c.Groups != nil {
		text += fmt.Sprintf(" It also contains your predictions for your %d centroids.", len(c.Groups.Rows))
	}
	return text
}

// Export returns a file, signed with key, that holds the copy of the model (or its predictions) that a node with this
// configuration would lend to teammates. It starts no node.
func (c Config) Export(key *identity.Key) ([]byte, error) {
	card := c.card()
	heldOut := heldout.New(heldout.Config{Table: c.Table, RowIDs: c.RowIDs}, c.Model, card.Least)
	return lend.WriteFile(key, c.Name, card, c.LentFile, heldOut)
}

// PrivacyFacts returns the facts for the report on what data leaves this node, as far as they are known before it starts.
func (c Config) PrivacyFacts() privacy.Facts {
	isServer := !ml.PropertiesOf(c.Model).InProcess
	f := privacy.Facts{
		Switches: c.Switches, Name: cmp.Or(c.Name, "your node"), Card: c.card(), Whole: c.wholeCard(),
		RareLabels: privacy.RareLabels(c.Table, c.MinRows), Server: isServer, HasTable: c.Table != nil,
		Nearby: c.Nearby, Public: cmp.Or(c.PublicURL, c.Tunnel),
		Least: c.MinRows, Drop: c.Drop, Again: c.restartCommand, Version: c.Version, Unlisted: c.unlistedCategories(),
	}
	f.Withheld = c.withheldFeatures()
	f.SentColumns = c.SentColumns()
	f.NotLent = c.NotLent
	f.NotSent = c.NotSent
	f.InNotebook = c.Setup.Fixed != "" && c.Setup.Command != nil // a container's node has no "caucus set" at all

	isHandedOut := c.HiddenTest.Taken != nil || c.HiddenTest.Offered != nil
	if c.File != "" && !isHandedOut { // a handed-out table's file name is just a hash
		f.File = filepath.Base(c.File)
	}
	for _, member := range c.Mailed {
		f.Mailed = append(f.Mailed, member.Name)
	}
	if c.HiddenTest.Test != nil {
		f.Tested = c.HiddenTest.Test.Len()
	}
	if t := c.HiddenTest.Offered; t != nil {
		f.HandedOut = t.Rows
		f.HandedColumns = t.Columns
		f.IsSplit = c.HiddenTest.Test.IsHidden
	}
	return f
}

// keepDroppedLocal makes the dropped columns blank in all rows that go to members. If the table has persons, so are the
// columns that identify them.
func (c Config) keepDroppedLocal(t *team.Team) {
	drop := c.Drop
	hasPersons := c.Person != "" || c.Table != nil && c.Table.Persons != nil
	if len(drop) == 0 && !hasPersons {
		return
	}
	var kept []string
	if c.Table != nil {
		kept = ml.Names(c.Table.Columns)
	}
	persons := c.personColumns()
	id := ml.ColumnKey(team.Card{RowIDs: c.RowIDs}.IDColumn())
	t.KeepLocal(func(features []ml.Column) []string {
		blank := privacy.BlankFeatures(features, drop, kept)
		for _, feature := range features {
			if hasPersons && persons.Has(feature.Name) && ml.ColumnKey(feature.Name) != id {
				blank = append(blank, feature.Name)
			}
		}
		return blank
	})
}

// countSentRows makes the privacy counter record all rows sent to a remote model server, even test rows at startup.
func countSentRows(model ml.Model, sent *privacy.Counter) {
	if far, ok := model.(ml.SendReporter); ok {
		far.OnSend(func(rows int) {
			if host := model.Card().Asks; host != "" {
				sent.Add(identity.ID(host), api.SentToModel, rows)
			}
		})
	}
}

// currentFacts returns f, updated with the current members and the counts of data sent.
func (n *Node) currentFacts(f privacy.Facts) privacy.Facts {
	v := n.team.CurrentView()
	whole := v.Self.Model.Card().CountingPersons(f.Whole.PersonCounts)
	whole.Persons = f.Whole.Persons
	f.Name = n.Name()
	f.Card = v.Self.Card
	f.Whole = whole
	f.Public = cmp.Or(n.addresses.PublicURL(), f.Public)
	labelled := n.addOns.labels()
	f.Labelled = labelled.Given[n.Name()] - labelled.Withheld
	f.SharedLabels = labelled.Shared
	f.WithheldLabels = labelled.Withheld
	f.Left = n.sent.Counts()
	f.Address = n.localAddress()
	return f.WithMembers(v, n.cluster.IsKnownMember, n.addOns.mayHoldCopy)
}

// privacyFlags returns this node's privacy flags for the invitation, so that a teammate who pastes
// it gets the same protection.
func (c Config) privacyFlags() (flags string) {
	if c.Table != nil { // only the names that this table has
		c.Drop = c.Table.Dropped
	}
	if len(c.Drop) > 0 { // "+" adds to the teammate's own --drop list instead of replacing it
		flags = " --drop " + shell.Quote("+"+shell.Columns(c.Drop))
	}
	hasPersonColumn := c.Table != nil && c.Table.PersonColumn != ""
	if hasPersonColumn && !dataset.IsNoPersons(c.Table.PersonColumn) { // a teammate may lack a column called none
		flags += shell.Flag("person", c.Table.PersonColumn)
	}
	if c.MinRows > centroids.MinRows || c.MinRows == 0 {
		flags += fmt.Sprint(" --groups ", c.MinRows)
	}
	if c.Here {
		flags += " --here"
	}
	return flags
}
