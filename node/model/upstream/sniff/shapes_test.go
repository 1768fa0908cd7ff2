package sniff

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"caucus/ml"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/wire"
)

func evidence(card ml.Card, replies ...string) Evidence {
	e := Evidence{Card: card}
	for _, reply := range replies {
		e.Samples = append(e.Samples, Sample{Reply: wire.NewReply([]byte(reply))})
	}
	return e
}

// read detects how to read the replies, and returns the vote in the first.
func read(card ml.Card, replies ...string) (ml.Prediction, error) {
	return readFirst(evidence(card, replies...))
}

func readFirst(e Evidence) (ml.Prediction, error) {
	result, err := Detect(e)
	if err != nil {
		return ml.Prediction{}, err
	}
	return result.Reply.Read(e.Samples[0].Reply, e.Card)
}

func voteText(p ml.Prediction, err error, card ml.Card) string {
	switch {
	case err != nil:
		return err.Error()
	case card.Number != nil:
		return ml.Number(p.Number).String()
	}
	return card.Labels[p.Label]
}

func TestClassificationReplyShapesAreParsed(t *testing.T) {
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
		{`{"prediction":0}`, "1 2 3", 0, 0}, // an index, since 0 is no class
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
		{`{"churn":"stay"}`, "churn stay", 1, 0},
		{strings.Repeat(`{"data":1,"result":`, 100) + "1" + strings.Repeat("}", 100), "a b", 1, 0},
		{`["a","b"]`, "a b", -1, 0},
		{`[]`, "a b", -1, 0},
		{`{"x":1,"y":2}`, "a b", -1, 0},
		{`{"status":"up"}`, "a b", -1, 0},
		{`<html>`, "a b", -1, 0},
		{`"` + strings.Repeat("x", wire.MaxReply) + `"`, "a b", -1, 0},
	} {
		t.Run(fmt.Sprintf("%.60s", test.answer), func(t *testing.T) {
			p, err := read(ml.Card{Labels: strings.Fields(test.labels)}, test.answer)
			if (err != nil) != (test.label < 0) || err == nil && p.Label != test.label {
				t.Fatalf("%+v, %v", p, err)
			}
			if test.first > 0 && (p.Probabilities == nil || math.Abs(p.Probabilities[0]-test.first) > 1e-9) {
				t.Errorf("probabilities %v", p.Probabilities)
			}
		})
	}
}

func TestRepliesThatDependOnTheCard(t *testing.T) {
	pictures := ml.Card{Labels: []string{"cat", "dog"}, Columns: []ml.Column{ml.ImageColumn()}}
	for _, c := range []struct {
		card        ml.Card
		reply, want string
	}{
		{pictures, `{"classes":["cat","dog"],"probabilities":[0.1,0.9]}`, "dog"},
		{pictures, `{"classes":["dog","cat"]}`, "dog"},
		{ml.Card{Labels: []string{" <=50K", " >50K"}}, " >50K\n", " >50K"},
		{ml.Card{Target: "churn", Labels: []string{"churn", "stay"}}, `{"churn":1}`, "churn"},
		{ml.Card{Target: "churn", Labels: []string{"stay", "churn"}}, `{"churn":1}`, "churn"},
		{ml.Card{Target: "loan", Labels: []string{"Approved", "Rejected"}}, `{"prediction":1,"loan":"Approved"}`, "the server's replies are ambiguous, so it does not vote"},
		{ml.Card{Target: "loan", Labels: []string{"Rejected", "Approved"}}, `{"prediction":1,"loan":"Approved"}`, "Approved"},
		{ml.Card{Labels: []string{"no", "yes"}}, `{"prediction":0,"label":"Stays"}`, "the server returned Stays, but the classes are no, yes. Select"},
		{ml.Card{Labels: []string{"a", "b", "c"}}, `{"y_pred":2,"score":1}`, "the server returned numbers for score, y_pred, but the classes are"},
	} {
		p, err := read(c.card, c.reply)
		if got := voteText(p, err, c.card); !strings.HasPrefix(got, c.want) {
			t.Errorf("%s is read as %q, %v", c.reply, got, err)
		}
	}
}

