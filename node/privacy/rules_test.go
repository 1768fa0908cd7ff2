package privacy_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"caucus/cluster"
	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/train"
	"caucus/node/addon/labels"
	"caucus/node/api"
	"caucus/node/privacy"
	"caucus/node/team"
	"caucus/tests/simulation"
)

// A rule says why a number or a text may leave. It reports whether a value keeps to that.
type rule func(value any) bool

func always(any) bool { return true }

var (
	setting rule = always // chosen by the owner or by the program, and not from a cell
	name    rule = always // the name of a column or a member, or a column's format
	label   rule = always // labels are answers, so all are told
	ofAll   rule = always // a count or a share of all rows, or of at least --groups
	answer  rule = always // a model's answer to a question
	given   rule = always // the owner has labelled or asked it: --here holds it back
	digest  rule = always // a hash of the columns that are not dropped: see TestDroppedCellChangesNoSharedByte

	common rule = func(word any) bool { return !regexp.MustCompile(secrets).MatchString(word.(string)) }
	never  rule = func(value any) bool { return reflect.ValueOf(value).IsZero() }
)

// digits is the rule for a number that was computed from cells.
func digits(most int) rule {
	return func(value any) bool {
		x := value.(float64)
		rounded, _ := strconv.ParseFloat(strconv.FormatFloat(x, 'g', most, 64), 64)
		return math.Abs(x-rounded) <= 1e-12*math.Abs(x)
	}
}

// rules has a line for each number and text that is told. A new field needs one, and a sentence in report.txt.
var rules = map[string]map[string]rule{
	"team.Card": {
		"Folds": setting, "Digest": digest, "Skew": digits(2), "Standard": name, "Credit": name,
		"Order": digest, "Spare": name, "Identifying": name, "HandsOut": digest, "LentAnswers": ofAll, "Minor": label,
		"PersonProof": digest,
	},
	"compare.Signature":    {"Frequency": digest, "Size": digest},
	"team.RowIDs":          {"Column": name},
	"rowmatch.Sketch":      {"Target": digest, "Columns": digest},
	"rowmatch.Association": {"Class": label, "Pivot": answer, "High": digits(2)},
	"rowmatch.Split":       {"Column": name, "Category": common, "Inside": digits(2), "Outside": digits(2)},
	"team.Edition":         {"Run": setting, "Change": setting},
	"team.LeakCheck":       {"Leak": setting, "Cells": digest, "Loss": digits(2)}, // see also TestColumnDigestIgnoresOnlyDroppedCells
	"api.Card": {
		"Name": name, "Version": setting, "For": setting, "Role": setting, "ID": name, "PersonColumn": name, "Classes": label,
		"Unconfirmed": label, "Voters": setting, "Recipients": name, "NoRecipients": setting, "Revision": setting,
	},
	"ml.Card": {
		"Kind": setting, "Asks": setting, "PatienceS": setting, "MaxRows": setting, "Least": setting,
		"Target": name, "LeftOut": name, "Labels": label,
		"Rows": ofAll, "Tested": ofAll, "Accuracy": ofAll, "Balanced": ofAll,
	},
	"ml.Column": { // a range has two digits, so its ends have more if they are far from 0, as dates are
		"Name": name, "OneHot": name, "Date": name, "TextDate": name,
		"Cycles": name, "Values": common, "Unknown": common, "Hidden": ofAll, "Tells": ofAll,
		"Min": digits(3), "Max": digits(3), "Typical": digits(3), "Uses": never, "Filled": never, "GapCost": ofAll,
	},
	"api.Ensemble":         {"Method": setting, "For": setting, "Thresholds": setting, "Weights": setting, "Models": digest},
	"ml.Trimming":          {"Support": setting, "LowerTail": digits(1), "UpperTail": digits(1)},
	"table.Form":           {"Unit": name, "Date": name, "Notation": name},
	"ml.NumberCard":        {"Error": digits(2), "Most": digits(2), "Min": digits(3), "Max": digits(3), "Typical": digits(3), "UsualGaps": ofAll},
	"ml.Spread":            {"Base": digits(6), "Slope": digits(2), "Least": digits(2)}, // Base is made of three rounded numbers
	"ml.Later":             {"Column": name, "Days": digits(2), "Until": inWeeks, "Accuracy": ofAll, "Error": digits(2), "Most": digits(2)},
	"ml.Facts":             {"Always": label, "Fixed": digits(2), "GiveAway": name, "Alone": digits(2), "AUC": digits(2)},
	"train.Calibration":    {"Even": ofAll, "Power": ofAll},
	"ml.Spelling":          {"Target": name, "Classes": label},
	"ml.Reliance":          {"Column": name, "Loss": digits(2)},
	"ml.Rare":              {"Label": label, "Rows": ofAll, "Found": ofAll},
	"centroids.Set":        {"Rows": atLeastFive, "Means": digits(3)},
	"centroids.Cycle":      {"Column": name, "Cycle": name, "Means": digits(3)},
	"team.Credit":          {"Right": digits(3), "Says": label, "Where": label},
	"ml.Prediction":        {"Label": answer, "Probabilities": answer, "Number": answer, "Abstain": common},
	"api.Gain":             {"Name": never, "Verdict": ofAll, "Rows": ofAll, "Alone": digits(2), "Together": digits(2)},
	"api.Tested":           {"Metric": setting, "MetricAlone": digits(3), "MetricTogether": digits(3)},
	"labels.Row":           {"Features": given, "Label": given},
	"cluster.LabelsDigest": {"Rows": given, "Hash": digest, "Sequence": given},

	"api.Prediction":   ofReply("Prediction Label Interval Probabilities"),
	"api.Predictions":  ofReply("Predictions Labels Classes Probabilities"),
	"api.Consensus":    ofReply("Prediction Label Interval SelfWeight Counted Shares Uncalibrated Agreement Expert Because"),
	"api.Batch":        ofReply("Classes Trained Overlap"),
	"api.ScoredTable":  ofReply("Header Rows Labels Sure Differ"),
	"api.Result":       ofReply("Prediction Label Interval Shares Counted Agreement"),
	"api.Vote":         ofReply("Prediction Label Probabilities Weight Knows Read"),
	"api.BatchVote":    ofReply("Predictions Labels Weight Weights"),
	"api.Anyone":       ofReply("Prediction Label"),
	"api.Reason":       ofReply("Value Label Share Prediction"),
	"api.Explanation":  ofReply("Class Base Output BaseByClass"),
	"api.Contribution": ofReply("Value Effect ByClass"),
	"api.TablePreview": ofReply("Columns Rows Unvoted"),
	"api.PreviewRow":   ofReply("Row Cells Label Sure Interval"),
	"api.Doubt":        ofReply("Row Sure"),
	"advice.Advice":    {"Code": never, "Values": never, "Text": never, "Setting": never, "Value": never}, // only the owner gets it
	"api.Noted":        {"Notes": common},
	"api.NoteDetail":   {"Code": setting, "Severity": setting},

	// The type of this message is not exported, so these are the names in its JSON.
	"round": {"id": setting, "asked": name, "label": given, "status": given, "text": given, "votes": given, "time": setting},
}

