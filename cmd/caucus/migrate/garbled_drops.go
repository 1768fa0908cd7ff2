package migrate

import (
	"fmt"
	"slices"
	"strings"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/htmlindex"

	"caucus/node/api/shell"
)

// codePages are the encodings of Excel's plain CSV, other than Windows-1252.
var codePages = strings.Fields(`windows-874 windows-1250 windows-1251 windows-1253 windows-1254 windows-1255 windows-1256
	windows-1257 windows-1258 shift_jis gbk euc-kr big5`)

// CheckDrops refuses columns that were dropped under a garbled name, which the table no longer has.
func CheckDrops(notDropped, columns []string) error {
	var found []string
	for _, name := range columns {
		if slices.ContainsFunc(notDropped, func(saved string) bool { return isGarbled(saved, name) }) {
			found = append(found, name)
		}
	}
	if found == nil {
		return nil
	}
	const text = "you dropped %s under a garbled name, before the table was saved as UTF-8. To keep that private, drop it again (--drop %s)"
	return fmt.Errorf(text, strings.Join(found, ", "), shell.Quote(shell.Columns(found)))
}

// isGarbled reports whether saved is what releases up to 0.11.0 made of a column's name. They read any file that was
// not UTF-8 as Windows-1252.
func isGarbled(saved, name string) bool {
	return slices.ContainsFunc(codePages, func(page string) bool {
		encoding, _ := htmlindex.Get(page) // it knows all of them
		bytes, err := encoding.NewEncoder().String(name)
		garbled, _ := charmap.Windows1252.NewDecoder().String(bytes) // it accepts any bytes
		return err == nil && garbled != name && strings.EqualFold(garbled, saved)
	})
}