func TestThePredictionComesBeforeTheNameOfTheColumn(t *testing.T) {
	card := ml.Card{Target: "price", Number: &ml.NumberCard{}, Columns: []ml.Column{{Name: "class"}, {Name: "hours"}}}
	for _, reported := range []string{
		`{"prediction":2500,"price":"$2,500"}`, `{"result":"success","price":2500}`, `{"result":1,"predicted_fare":2500}`,
		`{"class":1,"hours":2,"prediction":2500}`, `{"class":1,"hours":2,"fare":2500}`, `{"label":"expensive","prediction":2500}`,
		`{"result":2500,"log_prediction":7.8}`, `{"output":2500,"raw_prediction":7.8}`,
		`{"predicted_logS":2500,"weight":180.2}`,
		`{"predicted_scaled_score":2500,"percentile":54}`, `{"predicted_log_fare":2500,"currency":"USD"}`, `{"logistic_prediction":2500,"rows":1}`,
	} {
		if a, err := read(card, reported); err != nil || a.Number != 2500 {
			t.Errorf("%s is read as %+v, %v", reported, a, err)
		}
	}
}

func TestALogarithmIsNotTakenForThePrediction(t *testing.T) {
	reply := `{"log_prediction":7.824,"cost":2500}`
	for target, want := range map[string]float64{"price": 0, "cost": 2500, "log_price": 7.824, "logprice": 7.824} {
		if a, _ := read(ml.Card{Target: target, Number: &ml.NumberCard{}}, reply); a.Number != want {
			t.Errorf("for %s, it is read as %v, want %v", target, a.Number, want)
		}
	}
}

func TestARegressionHasNoProbabilities(t *testing.T) {
	card := ml.Card{Target: "price", Number: &ml.NumberCard{}}
	if a, err := read(card, `{"price":33,"lower":28,"upper":39}`); err != nil || a.Number != 33 {
		t.Errorf("numbers that add up to 100 are read as %+v, %v", a, err)
	}
}

func readOutputs(card ml.Card, values, firstName, secondName string) (contract.RawPrediction, error) {
	e := evidence(card, `{"data":`+values+`}`)
	e.Samples[0].Reply.Outputs = []wire.Output{{Name: firstName}, {Name: secondName}}
	result, _ := Detect(e) // Find then fails too
	_, a, err := result.Reply.Find(contract.NewDocument(e.Samples[0].Reply, card))
	return a, err
}

func TestThePredictionIsFoundAmongSeveralOutputs(t *testing.T) {
	words, digits := ml.Card{Labels: []string{"no", "yes"}}, ml.Card{Labels: []string{"0", "1"}}
	for _, c := range []struct {
		card              ml.Card
		firstName, values string
		want              string
	}{
		{words, "", `[0.9,"no"]`, "no"},
		{words, "", `[1.0,"no"]`, "no"},
		{words, "", `["90%","no"]`, "no"},
		{words, "", `["no",0.9]`, "no"},
		{words, "", `[{"no":0.3,"yes":0.7},"no"]`, "no"},
		{words, "", `[0.9,"a remark"]`, "0.9"},
		{digits, "", `[1.0,0]`, "0"},
		{digits, "Confidence", `[1,0]`, "0"},
		{ml.Card{Number: &ml.NumberCard{}}, "Confidence", `[0.9,215]`, "215"},
		{ml.Card{Number: &ml.NumberCard{}}, "", `[0.9,215]`, "0.9"},
		{ml.Card{Number: &ml.NumberCard{}}, "Lower bound", `[200,215]`, "215"},
	} {
		if a, err := readOutputs(c.card, c.values, c.firstName, ""); err != nil || a.Label != c.want {
			t.Errorf("%s: %+v, %v; want %s", c.values, a, err, c.want)
		}
	}
	for _, name := range []string{"Prediction", "Predicted price", "Price"} {
		for _, card := range []ml.Card{{Target: "price", Labels: digits.Labels}, {Target: "price", Number: &ml.NumberCard{}}} {
			if a, err := readOutputs(card, "[1,0]", "Risk (%)", name); err != nil || a.Label != "0" {
				t.Errorf("the output %s is not taken: %+v, %v", name, a, err)
			}
		}
	}
}
