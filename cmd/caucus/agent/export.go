package agent

import (
	"cmp"
	"context"
	"fmt"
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

// Export returns the file of "caucus export". It opens no port, and leaves no state behind.
func (h *Host) Export(ctx context.Context, c settings.Change, defaultName string) ([]byte, error) {
	given := c.Given()
	if given.Data == "" && !given.IsPretrained() {
		return nil, terminal.UsageError("pass your table, for example: caucus export site.csv --save north.caucus")
	}
	if err := checkSavedNodes(h.Machine); err != nil {
		return nil, err
	}
	var none settings.Last
	c.Related = none.OthersWithTable(given, savedNodes(h.Machine))
	if root, err := h.Machine.Folder("nodes"); err == nil {
		c.Related = append(c.Related, none.RestrictionsByName(migrate.Root(root), cmp.Or(given.Name, defaultName)))
	}
	decided := resume.Decide(nil, &none, c)
	if !decided.Inherited.IsEmpty() {
		h.Terminal.Say("Using the settings of your node with this table or name:%s", decided.Inherited.Flags())
	}
	wanted := specOf(decided)
	wanted.Model = cmp.Or(given.Model, train.Auto)
	wanted.Name = cmp.Or(given.Name, defaultName)
	wanted.Lend = true
	config, err := h.configure(wanted.Settings)
	if err != nil {
		return nil, err
	}
	if err := state.CheckName(config.Name); err != nil {
		return nil, fmt.Errorf("%w. Choose one with --name", err)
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
	return config.Export(identity.Generate())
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
