package privacy

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"caucus/ml"
	"caucus/ml/train"
	"caucus/node/api"
	"caucus/node/team"
)

// A File is the data for the template file.txt, which tells the user what a .caucus file contains.
type File struct {
	Name, Version string // Version is the release that reads the file
	Bytes         int
	Sum           []byte // SHA-256
	Members       []FileMember
	IsPack        bool
	Trained       *train.Model // set for a file of "caucus train"
}

// A FileMember is one member in a File: its model, or its stored predictions for some rows.
type FileMember struct {
	Name        string
	Saved       time.Time
	Card        team.Card
	Model       ml.Model
	SealedBytes int // size of the encrypted out-of-fold predictions
}

// MayTellRareCases is the counterpart of Facts.MayTellRareCases for the templates. It is always false, because no
// cross-validation can add to a card that is saved in a file.
func (FileMember) MayTellRareCases() bool { return false }

// IsCopy reports whether the file is a copy of one member, written by "caucus export" or by node.save in Python.
func (f File) IsCopy() bool { return !f.IsPack && f.Trained == nil }

// Report renders the report on what the file contains. It has several sections if f.IsCopy(), and otherwise one.
func (f File) Report() api.Sheet {
	return api.Sheet{Title: "What is in " + f.Name, Sections: render("file", f, f.table)}
}

func (f File) table(name string) [][]string {
	if name == "words" {
		return f.RareWords()
	}
	return Facts{Card: f.Members[0].Card}.table(name)
}

// RareWords returns a table of the rare categories that the models in the file reveal although their redacted cards omit
// them, or nil if there are none.
func (f File) RareWords() (rows [][]string) {
	for _, m := range f.Members {
		shown := map[[2]string]bool{}
		for _, c := range m.Card.Columns {
			for _, word := range slices.Concat(c.Values, c.Unknown) {
				shown[[2]string{c.Name, word}] = true
			}
		}
		for j, c := range m.Model.Card().Columns {
			if c.Values == nil {
				c.Values = storedCategories(m.Model, j)
			}
			isShown := func(word string) bool { return shown[[2]string{c.Name, word}] }
			if rare := slices.DeleteFunc(slices.Concat(c.Values, c.Unknown), isShown); len(rare) > 0 {
				rows = append(rows, []string{m.Name, c.Name, listCategories(rare)})
			}
		}
	}
	if rows == nil {
		return nil
	}
	return slices.Insert(rows, 0, []string{"model of", "feature", "rare categories"})
}

// storedCategories returns what a model file lists for a column, even if that is too much for a model card.
func storedCategories(m ml.Model, column int) []string {
	if file, ok := m.(ml.CategoryLister); ok {
		return file.Categories(column)
	}
	return nil
}

func listCategories(all []string) string {
	const most = 100
	if len(all) <= most {
		return strings.Join(all, ", ")
	}
	return fmt.Sprintf("%d in all: %s, ...", len(all), strings.Join(all[:most], ", "))
}

// Units is the counterpart of Facts.Units. A file does not tell whether --person has applied to its counts.
func (m FileMember) Units() string {
	if m.Card.StatesPersons {
		return "persons (rows, if Caucus 0.9.0 wrote the file)"
	}
	return "rows"
}

// CountsPersons is false, since a file does not say how its categories were counted; see Facts.CountsPersons.
func (FileMember) CountsPersons() bool { return false }
