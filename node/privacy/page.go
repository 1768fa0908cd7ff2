package privacy

import (
	_ "embed"
	"html/template"
	"io"

	"caucus/node/api"
)

//go:embed page.html
var page string

// WritePage writes a sheet as one HTML page that needs no other file.
func WritePage(w io.Writer, sheet api.Sheet) error {
	return template.Must(template.New("").Parse(page)).Execute(w, sheet)
}
