package upstream

import (
	"cmp"
	"fmt"
	"math"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"caucus/ml"
)

func TestAnswers(t *testing.T) {
	for _, test := range []struct {
		answer, labels string
		label          int // -1: it abstains
		first          float64
	}{
		{`"Iris-versicolor"`, "setosa virginica versicolor", 2, 0},
		{`{"prediction":0,"label":"b","probabilities":{"b":0.9,"a":0.1}}`, "a b", 1, 0.1},
		{`{"predictions":[[0.2,0.7,0.1]]}`, "a b c", 1, 0.2},
		{`{"prediction":1,"probability":[25,75]}`, "a b", 1, 0.25},
		{`[[0.75]]`, "died survived", 1, 0.25},
		{`{"prediction":[-2.5,3.1]}`, "a b", 1, 0},
		{`{"prediction":1}`, "1 2 3", 0, 0},
		{`{"prediction":0}`, "1 2 3", -1, 0},
		{`{"prediction":7}`, "a b", -1, 0},
		{`"[1]"`, "a b", 1, 0},
		{`{"Prediction":"['b']"}`, "a b", 1, 0},
		{`{"prediction":"[np.int64(1)]"}`, "a b", 1, 0},
		{`{"predictions":[0,1]}`, "a b", -1, 0}, // the labels of two rows
		{`{"predictions":[1.0,0.0]}`, "a b", 0, 1},
		{`{"prediction":1,"probabilities":[0,1]}`, "a b", 1, 0},
		{`{"prediction":0,"error":"no model"}`, "a b", -1, 0},
		{`{"Survived":1}`, "died survived", 1, 0},
		{`{"survived":false,"probability":1.0}`, "0 1", 0, 0},
		{`{"died":0.75,"survived":0.25}`, "died survived", 0, 0.75},
		{`{"predicted_kind":"b","took_ms":3}`, "a b", 1, 0},
		{`{"prediction":{"a":1.0}}`, "a b c", -1, 0},
		{`{"prediction":NaN,"rows":1}`, "a b", -1, 0},
		{`{"prediction":"NaN","probabilities":[NaN,-Infinity]}`, "a NaN", 1, 0},
		{`"{\"result\": [1]}"`, "a b", 1, 0},
		{`<=50K`, ">50K <=50K", 1, 0},
		{`The person is ill.`, "well ill", 1, 0},
		{`The person is not ill.`, "well ill", -1, 0},
		{`Missing values: 1`, "0 1", -1, 0},
		{`"1.0"`, "cat dog", 1, 0},
		{`{"prediction":"0.0"}`, "cat dog", 0, 0},
		{`[1,0.93]`, "a b", 1, 0},
		{`{"prediction":[0,0.99]}`, "a b", 0, 0},
		{`[1,2e-12]`, "a b", 0, 1},
		{`["b",0.6]`, "a b c", 1, 0},
		{`[["b",0.75],["a",0.25]]`, "a b", 1, 0.25},
		{`[{"class_id":0,"class_name":"a","confidence":0.25},{"class_id":1,"class_name":"b","confidence":0.75}]`, "a b", 1, 0.25},
		{`[{"label":"a","score":0.6},{"label":"a","score":0.7}]`, "a b", -1, 0},
		{`{"classes":["c","b","a"],"probabilities":[0.75,0.25,0.0]}`, "a b c", 2, 0},
		{`{"labels":["b","a"],"scores":[0.75,0.25],"sequence":"text"}`, "a b", 1, 0.25},
		{`{"class_names":[["b","a"]],"predictions":[[0.75,0.25]]}`, "a b", 1, 0.25},
		{`{"classes":[1,0],"probabilities":[0.75,0.25],"prediction":1}`, "a b", 1, 0.25},
		{`{"species":["c","a"],"probabilities":[0.75,0.25]}`, "a b c", 2, 0.25},
		{`{"classes":["yes","no"],"probabilities":[0.75,0.25]}`, "a b", -1, 0},
		{`{"classes":["no","yes"],"probabilities":[0.25,0.75],"prediction":1}`, "0 1", 1, 0.25},
		{`{"feature_names":["b","a"],"input":[1,0],"probabilities":[0.75,0.25]}`, "a b", 0, 0.75},
		{`{"defect":0.75,"ok":0.25}`, "defect ok", 0, 0.75},
		{`{"label":0.25,"result":0.75}`, "label result", 1, 0.25},
		{`{"probabilities":{"failure":0.75,"success":0.25}}`, "failure success", 0, 0.75},
		{`{"prediction":"defect","probabilities":{"defect":0.75,"ok":0.25}}`, "defect ok", 0, 0.75},
		{`{"defect":0.75,"ok":0.25,"status":"success"}`, "defect ok", 0, 0.75},
		{`{"prediction":1,"label":"Diabetic","probability":0.99}`, "0 1", 1, 0},
		{`{"prediction":1,"label":"dog"}`, "bird cat", -1, 0},
		{`{"result":true,"data":{"prediction":0}}`, "a b", 0, 0},
		{`{"result":true}`, "a b", 1, 0},
		{`{"result":false,"accuracy":0.81}`, "a b", 0, 0},
		{`{"result":false,"customer_id":1}`, "a b", 0, 0},
		{`{"result":1,"predicted_kind":"a"}`, "a b", 0, 0},
		{`{"result":"a","predicted_score":0.93}`, "a b", 0, 0},
		{`{"result":"a","raw_prediction":1}`, "a b", 0, 0},
		{`{"result":1,"predicted_outcome":"Will churn"}`, "a b", 1, 0},
		{`{"result":1,"predicted_at":"2026-01-02"}`, "a b", 1, 0},
		{`{"result":"success","predicted_churn":1}`, "a b", 1, 0},
		{`{"is_fraud":true}`, "fraud legit", 0, 0},
		{`{"isFraud":0,"took":"3 ms"}`, "fraud legit", -1, 0},
		{`{"is_fraud":0}`, "fraud legit", 1, 0},
		{`{"loan_approved":true}`, "approved rejected", 0, 0},
		{`{"claim_approved":true}`, "approved rejected", 0, 0},
		{`{"fraudDetected":true}`, "fraud legit", 0, 0},
		{`{"fraud_free":true}`, "fraud legit", 1, 0},
		{`{"loan_approved":0}`, "approved rejected", 0, 0},
		{`{"result":true,"predicted_at":"2026-01-02"}`, "a b", 1, 0},
		{`{"result":true,"data":{"x":1,"y":2}}`, "a b", 1, 0},
		{`{"result":true,"output":"Will leave"}`, "a b", 1, 0},
		{`{"result":true,"raw_prediction":0.3}`, "a b", 1, 0},
		{`{"fraud_prediction":1}`, "fraud legit", 1, 0},
		{`{"prediction":1,"result":"Approved"}`, "approved rejected", -1, 0},
		{`{"prediction":0,"result":"Approved"}`, "approved rejected", 0, 0},
		{`{"prediction":0,"result":"success"}`, "failure success", 0, 0},
		{`{"not_approved":true}`, "approved rejected", 1, 0},
		{`{"is_female":true}`, "male female", 1, 0},
		{`{"is_male":true}`, "male female", 0, 0},
		{`{"casino":true}`, "no yes", 1, 0},
		{`{"is_spam":true}`, "ham spam", 1, 0},
		{`{"churn":0.25}`, "churn stay", 1, 0.25},
		{`{"churn":1.0}`, "churn stay", 0, 1},
		{`{"churn":"stay"}`, "churn stay", 1, 0},
		{strings.Repeat(`{"data":1,"result":`, 100) + "1" + strings.Repeat("}", 100), "a b", 1, 0},
		{`["a","b"]`, "a b", -1, 0},
		{`[]`, "a b", -1, 0},
		{`{"x":1,"y":2}`, "a b", -1, 0},
		{`{"status":"up"}`, "a b", -1, 0},
		{`<html>`, "a b", -1, 0},
		{`"` + strings.Repeat("x", maxAnswer) + `"`, "a b", -1, 0},
	} {
		var answer atomic.Value
		answer.Store("1")
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, answer.Load()) }))
		m := mustOpen(t, server.URL+"/predict", Options{})
		answer.Store(test.answer)
		p, err := m.Named(ml.Card{Labels: strings.Fields(test.labels)}).Predict(t.Context(), flowers[:1])
		server.Close()
		if err != nil || (p[0].Abstain != "") != (test.label < 0) || test.label >= 0 && p[0].Label != test.label {
			t.Errorf("%.80s: %+v, %v", test.answer, p, err)
		} else if test.first > 0 && (p[0].Probabilities == nil || math.Abs(p[0].Probabilities[0]-test.first) > 1e-9) {
			t.Errorf("%.80s: probabilities %v", test.answer, p[0].Probabilities)
		}
	}
}

