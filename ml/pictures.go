package ml

// A model of pictures has the columns of a look, which package picture makes, or it takes the file and has only
// PictureColumn. A question has both, so each member gets what its card asks for, as with any other columns.

// PictureTarget is what all models of pictures predict: a folder has no name for it.
const PictureTarget = "label"

// FirstOfLook is the name of the first column of a look.
const FirstOfLook = "(look 1)"

// PictureColumn returns the column that has the file.
func PictureColumn() Column { return Column{Name: "picture", Text: true, Picture: true} }

// IsPictures reports whether the model predicts from pictures.
func (c Card) IsPictures() bool { return len(c.Columns) > 0 && c.Columns[0].Picture }

// TakesFile reports whether the model gets the pixels of a picture, and not its look.
func (c Card) TakesFile() bool { return c.IsPictures() && len(c.Columns) == 1 }

func isFileColumn(c Column) bool { return ColumnKey(c.Name) == PictureColumn().Name }

// Shown returns the card as people see it: a look is one column, the picture.
func (c Card) Shown() Card {
	if c.IsPictures() {
		c.Columns = []Column{PictureColumn()}
	}
	return c
}
