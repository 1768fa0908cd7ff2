package upstream

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"

	"caucus/ml"
	"caucus/node/model/upstream/wire"
)

// get is a server that reads the third feature under this name.
func get(name, answer string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		texts := strings.Split(strings.Join(r.URL.Query()[name], ","), ",")
		x, err := strconv.ParseFloat(texts[len(texts)/2], 64)
		if r.URL.Path != "/predict" || r.Method != http.MethodGet || err != nil {
			fmt.Fprint(w, `{"error":"bad request"}`) // many apps send errors with status 200
			return
		}
		fmt.Fprintf(w, answer, classify(x))
	}
}

// post is a server that finds rows in a JSON body, by a path such as data.0.2.
func post(path, where, answer string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var body any
		if r.URL.Path != path || json.NewDecoder(r.Body).Decode(&body) != nil {
			http.NotFound(w, r)
			return
		}
		for key := range strings.SplitSeq(where, ".") {
			switch v := body.(type) {
			case map[string]any:
				body = v[key]
			case []any:
				i, _ := strconv.Atoi(key)
				body = v[i]
			}
		}
		x, ok := body.(float64)
		if !ok {
			http.Error(w, "KeyError", http.StatusInternalServerError)
			return
		}
		fmt.Fprintf(w, answer, classify(x))
	}
}

// triton has one input for each column, and answers with names.
func triton(w http.ResponseWriter, r *http.Request) {
	switch r.URL.Path {
	case "/v2/repository/index":
		fmt.Fprint(w, `[{"name":"flowers"}]`)
	case "/v2/models/flowers":
		fmt.Fprint(w, `{"inputs":[{"name":"sl","datatype":"FP32","shape":[-1,1]},{"name":"sw","datatype":"FP32","shape":[-1,1]},
			{"name":"pl","datatype":"FP32","shape":[-1,1]},{"name":"pw","datatype":"FP32","shape":[-1,1]}]}`)
	case "/v2/models/flowers/infer":
		var q struct{ Inputs []wire.Tensor }
		json.NewDecoder(r.Body).Decode(&q)
		var names []string
		for _, x := range q.Inputs[2].Data {
			names = append(names, iris[classify(x.(float64))])
		}
		json.NewEncoder(w).Encode(map[string]any{"outputs": []any{map[string]any{"name": "label", "datatype": "BYTES", "data": names}}})
	default:
		http.NotFound(w, r)
	}
}

// tutorial reads the JSON of a question with pandas, as many lessons about Flask do. {"features":[..]} is a column with
// four rows for it, so that question gets four answers.
func tutorial(w http.ResponseWriter, r *http.Request) {
	var rows []map[string]any
	var columns map[string][]any
	body, _ := io.ReadAll(r.Body)
	if json.Unmarshal(body, &columns) == nil && len(columns) > 0 {
		rows = make([]map[string]any, len(slices.Collect(maps.Values(columns))[0]))
	} else if json.Unmarshal(body, &rows) != nil {
		fmt.Fprint(w, `{"trace":"ValueError: If using all scalar values, you must pass an index"}`)
		return
	}
	var labels []string
	for _, row := range rows {
		x, _ := row["petal_length"].(float64)
		labels = append(labels, strconv.Itoa(classify(x)))
	}
	fmt.Fprintf(w, `{"Prediction":"[%s]"}`, strings.Join(labels, ", "))
}

// fastAPI describes its question, or says in errors what it misses.
func fastAPI(path, description string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var q map[string]any
		json.NewDecoder(r.Body).Decode(&q)
		x, ok := q["petal"].(float64)
		switch {
		case r.URL.Path == "/openapi.json" && description != "":
			fmt.Fprint(w, description)
		case r.URL.Path != path || r.Method != http.MethodPost:
			w.WriteHeader(http.StatusNotFound)
			fmt.Fprint(w, `{"detail":"Not Found"}`)
		case !ok && description == "":
			w.WriteHeader(http.StatusUnprocessableEntity)
			fmt.Fprint(w, `{"detail":[{"type":"missing","loc":["body","sepal"],"msg":"Field required"},{"type":"missing","loc":["body","width"],"msg":"Field required"},
				{"type":"missing","loc":["body","petal"],"msg":"Field required"},{"type":"missing","loc":["body","colour"],"msg":"Field required"}]}`)
		default: // this app has default values, so it answers any request
			fmt.Fprintf(w, `{"species":"%s"}`, iris[classify(x)])
		}
	}
}

const flowerAPI = `{"paths":{
	"/train":{"post":{"requestBody":{"content":{"application/json":{"schema":{"$ref":"#/components/schemas/Flower"}}}}}},
	"/classify/":{"post":{"requestBody":{"content":{"application/json":{"schema":{"$ref":"#/components/schemas/Flower"}}}}}}},
	"components":{"schemas":{"Flower":{"type":"object","properties":{"width":{"type":"number","default":1},"sepal":{"type":"number"},
		"petal":{"anyOf":[{"type":"number"},{"type":"null"}]},"colour":{"type":"integer"}}}}}}`

// kserve lists its models, as KServe does.
func kserve(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path == "/v1/models" {
		fmt.Fprint(w, `{"models":["flowers"]}`)
		return
	}
	post("/v1/models/flowers:predict", "instances.0.2", `{"predictions":[%d]}`)(w, r)
}

