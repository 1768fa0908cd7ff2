package ml

// An image model takes either the columns of an embedding (see package images) or the file itself, in PictureColumn. A
// request carries both, and each member receives the columns that its card lists.

// PictureTarget is the target name of every image model, since a folder of images has no column names.
const PictureTarget = "label"

// FirstEmbeddingColumn is the name of the first column of an image's embedding.
const FirstEmbeddingColumn = "(look 1)"

// PictureColumn returns the column that holds the image file.
func PictureColumn() Column { return Column{Name: "picture", Text: true, Picture: true} }

// IsPictures reports whether the model predicts from images.
func (c Card) IsPictures() bool { return len(c.Columns) > 0 && c.Columns[0].Picture }

// TakesFile reports whether the model takes the image file rather than its embedding.
func (c Card) TakesFile() bool { return c.IsPictures() && len(c.Columns) == 1 }

func isFileColumn(c Column) bool { return ColumnKey(c.Name) == PictureColumn().Name }

// ForDisplay returns the card for display: the columns of an embedding are replaced by one image column.
func (c Card) ForDisplay() Card {
	if c.IsPictures() {
		c.Columns = []Column{PictureColumn()}
	}
	return c
}
