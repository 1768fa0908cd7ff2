package xlsxfile

import (
	"bytes"
	"encoding/xml"
	"path"
	"strings"

	"github.com/xuri/excelize/v2"

	"caucus/ml/tablefile"
)

// A merged cell spans several rows. The file has its value only in the first one.
type merged struct {
	column, last int
	value        string
}

// mergedCells returns the merged cells of a sheet, keyed by their first row. It parses the XML itself, because excelize's
// GetMergeCells also loads all other cells, which takes many times the memory.
func mergedCells(f *excelize.File, sheet string) map[int][]merged {
	var list struct {
		Cells []struct {
			Ref string `xml:"ref,attr"`
		} `xml:"mergeCell"`
	}
	text := sheetXML(f, sheet)
	start := bytes.Index(text, []byte("<mergeCells"))
	if start < 0 || xml.Unmarshal(text[start:], &list) != nil {
		return nil
	}
	byRow := map[int][]merged{}
	for _, cell := range list.Cells {
		from, to, _ := strings.Cut(cell.Ref, ":")
		column, first, err := excelize.CellNameToCoordinates(from)
		if _, last, _ := excelize.CellNameToCoordinates(to); err == nil && last > first {
			byRow[first] = append(byRow[first], merged{column: column - 1, last: last})
		}
	}
	return byRow
}

func sheetXML(f *excelize.File, sheet string) []byte {
	part := func(name string) []byte {
		content, _ := f.Pkg.Load(path.Join("xl", strings.TrimPrefix(name, "/xl/")))
		b, _ := content.([]byte)
		return b
	}
	var links struct {
		Relationship []struct {
			ID     string `xml:"Id,attr"`
			Target string `xml:",attr"`
		}
	}
	i, err := f.GetSheetIndex(sheet)
	if i < 0 || err != nil || xml.Unmarshal(part("_rels/workbook.xml.rels"), &links) != nil {
		return nil
	}
	for _, link := range links.Relationship {
		if link.ID == f.WorkBook.Sheets.Sheet[i].ID {
			return part(link.Target)
		}
	}
	return nil
}

// fill gives a row the values of the merged cells that reach into it.
func (s *sheetRows) fill(cells []string) {
	for _, m := range s.merged[s.line] {
		if m.column < len(cells) {
			m.value = cells[m.column]
			s.above[m.column] = m
		}
	}
	if len(s.above) == 0 || tablefile.IsEmpty(cells) { // leave an empty row empty: it is only the lower part of a tall merged row
		return
	}
	for column, m := range s.above {
		if s.line <= m.last {
			cells[column] = m.value
		}
	}
}