func TestAnExactClassWinsOverOtherSpellings(t *testing.T) {
	for _, labels := range [][]string{{" <=50K", " >50K"}, {"a", "A", " a", "a "}, {"0.25", "0.75"}, {"a", "[a]"}, {" 1", " 0"}} {
		var reply atomic.Value
		reply.Store(labels[0])
		server := serve(t, func(w http.ResponseWriter, _ *http.Request) { w.Write(toJSON(reply.Load())) })
		m := mustOpen(t, server.URL+"/predict", Options{Labels: labels})
		for _, label := range labels {
			reply.Store(label)
			if got := says(t, m, ""); got != label {
				t.Errorf("%q among %q is read as %q", label, labels, got)
			}
		}
	}
}

func TestRepliesThatDependOnTheCard(t *testing.T) {
	pictures := ml.Card{Labels: []string{"cat", "dog"}, Columns: []ml.Column{ml.PictureColumn()}}
	for _, c := range []struct {
		card        ml.Card
		reply, want string
	}{
		{pictures, `{"classes":["cat","dog"],"probabilities":[0.1,0.9]}`, "dog"},
		{pictures, `{"classes":["dog","cat"]}`, "dog"},
		{ml.Card{Labels: []string{" <=50K", " >50K"}}, " >50K\n", " >50K"},
		{ml.Card{Target: "churn", Labels: []string{"churn", "stay"}}, `{"churn":1}`, "the server returned 1 for churn, which is both"},
		{ml.Card{Target: "churn", Labels: []string{"stay", "churn"}}, `{"churn":1}`, "churn"},
		{ml.Card{Target: "loan", Labels: []string{"Approved", "Rejected"}}, `{"prediction":1,"loan":"Approved"}`, "the server returned 1 and"},
		{ml.Card{Target: "loan", Labels: []string{"Rejected", "Approved"}}, `{"prediction":1,"loan":"Approved"}`, "Approved"},
		{ml.Card{Labels: []string{"no", "yes"}}, `{"prediction":0,"label":"Stays"}`, "the server returned Stays as its label, but the classes are no, yes. Return"},
		{ml.Card{Labels: iris}, `{"y_pred":2,"score":1}`, "the server returned numbers for score, y_pred, but the classes are"},
	} {
		a, err := parseAnswer(decode([]byte(c.reply)), c.card)
		p := a.toPrediction(c.card)
		if got := cmp.Or(p.Abstain, c.card.Labels[p.Label]); err != nil || !strings.HasPrefix(got, c.want) {
			t.Errorf("%s is read as %q, %v", c.reply, got, err)
		}
	}
}

