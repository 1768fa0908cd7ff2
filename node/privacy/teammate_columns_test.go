package privacy_test

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"caucus/ml"
	"caucus/tests/simulation"
)

// A recorder is a model that notes the cells that it gets in each column.
type recorder struct {
	ml.Model
	mu    sync.Mutex
	cells map[string][]string
}

func (r *recorder) Predict(ctx context.Context, rows []ml.Row) ([]ml.Prediction, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, row := range rows {
		for j, c := range r.Card().Columns {
			if row[j] != (ml.Value{}) {
				r.cells[c.Name] = append(r.cells[c.Name], row[j].Original())
			}
		}
	}
	return r.Model.Predict(ctx, rows)
}

func (r *recorder) got(column string) []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.cells[column])
}

// withColumn returns a table in which a column with two values decides the diagnosis.
func withColumn(name, ill, well string) string {
	csv := "weight," + name + ",diagnosis\n"
	for i := range 60 {
		csv += fmt.Sprintf("%d,%s,ill\n%d,%s,well\n", 60+i%30, ill, 55+i%30, well)
	}
	return csv
}

func TestDroppedColumnIsBlankInRowsForMembers(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ drop, given, value, theirs, ill, well string }{
		"the same name":              {"town", "town", "Oslo", "town", "Oslo", "Bergen"},
		"another spelling":           {"home town", "Home_Town", "Oslo", "HOMETOWN", "Oslo", "Bergen"},
		"a number":                   {"income", "income", "20", "income", "20", "70"},
		"encoded for the member":     {"town", "town", "Oslo", "town_Oslo", "1", "0"},
		"decoded for the member":     {"town", "town_Oslo", "1", "town", "Oslo", "Bergen"},
		"one-hot on both sides":      {"town", "town_Oslo", "1", "town_Oslo", "1", "0"},
		"the dropped one is one-hot": {"town_Oslo", "town_Oslo", "1", "town", "Oslo", "Bergen"},
	} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			other := learning(t, "bo", withColumn(c.theirs, c.ill, c.well), "diagnosis")
			model := &recorder{Model: other.Model, cells: map[string][]string{}}
			other.Model = model
			other.Table = nil
			config := learning(t, "ana", "weight,diagnosis\n"+strings.Repeat("50,well\n51,well\n90,ill\n91,ill\n", 10), "diagnosis")
			config.Drop = []string{c.drop}
			bo := start(t, other)
			ana := start(t, config, bo)
			eventually(t, "2", func() any { return ana.Status().NumPresent() })

			one := fmt.Sprintf(`{"weight": 77, %q: %q}`, c.given, c.value)
			file := fmt.Sprintf(`{"csv": "weight,%s,diagnosis\n77,%s,ill\n"}`, c.given, c.value)
			for _, request := range []string{
				`POST /consensus?wait=all {"features": ` + one + `}`,
				`POST /consensus?wait=all {"why": true, "features": ` + one + `}`,
				`POST /consensus?wait=all {"instances": [` + one + `,` + one + `]}`,
				`POST /via/` + bo.Members(t.Context()).Self + `/predict {"features": ` + one + `}`,
				`POST /consensus/table?wait=all ` + file,
				`POST /evaluate ` + file,
			} {
				before := len(model.got("weight"))
				has(t, ana.asOwner(request), "200 {")
				if !slices.Contains(model.got("weight")[before:], "77") {
					t.Errorf("%s: the member was not asked", request)
				}
				if cells := model.got(c.theirs); cells != nil {
					t.Fatalf("%s: the member got %q", request, cells)
				}
			}
			has(t, ana.asOwner(`POST /consensus?wait=all {"features": `+one+`}`), `"lacks":["`+c.theirs+`"]`)
		})
	}
}

