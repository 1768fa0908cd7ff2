package table

import (
	"strings"
	"testing"
)

func TestOrderThatAColumnShows(t *testing.T) {
	for name, c := range map[string]struct {
		cells string
		want  DateOrder
	}{
		"a day over 12":            {"04/03/2022 25/06/2022", DayFirst},
		"shuffled months":          {"01/02/2023 01/11/2022 01/01/2023 01/12/2022", DayFirst},
		"quarters":                 {"1-1-22 4-1-22 7-1-22 10-1-22 1-1-23", MonthFirst},
		"months of one year":       {"01/09/2022 01/10/2022 01/11/2022 01/12/2022", NoOrder},
		"New Year's week":          {"01/01/2022 01/02/2022 01/05/2023 01/07/2023", NoOrder},
		"a yearly festival":        {"07/03/2022 07/05/2022 07/08/2023 07/11/2023", NoOrder},
		"three days in January":    {"01/03/2021 01/07/2022 01/11/2022", NoOrder},
		"all of several Januaries": {"01/03/2021 01/07/2022 01/11/2022 01/12/2022 01/25/2023", MonthFirst},
	} {
		var e evidence
		for cell := range strings.FieldsSeq(c.cells) {
			e.see(cell)
		}
		if form, _ := e.form(); form.Date == "" || form.KnownOrder() != c.want {
			t.Errorf("%s: %+v, want the order %d", name, form, c.want)
		}
	}
}
