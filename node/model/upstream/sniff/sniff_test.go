package sniff

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"caucus/ml"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/wire"
)

var (
	digits = ml.Card{Labels: []string{"0", "1"}}
	churn  = ml.Card{Labels: []string{"churn", "stay"}}
	wage   = ml.Card{Target: "wage", Number: &ml.NumberCard{}}
)

// labelled returns the evidence of two replies, each for 20 training rows with one target. Without targets, it has
// each reply once.
func labelled(card ml.Card, replies [2]string, targets string) Evidence {
	if targets == "" {
		return evidence(card, replies[:]...)
	}
	e := evidence(card, slices.Repeat(replies[:], 20)...)
	e.HasTable = true
	for i := range e.Samples {
		target, _ := contract.Meaning{}.Vote(contract.RawPrediction{Label: strings.Fields(targets)[i%2]}, card)
		e.Samples[i].Target = &target
	}
	return e
}

func TestOneReplyInterpretationAppliesToAllReplies(t *testing.T) {
	type pair = [2]string
	for name, c := range map[string]struct {
		card                 ml.Card
		replies              pair
		targets, votes, note string
	}{
		"a value never selects the field":  {wage, pair{`{"result":1,"predicted_cost":157.8}`, `{"result":3,"predicted_cost":400.1}`}, "", "1 3", "'$.predicted_cost'"},
		"the table confirms the field":     {wage, pair{`{"result":1,"predicted_cost":157.8}`, `{"result":3,"predicted_cost":400.1}`}, "1 3", "1 3", ""},
		"a constant result yields":         {digits, pair{`{"result":0,"data":{"prediction":1}}`, `{"result":0,"data":{"prediction":0}}`}, "1 0", "1 0", ""},
		"also to a field without a name":   {digits, pair{`{"result":0,"y":1}`, `{"result":0,"y":0}`}, "1 0", "1 0", ""},
		"a rare class keeps its threshold": {digits, pair{`{"result":0,"raw_prediction":0.7}`, `{"result":0,"raw_prediction":0.1}`}, "", "0 0", "ambiguous"},
		"a threshold is never vetoed":      {digits, pair{`{"result":0,"raw_prediction":0.7}`, `{"result":1,"raw_prediction":0.9}`}, "1 1", "0 1", ""},
		"probabilities under label":        {digits, pair{`{"label":[0.8,0.2]}`, `{"label":[0.3,0.7]}`}, "", "0[0.8 0.2] 1[0.3 0.7]", ""},
		"metadata never replaces it":       {digits, pair{`{"result":1,"meta":{"cached":false}}`, `{"result":1,"meta":{"cached":false}}`}, "", "1 1", ""},
		"a constant price is no status":    {wage, pair{`{"result":950,"predicted_at":17}`, `{"result":950,"predicted_at":18}`}, "", "950 950", "ambiguous"},
		"a class with a tiny score":        {digits, pair{`[0,0.003]`, `[0,0.004]`}, "", "0 0", ""},
		"only the top class":               {churn, pair{`{"stay":0.9}`, `{"churn":0.8}`}, "", "stay[0.1 0.9] churn[0.8 0.2]", ""},
		"an index in a list":               {churn, pair{`{"churn_prediction":[0]}`, `{"churn_prediction":[1]}`}, "", "churn stay", "1=churn,0=stay"},
		"an index as text":                 {churn, pair{`{"churn_prediction":"0"}`, `{"churn_prediction":"1"}`}, "", "churn stay", "ambiguous"},
		"an index as a float":              {churn, pair{`{"churn_prediction":0.0}`, `{"churn_prediction":1.0}`}, "", "churn stay", "ambiguous"},
		"a flag without a table":           {churn, pair{`{"churn":0}`, `{"churn":1}`}, "", "stay churn", "1=stay,0=churn"},
		"the table says flag":              {churn, pair{`{"churn":0}`, `{"churn":1}`}, "stay churn", "stay churn", ""},
		"the table says index":             {churn, pair{`{"churn":0}`, `{"churn":1}`}, "churn stay", "churn stay", ""},
		"a probability of the first":       {churn, pair{`{"churn":1.0}`, `{"churn":0.25}`}, "churn stay", "churn[1 0] stay[0.25 0.75]", ""},
		"percentages":                      {digits, pair{`{"prediction":"1.0"}`, `{"prediction":"87.5"}`}, "", "- -", "--reply-values percent"},
		"a logarithm beside the target":    {wage, pair{`{"prediction":2.303,"wage":10}`, `{"prediction":2.996,"wage":20}`}, "", "10 20", "'$.prediction'"},
		"a logarithm beside another name":  {wage, pair{`{"prediction":2.303,"pay":10}`, `{"prediction":2.996,"pay":20}`}, "10 20", "10 20", ""},
		"a target that is the logarithm":   {wage, pair{`{"prediction":2.303,"wage":10}`, `{"prediction":2.996,"wage":20}`}, "2.3 3", "2.303 2.996", ""},
		"two shapes":                       {digits, pair{`{"prediction":1}`, `{"data":{"label":0}}`}, "", "1 0", ""},
		"probabilities under swapped names": {churn, pair{
			`{"label":"churn","proba":{"churn":0.1,"stay":0.9}}`, `{"label":"stay","proba":{"churn":0.8,"stay":0.2}}`,
		}, "", "churn stay", "how the app names them"},
		"named probabilities with a threshold": {churn, pair{
			`{"label":"churn","proba":{"churn":0.3,"stay":0.7}}`, `{"label":"stay","proba":{"churn":0.1,"stay":0.9}}`,
		}, "", "churn[0.3 0.7] stay[0.1 0.9]", ""},
		"other class names": {digits, pair{
			`{"probabilities":[0.8,0.2],"classes":["Died","Survived"]}`, `{"probabilities":[0.3,0.7],"classes":["Died","Survived"]}`,
		}, "", "0[0.8 0.2] 1[0.3 0.7]", "Died=0,Survived=1"},
		"other class names, which the table reverses": {digits, pair{
			`{"probabilities":[0.8,0.2],"classes":["Diabetic","Healthy"]}`, `{"probabilities":[0.3,0.7],"classes":["Diabetic","Healthy"]}`,
		}, "1 0", "1[0.2 0.8] 0[0.7 0.3]", ""},
		"other class names as keys": {digits, pair{
			`{"probabilities":{"Died":0.8,"Survived":0.2}}`, `{"probabilities":{"Died":0.3,"Survived":0.7}}`,
		}, "", "- -", "--reply-values Died=CLASS,Survived=CLASS"},
		"a constant distribution under another key": {churn, pair{
			`{"top_probs":[{"label":"stay","score":0.3},{"label":"churn","score":0.7}]}`,
			`{"top_probs":[{"label":"stay","score":0.3},{"label":"churn","score":0.7}]}`,
		}, "", "- -", "Select its probabilities with --reply-probabilities '$.top_probs[*].score'"},
		"other class names under another key": {digits, pair{
			`{"top_probs":[{"label":"wet","score":0.3},{"label":"dry","score":0.7}]}`,
			`{"top_probs":[{"label":"wet","score":0.8},{"label":"dry","score":0.2}]}`,
		}, "0 1", "- -", "--reply-probabilities '$.top_probs[*].score' --reply-values dry=CLASS,wet=CLASS"},
		"other class names under another key, without a table": {ml.Card{}, pair{
			`{"top_probs":[{"label":"wet","score":0.3},{"label":"dry","score":0.7}]}`,
			`{"top_probs":[{"label":"wet","score":0.8},{"label":"dry","score":0.2}]}`,
		}, "", "- -", "--label-names \"dry,wet\" --reply-probabilities '$.top_probs[*].score'"},
		"a threshold is no prediction": {digits, pair{
			`{"probability":0.9,"threshold":0.5}`, `{"probability":0.2,"threshold":0.5}`,
		}, "1 0", "1[0.1 0.9] 0[0.8 0.2]", ""},
		"a constant Boolean yields":             {digits, pair{`{"result":true,"data":0}`, `{"result":true,"data":0}`}, "", "0 0", "'$.result'"},
		"a constant without a name is no rival": {digits, pair{`{"result":0,"cached":false}`, `{"result":0,"cached":false}`}, "", "0 0", ""},
		"constants agree by chance":             {digits, pair{`{"result":0,"data":0}`, `{"result":0,"data":0}`}, "", "0 0", "'$.data'"},
		"other class names, sorted by score": {digits, pair{
			`{"probabilities":[0.8,0.2],"classes":["Died","Survived"]}`, `{"probabilities":[0.7,0.3],"classes":["Survived","Died"]}`,
		}, "", "- -", "--reply-values"},
	} {
		t.Run(name, func(t *testing.T) { check(t, labelled(c.card, c.replies, c.targets), c.votes, c.note) })
	}
}

