package agent

import (
	"cmp"
	"slices"
	"time"

	"caucus/cmd/caucus/agent/loader"
	"caucus/cmd/caucus/agent/resume"
	"caucus/cmd/caucus/settings"
	"caucus/ml"
	"caucus/ml/centroids"
	"caucus/ml/dataset"
	"caucus/ml/table"
	"caucus/node"
	"caucus/node/addon/hiddentest/split"
	"caucus/node/export"
	"caucus/node/note"
)

// A spec has the settings of one start, and what they replace.
type spec struct {
	loader.Spec
	given settings.Settings // those that the user has just stated
	last  *settings.Last    // the node's last start; nil for a command that concerns no saved node

	taken     *split.HandOut // the table of a teammate, if the model is trained on one
	isPreview bool           // only a privacy report is made, and nothing is saved
	running   *plan          // the plan whose model is reused, if any

	scopes        settings.Scopes // of the consents
	agreedColumns []string        // see settings.Scope.Columns

	unanswered time.Duration // how long followTeam has waited in vain
}

func specOf(d resume.Decision) spec {
	return spec{
		Spec:   loader.Spec{Settings: d.Settings, Optional: d.Optional, TeamAs: d.Last.As},
		given:  d.Change.Given(),
		scopes: d.Record.Scopes(),
	}
}

// hasDialog reports whether the user is changing the test in the web UI, where a question does not stop the node.
func (s spec) hasDialog() bool {
	return s.given.Source(settings.Test) == settings.FromSet || s.given.Source(settings.HandOut) == settings.FromSet
}

// A draft is a node's configuration with the model loaded. assemble completes it.
type draft struct {
	node.Config
	parent   fromParent // what a notebook has sent, if the model comes from one
	warnings note.List  // about the lent copy, the rows that leave and the files of --with; a notebook shows them

	lacksPersons bool            // the stated persons are not found, so no centroids may leave
	request      *export.Request // what Policy is made from
	unanswered   time.Duration   // see spec
}

// assemble completes a node's configuration. Every command that starts a node calls it. So does Preview, so that its
// privacy report shows what the node would really send.
func (h *Host) assemble(d draft, wanted settings.Settings) node.Config {
	d.Machine = h.Machine
	d.Log = cmp.Or(d.Log, h.Log)
	d.Events = h.events
	d.DrainTimeout = h.service.DrainTimeout
	d.MetricsToken = h.metricsToken
	d.Stop = h.stop
	d.Params = wanted.Params
	if !dataset.IsNoPersons(wanted.Person) {
		d.Person = wanted.Person
	}
	d.MinRows = wanted.Groups
	d.Version = h.Version
	d.Drop = wanted.Drop
	if d.Table != nil {
		d.Drop = slices.Concat(d.Table.Dropped, d.Table.NotDropped) // use the file's spelling of the column names
	}
	d.Groups = d.groups(wanted.Groups)
	if d.Model.Card().TakesFile() { // this model needs picture files, so it cannot be evaluated on the table's embeddings
		d.Table = nil
	}
	return d.Config
}

// groups clusters the model's rows into groups of at least minRows. It returns nil if minRows is 0, or there are no rows.
func (d *draft) groups(minRows int) (set *centroids.Set) {
	byRows := d.Model.Card()
	card := byRows.CountingPersons(d.PersonCounts)
	switch {
	case minRows <= 0 || d.lacksPersons:
	case d.parent.rows != nil:
		set = d.groupsOfParent(card.Columns, minRows)
	case d.Table != nil:
		set = centroids.FromDataset(d.Table, minRows, card)
	}
	if set != nil && len(card.RareCategories(minRows)) > len(byRows.RareCategories(minRows)) {
		set.Columns = set.ColumnsOf(card) // the model's own card lists more categories than the centroids have
	}
	return set
}

// fewCentroidsNote warns if a table of many rows has so few persons that its centroids say little about teammates.
func (d *draft) fewCentroidsNote(minRows int) note.List {
	const enough = 10
	if minRows <= 0 || d.lacksPersons || d.SendsRows || d.Table == nil || d.Table.Persons == nil {
		return nil
	}
	count := len(cmp.Or(d.groups(minRows), &centroids.Set{}).Rows)
	if count >= enough {
		return nil
	}
	const text = "a centroid needs %d persons, so your table has only %d to test teammates on. " +
		"A faulty one may go unnoticed, unless it lends its model or you label rows"
	return note.List{note.Warning(text, max(minRows, centroids.MinRows), count)}
}

// groupsOfParent clusters a notebook's rows by the columns that are neither dropped nor identify persons.
func (d *draft) groupsOfParent(all []ml.Column, minRows int) *centroids.Set {
	var kept []int
	for j, c := range all {
		if !slices.Contains(d.Policy.Dropped, c.Name) && !slices.Contains(d.Persons.Features, c.Name) {
			kept = append(kept, j)
		}
	}
	columns := table.Pick(all, kept)
	rows := d.parent.rows
	related := centroids.Relations{Individuals: d.parent.persons, ArePersons: !d.Persons.AreUnknown}
	if d.Table != nil && d.Table.Individuals != nil {
		rows = table.Pick(rows, d.Table.InFile) // the table lacks the rows without a target
		related = centroids.RelationsIn(d.Table)
	}
	row := func(i int) (values ml.Row) {
		for _, j := range kept {
			values = append(values, rows[i].At(j))
		}
		return values
	}
	set := centroids.FromRows(columns, len(rows), row, minRows, related)
	if set != nil && len(kept) < len(all) {
		set.Columns = set.ColumnsOf(ml.Card{Columns: columns})
	}
	return set
}