func TestThePredictionComesBeforeTheNameOfTheColumn(t *testing.T) {
	card := ml.Card{Target: "price", Number: &ml.NumberCard{}, Columns: columnsOf([]string{"class", "hours"})}
	for _, reported := range []string{
		`{"prediction":2500,"price":"$2,500"}`, `{"result":"success","price":2500}`, `{"result":1,"predicted_fare":2500}`,
		`{"class":1,"hours":2,"prediction":2500}`, `{"class":1,"hours":2,"fare":2500}`, `{"label":"expensive","prediction":2500}`,
		`{"result":2500,"log_prediction":7.8}`, `{"output":2500,"raw_prediction":7.8}`,
		`{"predicted_logS":2500,"weight":180.2}`,
		`{"predicted_scaled_score":2500,"percentile":54}`, `{"predicted_log_fare":2500,"currency":"USD"}`, `{"logistic_prediction":2500,"rows":1}`,
	} {
		if a, err := parseAnswer(decode([]byte(reported)), card); err != nil || a.toPrediction(card).Number != 2500 {
			t.Errorf("%s is read as %+v, %v", reported, a, err)
		}
	}
}

func TestALogarithmIsNotTakenForThePrediction(t *testing.T) {
	reply := decode([]byte(`{"log_prediction":7.824,"cost":2500}`))
	for target, want := range map[string]string{"price": "", "cost": "2500", "log_price": "7.824", "logprice": "7.824"} {
		if a, _ := parseAnswer(reply, ml.Card{Target: target, Number: &ml.NumberCard{}}); a.label != want {
			t.Errorf("for %s, it is read as %q, want %q", target, a.label, want)
		}
	}
}