// gradio3 describes four inputs and a function.
func gradio3(predict http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/config" {
			predict(w, r)
			return
		}
		fmt.Fprint(w, `{"mode":"blocks","components":[
			{"id":3,"type":"slider","props":{"label":"Petal Length","minimum":1,"maximum":7}},{"id":4,"type":"number","props":{"label":"Petal Width"}},
			{"id":1,"type":"number","props":{"label":"Sepal Length"}},{"id":2,"type":"number","props":{"label":"Sepal Width"}}],
			"dependencies":[{"api_name":false},{"api_name":"train","inputs":[1],"outputs":[5]},{"api_name":"predict","inputs":[1,2,3,4],"outputs":[5]}]}`)
	}
}

// These are hand-written apps, and servers that cannot be installed. tests/interop runs the real ones.
func TestFormats(t *testing.T) {
	for _, test := range []struct {
		name   string
		server http.HandlerFunc
		path   string
		kind   string
		column string // the name of the third
	}{
		{"the exercise", get("feature2", `{"prediction":%d}`), "", "flask", "feature2"},
		{"with its path", get("feature2", `{"prediction":%d}`), "/predict", "flask", "feature2"},
		{"f1", get("f3", `[%d]`), "", "flask", "feature2"},
		{"column names", get("petal_length", `{"predictions":[%d]}`), "", "flask", "petal_length"},
		{"default values", func(w http.ResponseWriter, r *http.Request) {
			if r.Method == http.MethodGet && !r.URL.Query().Has("petal_length") {
				fmt.Fprint(w, `{"prediction":0}`) // whatever was asked
				return
			}
			get("petal_length", `{"prediction":%d}`)(w, r)
		}, "", "flask", "petal_length"},
		{"a list in the query", get("features", `{"class":%d}`), "", "flask", "feature2"},
		{"features", post("/predict", "features.2", `{"result":{"prediction":%d}}`), "", "flask", "feature2"},
		{"an object", post("/predict", "petal_length", `%d`), "", "flask", "petal_length"},
		{"data", post("/predict", "data.0.2", `{"prediction":[%d]}`), "", "flask", "feature2"},
		{"MLflow", post("/invocations", "inputs.0.2", `{"predictions":[%d]}`), "", "mlflow", "feature2"},
		{"KServe behind Azure", kserve, "/v1/models/flowers?api-version=1", "tf-serving", "feature2"},
		{"Triton behind Azure", triton, "/v2/models/flowers/infer?api-version=1", "open-inference", "pl"},
		{"Azure ML's score.py", post("/score", "data.0.2", `"{\"result\": [%d]}"`), "", "flask", "feature2"},
		{"Azure's AutoML", post("/score", "Inputs.data.0.petal_length", `{"Results":[%d]}`), "/score", "flask", "petal_length"},
		{"Azure's Designer", post("/score", "Inputs.input1.0.petal_length", `{"Results":{"WebServiceOutput0":[{"petal_length":1,"Scored Labels":%d}]}}`), "", "flask", "petal_length"},
		{"MLflow on Azure ML", post("/score", "input_data.data.0.2", `[%d]`), "", "mlflow", "feature2"},
		{"Gradio 3", gradio3(post("/api/predict", "data.2", `{"data":[{"label":"%d","confidences":[{"label":"0","confidence":0.1}]}]}`)), "", "gradio", "Petal Length"},
		{"Triton", triton, "", "open-inference", "pl"},
		{"a lesson about Flask", tutorial, "", "flask", "petal_length"},
		{"FastAPI", fastAPI("/classify/", flowerAPI), "", "flask", "petal"},
		{"FastAPI with names that say nothing", func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/openapi.json" {
				fmt.Fprint(w, `{"paths":{"/predict":{"get":{"parameters":[{"name":"f1","in":"query"},{"name":"f2","in":"query"},{"name":"f3","in":"query"},{"name":"f4","in":"query"}]}}}}`)
				return
			}
			get("f3", `{"prediction":%d}`)(w, r)
		}, "", "flask", "feature2"},
		{"FastAPI without a description", fastAPI("/predict", ""), "", "flask", "petal"},
		{"a notebook", func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/card" {
				fmt.Fprint(w, `{"kind":"SVC","labels":["setosa","versicolor","virginica"],"columns":[{"name":"a"},{"name":"b"},{"name":"c"},{"name":"d"}]}`)
				return
			}
			post("/predict", "instances.0.2", `{"predictions":[{"label":"%d"}]}`)(w, r)
		}, "", "SVC", "c"},
	} {
		t.Run(test.name, func(t *testing.T) {
			server := serve(t, test.server)
			m := mustOpen(t, server.URL+test.path, Options{Labels: iris})
			if card := m.Card(); card.Kind != test.kind || card.Columns[2].Name != test.column || m.Notes() != nil {
				t.Errorf("%s with %v, notes %q", card.Kind, card.Columns, m.Notes())
			}
			for i, row := range flowers {
				p, err := m.Predict(t.Context(), []ml.Row{row})
				if err != nil || p[0].Abstain != "" || p[0].Label != i {
					t.Errorf("%s: %+v, %v", iris[i], p, err)
				}
			}
		})
	}
}