// check compares the votes in the first two samples, and what the owner is told.
func check(t *testing.T, e Evidence, wantVotes, wantNote string) {
	t.Helper()
	result, err := Detect(e)
	note := result.Reply.Problem + strings.Join(result.Warnings, "")
	if err != nil {
		note = err.Error()
	}
	votes := []string{"-", "-"}
	for i := range votes {
		if p, err := result.Reply.Read(e.Samples[i].Reply, e.Card); err == nil {
			votes[i] = voteText(p, nil, e.Card) + strings.TrimSuffix(fmt.Sprintf("%.2g", p.Probabilities), "[]")
		}
	}
	if strings.Join(votes, " ") != wantVotes || !strings.Contains(note, wantNote) || (note == "") != (wantNote == "") {
		t.Errorf("votes %v with the note %q, want %s with %q", votes, note, wantVotes, wantNote)
	}
}

func TestExplicitReplySettingsAreNeverOverridden(t *testing.T) {
	type flags = contract.Settings
	for name, c := range map[string]struct {
		card                       ml.Card
		stated                     flags
		first, second, votes, note string
	}{
		"a constant field":    {digits, flags{Prediction: "$.ok"}, `{"ok":1,"prediction":0}`, `{"ok":1,"prediction":1}`, "1 1", ""},
		"no match":            {digits, flags{Prediction: "$.y"}, `{"y":1}`, `{"prediction":1}`, "1 -", ""},
		"swapped indexes":     {churn, flags{Values: "0=stay,1=churn"}, `{"prediction":0,"proba":[0.9,0.1]}`, `{"prediction":2}`, "stay[0.1 0.9] -", ""},
		"escaped text":        {digits, flags{Prediction: `is (.*?)["<]`, Values: "élevé=1"}, `<b>is &eacute;lev&#233; </b>`, `{"a":"is \u00e9lev\u00e9"}`, "1 1", ""},
		"percent":             {digits, flags{Values: "percent"}, `"1.0"`, `"87,0 %"`, "0[0.99 0.01] 1[0.13 0.87]", ""},
		"percent of a class":  {churn, flags{Values: "percent=churn"}, `90`, `120`, "churn[0.9 0.1] -", ""},
		"a confidence":        {digits, flags{Probabilities: "$.p"}, `{"label":0,"p":90}`, `{"label":1,"p":80}`, "0[0.9 0.1] 1[0.2 0.8]", ""},
		"one class's share":   {digits, flags{Probabilities: "$.p"}, `{"label":0,"p":0.1}`, `{"label":1,"p":0.4}`, "0[0.9 0.1] 1[0.6 0.4]", ""},
		"an unclear share":    {digits, flags{Probabilities: "$.p"}, `{"label":1,"p":0.9}`, `{"label":1,"p":0.3}`, "1[0.1 0.9] 1", ""},
		"members by name":     {churn, flags{Probabilities: "$.p.*"}, `{"p":{"stay":0.9,"churn":0.1}}`, `{}`, "stay[0.1 0.9] -", ""},
		"each match":          {churn, flags{Probabilities: `(\d+)%`}, `<p>30% 70%`, `<p>`, "stay[0.3 0.7] -", ""},
		"beside a threshold":  {digits, flags{Probabilities: "$.p"}, `{"p":0.9,"threshold":0.5}`, `{"p":0.2,"threshold":0.5}`, "1[0.1 0.9] 0[0.8 0.2]", ""},
		"beside a constant":   {digits, flags{Probabilities: "$.proba"}, `{"proba":0.9,"cached":false}`, `{"proba":0.2,"cached":false}`, "1[0.1 0.9] 0[0.8 0.2]", ""},
		"beside a flag":       {digits, flags{Probabilities: "$.proba"}, `{"proba":0.9,"senior":false}`, `{"proba":0.2,"senior":true}`, "1[0.1 0.9] 0[0.8 0.2]", ""},
		"beside a status":     {digits, flags{Probabilities: "$.p"}, `{"p":0.9,"result":true}`, `{"p":0.2,"result":true}`, "1[0.1 0.9] 0[0.8 0.2]", "'$.result'"},
		"a share in percent":  {digits, flags{Probabilities: "$.p", Values: "percent"}, `{"label":1,"p":90}`, `{"label":0,"p":1}`, "1[0.1 0.9] 0[0.99 0.01]", ""},
		"classes as percent":  {digits, flags{Prediction: "$", Values: "percent"}, `1`, `0`, "0[0.99 0.01] 0[1 0]", "read as 0% and 1%"},
		"no probabilities":    {digits, flags{Probabilities: "$.p"}, `0`, `1`, "0 1", "selects no probabilities"},
		"a mark is inferred":  {wage, flags{Prediction: `>(.*)`}, `<p>950.000`, `<p>4.250.000`, "950000 4250000", ""},
		"a mark is ambiguous": {wage, flags{Prediction: `>(.*)`}, `<p>950`, `<p>4.250`, "- -", "--reply-decimal"},
		"a mark is stated":    {wage, flags{Prediction: `>(.*)`, Decimal: ","}, `<p>950`, `<p>4.250`, "950 4250", ""},
		"a JSON number":       {wage, flags{Prediction: `$`}, `4.251`, `5.125`, "4.251 5.125", ""},
	} {
		t.Run(name, func(t *testing.T) {
			e := evidence(c.card, c.first, c.second)
			e.Stated, _ = c.stated.Parse()
			check(t, e, c.votes, c.note)
		})
	}
}

