package teams

import (
	"context"
	"io"
	"os"
	"slices"

	"caucus/cluster/identity"
	"caucus/cluster/machine"
	"caucus/node"
	"caucus/node/addon/lend"
	"caucus/node/input"
	"caucus/node/model/lentpredictions"
)

// StartByMail is like Start, but the nodes never connect: each loads the others' exported files, as with --with. If s.Lend is
// set, a file has the node's model. Otherwise it has only the model's answers to the rows in asked.
func (s Setup) StartByMail(tables, asked []Rows) (nodes []Node, stop func()) {
	root, err := os.MkdirTemp("", "team")
	Check(err)
	m := machine.This()
	m.Home = root
	var configs []node.Config
	var mailed []*lend.SignedModel
	for i, rows := range tables {
		c := s.config(i, rows)
		if !s.Lend {
			c.LentFile = answersTo(asked, c)
		}
		file, err := c.Export(identity.Generate())
		Check(err)
		parcel, err := lend.ReadFile(file)
		Check(err)
		configs, mailed = append(configs, c), append(mailed, parcel)
	}
	for i, c := range configs {
		c.Machine, c.LentFile, c.Mailed = m, nil, slices.Concat(mailed[:i], mailed[i+1:])
		n := start(c)
		n.wait(n.hasMeasured)
		nodes = append(nodes, n)
	}
	return nodes, func() { stopAll(nodes, root) }
}

func answersTo(asked []Rows, c node.Config) []byte {
	card := c.Model.Card().Redacted(c.MinRows)
	w := lentpredictions.NewWriter(c.Model, card, nil)
	for _, rows := range asked {
		file, err := input.Open(card, rows.Test().CSV, nil)
		Check(err)
		for chunk, err := file.Next(); err != io.EOF; chunk, err = file.Next() {
			Check(err)
			Check(w.Add(context.Background(), chunk.Rows))
		}
	}
	w.AddCentroids(context.Background(), c.Groups)
	file, err := w.File()
	Check(err)
	return file
}