func TestSharedLabelledRowsHaveNoEncodingOfADroppedColumn(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		config := learning(t, "ana", withColumn("town_known", "1", "0"), "diagnosis")
		config.Drop = []string{"town"}
		ana := start(t, config)
		bo := witnessOf(t, learning(t, "bo", withColumn("town_Oslo", "1", "0"), "diagnosis"), ana)
		const row = `{"weight": 70, "town_known": 1, "town_Oslo": 1}`
		has(t, ana.asOwner(`POST /labels [{"label": "ill", "features": `+row+`}]`), "200 {")
		has(t, ana.asOwner("POST /labels/share {}"), "200 {")
		eventually(t, `"town_known":1`, func() any { return bo.askAll() })
		lacks(t, bo.askAll(), "town_Oslo")
	})
}

func TestKeptColumnThatBeginsLikeADroppedOneIsSent(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		table := withColumn("age_unknown", "1", "0")
		config := learning(t, "ana", table, "diagnosis")
		config.Drop = []string{"age"}
		ana := start(t, config, start(t, learning(t, "bo", table, "diagnosis")))
		eventually(t, "2", func() any { return ana.Status().NumPresent() })
		reply := ana.asOwner("GET /consensus?wait=all&weight=70&age_unknown=1")
		has(t, reply, "all 2 predict ill")
		lacks(t, reply, `"lacks"`)
	})
}

func TestGuestIsToldNothingOfATeammatesColumn(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ ill, well, odd string }{
		"categories": {"positive", "negative", "maybe"},
		"numbers":    {"8100", "2300", "99999999"},
	} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			own := "weight,pulse,diagnosis\n" + strings.Repeat("50,60,well\n51,70,well\n90,60,ill\n91,70,ill\n", 10)
			config := keeping(t, learning(t, "ana", own, "diagnosis"), strings.ReplaceAll(own, "0,60", "2,65"))
			bo := start(t, learning(t, "bo", withColumn("serology", c.ill, c.well), "diagnosis"))
			ana := start(t, config, bo)
			eventually(t, "serology", func() any { return ana.asOwner("GET /board") })

			const secret = `(?i)serology|positive|negative|\b(8100|2300)\b`
			via := "/via/" + bo.Members(t.Context()).Self + "/predict"
			const mostlyBo = `"weights": {"ana": 1, "bo": 9}`
			for _, request := range []string{
				`POST /consensus?wait=all {"features": {"weight": 70, "pulse": 60}, ` + mostlyBo + `}`,
				`POST /consensus?wait=all {"features": {"weight": 70, "pulse": 60}, "why": true}`,
				`POST /consensus?wait=all {"instances": [[70, 60], [80, 60]]}`,
				`POST /consensus?wait=all {"features": {"weight": 70, "serology": "` + c.odd + `"}}`,
				`POST /consensus?wait=all {"features": {"weight": 70, "serology": "` + c.ill + `"}, "why": true}`,
				`POST /consensus?quorum=3 {"features": {"weight": 70, "pulse": 60}}`,
				`POST /consensus/table?wait=all {"csv": "weight,pulse\n70,60\n", "preview": true, ` + mostlyBo + `}`,
				`POST ` + via + ` {"features": {"weight": 70}}`,
				`POST ` + via + ` {"features": {"weight": 70, "serology": "` + c.odd + `"}}`,
				`GET /board`,
				`GET /card`,
			} {
				if told := ana.asOwner(request); !regexp.MustCompile(secret).MatchString(told) {
					t.Errorf("%s: the owner is told nothing either: %s", request, told)
				}
				reply := ana.stranger(request)
				lacks(t, reply, secret)
				lacks(t, reply, "^4")
			}
		})
	}
}

func TestGuestIsNotToldATeammatesOtherTarget(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		table := withColumn("serology", "positive", "negative")
		ana := start(t, lab(t, "ana", patients(1, 60)), start(t, learning(t, "bo", table, "serology")))
		const request = "GET /consensus?weight=70&quorum=2"
		eventually(t, "it predicts serology", func() any { return ana.asOwner(request) })
		has(t, ana.stranger(request), "bo (excluded")
		lacks(t, ana.stranger(request), "serology")
	})
}