func TestAnUnreadableReplyIsNotBlamedOnTheRequest(t *testing.T) {
	app := serve(t, func(w http.ResponseWriter, r *http.Request) {
		if !r.URL.Query().Has("wait") {
			http.Error(w, `{"error":"wait is missing"}`, http.StatusBadRequest)
			return
		}
		fmt.Fprint(w, `{"churns":false,"churn_probability":0.07,"threshold":0.5}`)
	})
	if notes := fmt.Sprint(mustOpen(t, app.URL+"/predict", optionsFor(t, visits())).Notes()); !strings.Contains(notes, "Use this format") {
		t.Error(notes)
	}
}

func TestARegressionHasNoProbabilities(t *testing.T) {
	card := ml.Card{Target: "price", Number: &ml.NumberCard{}}
	if a, err := parseAnswer(decode([]byte(`{"price":33,"lower":28,"upper":39}`)), card); err != nil || a.toPrediction(card).Number != 33 {
		t.Errorf("numbers that add up to 100 are read as %+v, %v", a, err)
	}
}

// The two rows of format detection get certain predictions, whose replies fit two readings.
func TestOtherRepliesSettleAnAmbiguousOne(t *testing.T) {
	probability := func(wait float64) float64 { return min(max((wait-20)/60, 0), 1) }
	for name, c := range map[string]struct {
		classes [2]string
		reply   func(p float64) string
	}{
		"a class with its score": {[2]string{"0.0", "1.0"}, func(p float64) string { return fmt.Sprintf("[%.1f,%.2f]", math.Round(p), max(p, 1-p)) }},
		"classes 1 and 2":        {[2]string{"1.0", "2.0"}, func(p float64) string { return fmt.Sprintf("[%.1f,%.2f]", 1+math.Round(p), max(p, 1-p)) }},
		"two probabilities":      {[2]string{"0", "1"}, func(p float64) string { return fmt.Sprintf("[%.2f,%.2f]", 1-p, p) }},
		"one probability":        {[2]string{"1", "2"}, func(p float64) string { return fmt.Sprintf("%.2f", max(p, 0.01)) }},
		"only the class":         {[2]string{"1", "2"}, func(p float64) string { return fmt.Sprintf("%.1f", 1+math.Round(p)) }},
	} {
		o := optionsFor(t, strings.NewReplacer("stays", c.classes[0], "leaves", c.classes[1]).Replace(visits()))
		m := mustOpen(t, serve(t, waitApp("wait", func(wait float64) string { return c.reply(probability(wait)) })).URL, o)
		for wait, want := range map[float64]int{0: 0, 21: 0, 40: 0, 60: 1, 100: 1} {
			p, err := m.Predict(t.Context(), []ml.Row{numbers(5, wait, 5)})
			if err != nil || p[0].Abstain != "" || p[0].Label != want || m.Notes() != nil {
				t.Errorf("%s: %s is read as %+v, %v; notes %q", name, c.reply(probability(wait)), p, err, m.Notes())
			}
		}
	}
}