func TestALaterReplyCannotPromoteAFieldThatLost(t *testing.T) {
	e := evidence(digits, `{"result":0,"data":{"prediction":1}}`, `{"result":0,"data":{"prediction":0}}`)
	result, _ := Detect(e)
	for _, failure := range []string{`{"result":1,"data":null}`, `{"errno":1}`, `{"output":0,"message":"failed"}`} {
		reply := wire.NewReply([]byte(failure))
		if p, err := Revise(e, result, reply).Reply.Read(reply, digits); err == nil {
			t.Errorf("%s is the vote %+v", failure, p)
		}
	}
}

func TestLaterPercentageReplyRevisesDetection(t *testing.T) {
	revise := func(later string, samples ...string) Result {
		e := evidence(digits, samples...)
		result, _ := Detect(e)
		return Revise(e, result, wire.NewReply([]byte(later)))
	}
	t.Run("ends the votes if the samples had one class", func(t *testing.T) {
		for _, result := range []Result{revise("35.5", "0.2", "0.4"), revise("37", "0", "0")} {
			if result.Reply.Problem != seemsPercent {
				t.Error(result)
			}
		}
	})
	t.Run("is a warning if they had both", func(t *testing.T) {
		if result := revise("35.5", "0.2", "0.9"); result.Reply.Problem != "" || !slices.Contains(result.Warnings, seemsPercent) {
			t.Error(result)
		}
	})
}

