package cli

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"
	"github.com/xuri/excelize/v2"

	"caucus/internal/must"
)

func TestTypedOutputKeepsDifferentCellsApart(t *testing.T) {
	var many []string
	for i := range 12_000 {
		many = append(many, fmt.Sprintf("%d.%d", 1000+i, i%100))
	}
	for name, c := range map[string]struct {
		cells  []string
		isText bool
	}{
		"a trailing zero":         {[]string{"250.10", "250.1"}, true},
		"the short one first":     {[]string{"250.1", "250.10"}, true},
		"both padded":             {[]string{"250.10", "250.100"}, true},
		"a whole number":          {[]string{"250", "3.5", "250.0"}, true},
		"an exponent":             {[]string{"1000", "1e+03"}, true},
		"too many digits":         {[]string{"9007199254740993", "0.5", "9007199254740992"}, true},
		"far apart":               {slices.Concat([]string{"250.1"}, many, []string{"250.10"}), true},
		"prices":                  {[]string{"2.50", "2.55", "2.50"}, false},
		"as pandas writes floats": {[]string{"1.0", "1.25", "-0.0", "0.0", "1.0"}, false},
		"many formats":            {many, false},
	} {
		t.Run(name, func(t *testing.T) {
			caucus := playNode(t, sayYes)
			putFile(t, "new.csv", "code,x\n"+strings.Join(c.cells, ",a\n")+",a\n")

			caucus(0, "consensus new.csv --save out.parquet")
			file := must.Value(os.Open("out.parquet"))
			defer file.Close()
			kind := must.Value(parquet.OpenFile(file, must.Value(file.Stat()).Size())).Schema().Fields()[0].Type().Kind()
			if (kind == parquet.ByteArray) != c.isText {
				t.Errorf("the Parquet type is %v", kind)
			}

			caucus(0, "consensus new.csv --save out.xlsx")
			book := must.Value(excelize.OpenFile("out.xlsx"))
			defer book.Close()
			if cellType := must.Value(book.GetCellType("Sheet1", "A2")); (cellType != excelize.CellTypeUnset) != c.isText {
				t.Errorf("the Excel type is %v", cellType)
			}
		})
	}
}
