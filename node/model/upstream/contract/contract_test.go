package contract

import (
	"fmt"
	"strings"
	"testing"

	"caucus/ml"
	"caucus/node/model/upstream/wire"
)

func ExampleReply_Read() {
	shape, _ := Settings{Prediction: `Result: (\w+)`, Values: "healthy=0,ill=1"}.Parse()
	reply, card := Reply{Shapes: []Shape{shape}}, ml.Card{Labels: []string{"0", "1"}}
	vote, _ := reply.Read(wire.NewReply([]byte("<p>Result: ill</p>")), card)
	_, err := reply.Read(wire.NewReply([]byte("<p>Please log in</p>")), card)
	fmt.Println(vote.Label, err)
	// Output: 1 the server returned no prediction in its web page
}

func TestNumbersFollowTheDecimalMark(t *testing.T) {
	for text, want := range map[string]string{ // with Point, Comma and Undecided
		"4.250.000":      "- 4250000 4250000",
		"4.250":          "4.25 4250 -",
		"0.250":          "0.25 - 0.25",
		"$1,234.50.":     "1234.5 - 1234.5",
		"1\u00a0234,5 €": "- 1234.5 1234.5",
		"42,50,000":      "4250000 - 4250000",
		"-1.5e+03":       "-1500 - -1500",
		"12":             "12 12 12",
		"12%":            "- - -",
		"1.2.3":          "- - -",
		"NaN":            "- - -",
		"":               "- - -",
	} {
		var got []string
		for _, mark := range []Decimal{Point, Comma, Undecided} {
			if x, err := mark.Parse(text); err == nil {
				got = append(got, Scalar(x))
			} else {
				got = append(got, "-")
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%q is read as %v, want %s", text, got, want)
		}
	}
}

func TestValuesMayHaveCommasAndComparisons(t *testing.T) {
	values, err := parseValues(" Sorry, no=<=50K, >=1 = >50K")
	if len(values) != 2 || values[0] != (Mapping{"Sorry, no", "<=50K"}) || values[1] != (Mapping{">=1", ">50K"}) {
		t.Errorf("%#v, %v", values, err)
	}
}

func TestInvalidSettingsNameTheirFlag(t *testing.T) {
	for settings, want := range map[Settings]string{
		{Prediction: "result"}:   "--reply result: a regular expression needs one group, not 0",
		{Prediction: `$(\d+)`}:   `write \$ for a dollar sign`,
		{Probabilities: "("}:     "--reply-probabilities",
		{Values: "percentage"}:   `"percentage" is not VALUE=CLASS`,
		{Values: "a=no,a=yes"}:   "mapped twice",
		{Values: "no=0,yes=dog"}: "is not a class",
		{Decimal: "dot"}:         "write point or comma",
	} {
		shape, err := settings.Parse()
		if err == nil {
			err = shape.Check(ml.Card{Labels: []string{"no", "yes"}})
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: %v", settings, err)
		}
	}
}
