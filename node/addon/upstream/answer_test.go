package upstream

import (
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
		{`["a","b"]`, "a b", -1, 0},
		{`[]`, "a b", -1, 0},
		{`{"x":1,"y":2}`, "a b", -1, 0},
		{`{"status":"up"}`, "a b", -1, 0},
		{`<html>`, "a b", -1, 0},
		{`"` + strings.Repeat("x", maxAnswer) + `"`, "a b", -1, 0},
	} {
		var answer atomic.Value
		answer.Store("0")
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

func TestThePredictionComesBeforeTheNameOfTheColumn(t *testing.T) {
	card := ml.Card{Target: "price", Number: &ml.NumberCard{}}
	for _, reported := range []string{`{"prediction":2500,"price":"$2,500"}`, `{"result":"success","price":2500}`} {
		if a, err := parseAnswer(decode([]byte(reported)), card); err != nil || a.toPrediction(card).Number != 2500 {
			t.Errorf("%s is read as %+v, %v", reported, a, err)
		}
	}
}
