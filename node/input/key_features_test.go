package input_test

import (
	"fmt"
	"regexp"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/node/input"
)

func TestFileWithoutAKeyFeatureIsRefused(t *testing.T) {
	measured := card(
		ml.Column{Name: "dose", Tells: 30, Max: 9},
		ml.Column{Name: "town", Tells: 10, Text: true, Values: []string{"Oslo", "Bergen"}},
		ml.Column{Name: "weight", Tells: 1, Max: 9},
		ml.Column{Name: "review", Text: true},
	)
	measured.Facts = &ml.Facts{Relies: []ml.Reliance{{Column: "review", Loss: 0.4}, {Column: "weight", Loss: 0.01}}}
	unmeasured := card(ml.Column{Name: "dose"}, ml.Column{Name: "weight"})
	for name, c := range map[string]struct {
		model        ml.Card
		header, want string
	}{
		"other spellings and order": {measured, "Review,TOWN,x,Dose,weight", "<nil>"},
		"one-hot encoded":           {measured, "dose,town_Oslo,weight,review", "<nil>"},
		"an unimportant feature":    {measured, "dose,town,review", "<nil>"},
		"a unit in the name":        {measured, "date,town,daily_dose_mg,review", `no column dose,.* "daily_dose_mg"`},
		"a typo":                    {measured, "id,dose,twon,review", `no column town,.* "twon"`},
		"relied on, without score":  {measured, "dose,town,text", `no column review,.* "text"`},
		"the target is no feature":  {measured, "label,town,review", `no column dose, which the model needs\. To predict`},
		"several":                   {measured, "weight,review", `needs: dose, town\.`},
		"nothing was measured":      {unmeasured, "dose,kg", `no column weight,.* "kg"`},
	} {
		t.Run(name, func(t *testing.T) {
			got := fmt.Sprint(must.Value(input.Open(c.model, c.header+"\n", nil)).CheckKeyFeatures())
			if !regexp.MustCompile(c.want).MatchString(got) {
				t.Errorf("got %s, want %s", got, c.want)
			}
		})
	}
}