// ofReply returns the rules for a reply to a question: answer for some fields, and those for what many replies have.
func ofReply(answers string) map[string]rule {
	fields := map[string]rule{}
	for _, kind := range []struct {
		names string
		rule  rule
	}{
		{answers, answer},
		{"Node Name Model Members Missing Target Column Lacks Without", name},
		{"Round Method Status Outcome Invited MS ElapsedMS Background Revision", setting},
		{"UntrimmedWeight Models", never},                       // only the owner gets it
		{"Notes Summary Reason Doubt Why Abstain Text", common}, // sentences
	} {
		for field := range strings.FieldsSeq(kind.names) {
			fields[field] = kind.rule
		}
	}
	return fields
}

func inWeeks(days any) bool     { return math.Mod(days.(float64), 7) == 0 }
func atLeastFive(rows any) bool { return rows.(int) >= ml.MinRows }

// walk visits all numbers and texts in v, with the struct and the field that have them. In place of what is empty
// it walks a zero value, so that it misses no field.
func walk(v reflect.Value, owner, field string, isReal bool, visit func(owner, field string, value any, isReal bool)) {
	inside := func(t reflect.Type) { walk(reflect.Zero(t), owner, field, false, visit) }
	switch v.Kind() {
	case reflect.Bool:
	case reflect.Struct:
		for f, value := range v.Fields() {
			if f.IsExported() && f.Tag.Get("json") != "-" {
				walk(value, v.Type().String(), f.Name, isReal, visit)
			}
		}
	case reflect.Pointer:
		if v.IsNil() {
			inside(v.Type().Elem())
		} else {
			walk(v.Elem(), owner, field, isReal, visit)
		}
	case reflect.Slice, reflect.Array:
		inside(v.Type().Elem())
		for _, item := range v.Seq2() {
			walk(item, owner, field, isReal, visit)
		}
	case reflect.Map:
		inside(v.Type().Key())
		inside(v.Type().Elem())
		for key, item := range v.Seq2() {
			walk(key, owner, field, isReal, visit)
			walk(item, owner, field, isReal, visit)
		}
	default:
		visit(owner, field, v.Interface(), isReal)
	}
}

func checkRules(t testing.TB, told ...any) {
	t.Helper()
	reported := map[string]bool{}
	for _, thing := range told {
		walk(reflect.ValueOf(thing), "", "", true, func(owner, field string, value any, isReal bool) {
			switch keeps, place := rules[owner][field], owner+"."+field; {
			case reported[place]:
			case keeps == nil:
				reported[place] = true
				t.Errorf("%s is told, and has no rule. Round or hide it in ml.Card.Redacted, and add it to rules", place)
			case isReal && !keeps(value):
				reported[place] = true
				t.Errorf("%s is told as %v, against its rule", place, value)
			}
		})
	}
}

func TestEverySharedFieldHasPrivacyRule(t *testing.T) {
	simulation.Run(t, testEverySharedFieldHasPrivacyRule)
}

