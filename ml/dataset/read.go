package dataset

import (
	"bytes"
	"embed"
	"fmt"
	"io"
	"os"
	"strings"

	"caucus/internal/advice"
	"caucus/ml/tablefile"
)

// Options say how to read a table. The zero value is good for most files.
type Options struct {
	Label  string           // the column to predict; by default a sensible guess
	As     string           // Regression or Classification, for a numeric target; by default, labels if it has few distinct values
	Drop   []string         // columns to leave out
	Ignore []string         // columns that the model does not use; unlike those in Drop, they still count for Dataset.Keys
	ID     string           // the column that identifies rows; see Dataset.IDs
	Person string           // the column that identifies persons, even if it is dropped; by default a guess
	Layout tablefile.Layout // where the table is in its file
	InTeam bool             // teammates have tables too, so don't warn if this one has a single label
	ForApp bool             // the model is external, and may read columns that built-in ones cannot use

	Optional   []string // the names in Drop and Person that the table may lack
	IsForeign  bool     // the file came from a teammate, so never open local images that its cells name
	TeamLabels []string // the team's target columns; if Label is empty, the first one found in the table is used
}

// Open reads a table from a file, or from a folder of images.
func Open(path string, o Options) (*Dataset, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return nil, err
	}
	if tablefile.Parts(path) == nil && !o.IsForeign {
		if t, err := openImages(path, info, o); t != nil || err != nil {
			return t, err
		}
	}
	o.Layout.Size = info.Size()
	t, err := Read(f, o)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	if mayListImages(path, info) && !o.IsForeign {
		t.noteImageColumn(path)
	}
	return t, nil
}

// Read builds a dataset from a file in any format of package tablefile. The error lists the file's problems, one per line.
func Read(r io.Reader, o Options) (*Dataset, error) {
	o.Layout.Streamed = !o.IsForeign // the sample limits the memory, but not the time
	reader, err := tablefile.Open(r, o.Layout)
	if err != nil {
		return nil, err
	}
	if names := reader.Names(); len(names) == 1 {
		err := fmt.Errorf("there is only one column, %.60q: a table needs a target and at least one feature, separated by commas", names[0])
		return nil, withNotes(err, reader.Notes(), reader.Advice()...)
	}
	file, err := tablefile.Read(reader)
	if err != nil {
		return nil, withNotes(err, reader.Notes(), reader.Advice()...)
	}
	t, err := choose(file, o)
	if err != nil {
		return nil, withNotes(err, file.Notes, file.Advice...)
	}
	return t, nil
}

// withNotes appends the notes on how the file was parsed to err, since they often show the cause.
func withNotes(err error, notes []string, contained ...advice.Advice) error {
	if len(notes) == 0 {
		return err
	}
	return advice.Mark(fmt.Errorf("%w\nNote: %s", err, strings.Join(notes, "\nNote: ")), contained)
}

//go:embed data/iris.csv
var irisFile []byte

// Flowers holds the Iris rows in FlowersDir, as one CSV file per species.
//
//go:embed data/flowers
var Flowers embed.FS

// FlowersDir is the directory of the files in Flowers.
const FlowersDir = "data/flowers"

// Iris returns the classic Iris data set of 150 flowers.
func Iris() *Dataset {
	t, err := Read(bytes.NewReader(irisFile), Options{Label: "species"})
	if err != nil {
		panic(err) // the file is part of the program
	}
	t.Notes, t.Hints, t.Advice = nil, nil, nil
	return t
}