func TestPredictionsOutsideTheTablesRangeGetAWarning(t *testing.T) {
	card := ml.Card{Target: "wage", Number: &ml.NumberCard{Min: 900, Max: 5000}}
	check(t, labelled(card, [2]string{"7", "8"}, "1097 2981"), "7 8", "outside the range")
	check(t, labelled(card, [2]string{"800", "2981"}, "1097 2981"), "800 2981", "")
}

func TestSuggestedSelectorsParseTheirSampleReplies(t *testing.T) {
	for name, c := range map[string]struct {
		card                   ml.Card
		first, second, targets string
	}{
		"a negation":         {digits, `<p>You do not have it.</p>`, `<p>You have it, sorry.</p>`, "0 1"},
		"a style per result": {churn, `<div class="box good">Safe</div>`, `<div class="box bad">At risk</div>`, "stay churn"},
		"a page per result":  {digits, `<h1>Sorry</h1>`, `<h2>Well done</h2>`, "0 1"},
		"a label before it":  {wage, `<td>Year</td><td>2020</td><td>Pay</td><td>&#36;1,200.50</td>`, `<td>Year</td><td>2020</td><td>Pay</td><td>&#36;900.00</td>`, "1200.5 900"},
		"bounds beside it":   {wage, `<p>From 10, likely 1 500 kr</p>`, `<p>From 20, likely 2 500 kr</p>`, "1500 2500"},
		"a fresh token":      {wage, `<input value="1"><script>t=1</script><b>[12.5]</b>`, `<input value="2"><script>t=2</script><b>[7.5]</b>`, "12.5 7.5"},
		"a sentence in JSON": {wage, `{"text":"It pays 12 dollars"}`, `{"text":"It pays 9 dollars"}`, "12 9"},
	} {
		t.Run(name, func(t *testing.T) {
			e := labelled(c.card, [2]string{c.first, c.second}, c.targets)
			all := Suggest(e, contract.Settings{})
			if all == nil {
				t.Fatal("no suggestion")
			}
			e.Stated, _ = all[0].Settings.Parse()
			check(t, e, c.targets, "")
		})
	}
}

// Whatever an app replies, a vote is one of the classes.
func FuzzDetect(f *testing.F) {
	f.Add(`{"result":0,"data":[{"label":"stay","score":0.9},["churn",0.1]]}`, `<p id="a">1,5 %</p>`)
	f.Add(`{"churn":"[1]","classes":["a","b"],"scores":[0.5,0.5]}`, `[1,0.9]`)
	f.Add(`<p class="a b">Risk: 12%</p>`, `<p class="a c">Risk: 70%</p>`)
	f.Fuzz(func(t *testing.T, first, second string) {
		for _, card := range []ml.Card{churn, wage, {}} {
			e := evidence(card, first, second)
			Suggest(e, contract.Settings{})
			if p, err := readFirst(e); err == nil && (p.Label < 0 || p.Label > 1) {
				t.Errorf("%+v", p)
			}
		}
	})
}