func testEverySharedFieldHasPrivacyRule(t *simulation.T) {
	checkRules(t, team.Card{}, api.Card{}, ml.Prediction{}, labels.Row{}, cluster.LabelsDigest{}, api.Gain{})
	checkRules(t, api.Prediction{}, api.Predictions{}, api.Consensus{}, api.Batch{}, api.ScoredTable{})
}

func TestSharedValuesObeyPrivacyRules(t *testing.T) {
	t.Parallel()
	for _, target := range []string{"diagnosis", "weight"} {
		simulation.RunCase(t, target, func(t *simulation.T) {
			c := learning(t, "ana", header+patients(1, 210)+planted, target)
			ana := start(t, c)
			stranger, err := api.NewClient(ana.URL(), "").On(t.Local.Machine).Card(t.Context())
			must.NoError(t, err)
			var file bytes.Buffer
			must.NoError(t, c.Model.(ml.BuiltIn).SaveCopy(&file))
			copied, err := train.Load(&file)
			must.NoError(t, err)
			lent := copied.Card()
			checkRules(t, stranger, newWitness(t, ana).team.Refresh().Members[1].Card, lent.Number, lent.Facts)

			var one api.Consensus
			var many api.Predictions
			const row = `{"weight": 500, "diagnosis": "no such word"}`
			for request, reply := range map[string]any{"/consensus?why=true " + row: &one, `/predict {"instances": [` + row + `]}`: &many} {
				must.NoError(t, json.Unmarshal([]byte(strings.TrimPrefix(ana.stranger("POST "+request), "200 ")), reply))
			}
			checkRules(t, one, many)
		})
	}

	// These tables give no such figures.
	const exact = 0.123456789
	rare := ml.Card{
		Later:  &ml.Later{Days: exact, Error: exact, Most: exact},
		Facts:  &ml.Facts{Fixed: exact, Alone: exact},
		Number: &ml.NumberCard{Min: 1, Typical: 5 + exact, Max: 9, Spread: ml.Spread{Base: exact, Slope: exact, Least: exact}},
	}
	checkRules(t, rare.Redacted(0))
	if once := rare.Redacted(0); !reflect.DeepEqual(once, once.Redacted(0)) {
		t.Errorf("%v changes when it is told again", fmt.Sprint(once.Number, once.Later))
	}
}

func TestEveryGossipedRoundFieldHasPrivacyRule(t *testing.T) {
	simulation.Run(t, testEveryGossipedRoundFieldHasPrivacyRule)
}

func testEveryGossipedRoundFieldHasPrivacyRule(t *simulation.T) {
	ana := start(t, lab(t, "ana", patients(1, 60)))
	bo := newWitness(t, ana)
	ana.asOwner("GET /consensus?weight=90&wait=all")
	const before = api.SentAnswers + ": "
	eventually(t, before, func() any { return bo.askAll() })
	_, message, _ := strings.Cut(bo.askAll(), before)
	var fields map[string]any
	must.NoError(t, json.NewDecoder(strings.NewReader(message)).Decode(&fields))
	for field := range fields {
		if rules["round"][field] == nil {
			t.Errorf("%s is told of a round, and has no rule", field)
		}
	}
}

func TestPrivacyReportMentionsLeakageCheck(t *testing.T) {
	for name, c := range map[string]struct {
		card    team.Card
		isNamed bool
	}{
		"a built-in model": {team.Card{Folds: team.FoldsReady}, false},
		"clones at work":   {team.Card{Folds: team.FoldsSoon}, true},
		"no leak":          {team.Card{Folds: team.FoldsReady, LeakCheck: team.LeakCheck{Passed: true, Cells: "c0ffee"}}, true},
		"a leak":           {team.Card{LeakCheck: team.LeakCheck{Leak: team.LeakColumn}}, true},
	} {
		c.card.Columns = []ml.Column{{Name: "weight"}}
		facts := privacy.Facts{Card: c.card, Whole: c.card.Card, HasTable: true, Again: func(_, _ string) string { return "" }}
		if sheet := fmt.Sprint(facts.Report()); strings.Contains(sheet, "a third checksum") != c.isNamed {
			t.Errorf("%s: %s", name, sheet)
		}
	}
}

func TestPrivacyReportAnnouncesRareClassRecall(t *testing.T) {
	for name, c := range map[string]struct {
		card    team.Card
		isNamed bool
	}{
		"clones at work":      {team.Card{Folds: team.FoldsSoon}, true},
		"clones for a number": {team.Card{Folds: team.FoldsSoon, Card: ml.Card{Number: &ml.NumberCard{}}}, false},
		"nothing was missed":  {team.Card{Folds: team.FoldsReady}, false},
	} {
		c.card.Columns = []ml.Column{{Name: "weight"}}
		facts := privacy.Facts{Card: c.card, Whole: c.card.Card, HasTable: true, Again: func(_, _ string) string { return "" }}
		if sheet := fmt.Sprint(facts.Report()); strings.Contains(sheet, "miss most rows of a rare class") != c.isNamed {
			t.Errorf("%s: %s", name, sheet)
		}
	}
}
