package agent

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"strings"

	"caucus/cluster/identity"
	"caucus/cluster/machine"
	"caucus/cluster/state"
	"caucus/cmd/caucus/agent/resume"
	"caucus/cmd/caucus/migrate"
	"caucus/cmd/caucus/settings"
	"caucus/cmd/caucus/terminal"
	"caucus/cmd/caucus/terminal/describe"
	"caucus/ml/train"
	"caucus/node/note"
	"caucus/node/privacy"
)

// Export returns the file of "caucus export". It opens no port, and saves only its restrictions.
func (h *Host) Export(ctx context.Context, c settings.Change, defaultName string) ([]byte, error) {
	given := c.Given()
	if given.Data == "" && !given.IsPretrained() {
		return nil, terminal.UsageError("pass your table, for example: caucus export site.csv --save north.caucus")
	}
	if err := checkSavedNodes(h.Machine); err != nil {
		return nil, err
	}
	name := cmp.Or(given.Name, defaultName)
	if err := state.CheckName(name); err != nil {
		return nil, fmt.Errorf("%w. Choose one with --name", err)
	}
	decided, remember, err := h.decideExport(c, name)
	if err != nil {
		return nil, err
	}
	if !decided.Inherited.IsEmpty() {
		h.Terminal.Say("Using the settings of your node or export with this table or name:%s", decided.Inherited.Flags())
	}
	wanted := specOf(decided)
	wanted.Model = cmp.Or(given.Model, train.Auto)
	wanted.Name = name
	wanted.Lend = true
	config, err := h.configure(wanted.Settings)
	if err != nil {
		return nil, err
	}
	b := h.builder()
	d, err := b.openModelAndTest(ctx, draft{Config: config}, wanted, history{}, false)
	if err == nil {
		err = b.applyExportPolicy(ctx, &d, wanted)
	}
	if err := cmp.Or(err, d.NotLent); err != nil {
		return nil, err
	}
	config = h.assemble(d, wanted.Settings)
	h.Terminal.Printf("%s\n", strings.Join(describe.About(d.Model.Card(), d.Model, describe.LeftOut{Columns: config.Drop}), "\n"))
	if rare := privacy.RareLabels(config.Table, config.MinRows); rare != "" {
		h.Terminal.Show(note.Notice("%s", rare))
	}
	h.Terminal.Say("%s", config.LentFileDisclosure())
	if err := remember(); err != nil {
		h.Terminal.Show(note.Notice("saving the restrictions failed, so repeat them at the next export: %v", err))
	}
	return config.Export(identity.Generate())
}

// decideExport adds the restrictions of the user's nodes and earlier exports with the same table or name. remember saves
// the export's own for the next one.
func (h *Host) decideExport(c settings.Change, name string) (d resume.Decision, remember func() error, err error) {
	var none settings.Last
	home, err := h.Machine.Folder("")
	if err != nil { // without a home folder, nothing is saved
		return resume.Decide(nil, &none, c), func() error { return nil }, nil
	}
	exports := settings.Exports(filepath.Join(home, "exports"))
	if c.Related, err = exports.Related(name, c.Given()); err != nil {
		return d, nil, err
	}
	nodes := migrate.Root(filepath.Join(home, "nodes"))
	withNodes := c
	withNodes.Related = append(none.OthersWithTable(c.Given(), nodes.Served()), none.RestrictionsByName(nodes, name))
	withNodes.Related = append(withNodes.Related, c.Related...)
	return resume.Decide(nil, &none, withNodes), func() error { return exports.Save(name, c) }, nil
}

// checkSavedNodes returns an error if savedNodes would miss the settings of a node.
func checkSavedNodes(m *machine.Machine) error {
	root, err := m.Folder("nodes")
	if err != nil {
		return nil // without a home folder, there are none
	}
	return migrate.Root(root).CheckReadable()
}

// savedNodes returns the user's nodes, the newest first.
func savedNodes(m *machine.Machine) []*settings.Last {
	root, err := m.Folder("nodes")
	if err != nil {
		return nil // without a home folder, there are none
	}
	return migrate.Root(root).Served()
}
