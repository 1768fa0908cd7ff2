package ml

// An image model takes either the columns of an embedding (see package images) or the file itself, in ImageColumn. A
// request carries both, and each member receives the columns that its card lists.

// ImageTarget is the target name of every image model, since a folder of images has no column names.
const ImageTarget = "label"

// FirstEmbeddingColumn is the name of the first column of an image's embedding.
const FirstEmbeddingColumn = "(look 1)"

// ImageColumn returns the column that holds the image file.
func ImageColumn() Column { return Column{Name: "picture", Text: true, Picture: true} }

// IsImageModel reports whether the model predicts from images.
func (c Card) IsImageModel() bool { return len(c.Columns) > 0 && c.Columns[0].Picture }

// TakesFile reports whether the model takes the image file rather than its embedding.
func (c Card) TakesFile() bool { return c.IsImageModel() && len(c.Columns) == 1 }

func isFileColumn(c Column) bool { return ColumnKey(c.Name) == ImageColumn().Name }

// ForDisplay returns the card for display: the columns of an embedding are replaced by one image column.
func (c Card) ForDisplay() Card {
	if c.IsImageModel() {
		c.Columns = []Column{ImageColumn()}
	}
	return c
}
