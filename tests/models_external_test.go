package tests

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"sync/atomic"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/modeltest"
	"caucus/node/api/columnar"
	"caucus/node/model/bridge"
	"caucus/node/model/llm"
	"caucus/node/model/upstream"
	"caucus/node/model/upstream/wire"
)

// checkExternal runs the suite on the model that open connects to handler.
func checkExternal(t *testing.T, handler http.Handler, want ml.Properties, open func(url string) ml.Model) {
	var stalled atomic.Pointer[func()]
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		onRequest := stalled.Load()
		if onRequest == nil {
			handler.ServeHTTP(w, r)
			return
		}
		io.Copy(io.Discard, r.Body) // only then does the server notice a closed connection
		(*onRequest)()
		<-r.Context().Done()
	}))
	defer server.Close()
	defer server.CloseClientConnections()
	modeltest.Suite{
		Open:            func(*testing.T) ml.Model { return open(server.URL) },
		Rows:            petals,
		Properties:      want,
		MaxRowsInFlight: wire.MaxConcurrent,
		Stall: func(onRequest func()) func() {
			stalled.Store(&onRequest)
			return func() { stalled.Store(nil) }
		},
	}.Run(t)
}

func serverOptions(data *dataset.Dataset) upstream.Options {
	return upstream.Options{Target: data.Target, Labels: data.Labels, Number: data.NumberCard(), Columns: data.Columns}
}

func targetOf(data *dataset.Dataset, length float64) any {
	if data.Numbers != nil {
		return massOf(length)
	}
	return sizeOf(length)
}

func TestUpstreamHTTPModelsConform(t *testing.T) {
	t.Parallel()
	inBothTasks(t, func(t *testing.T, data *dataset.Dataset) {
		app := http.NewServeMux()
		app.HandleFunc("/predict", func(w http.ResponseWriter, r *http.Request) {
			length, err := strconv.ParseFloat(r.FormValue("length"), 64)
			if err != nil {
				http.Error(w, `{"error": "length must be a number"}`, http.StatusBadRequest)
				return
			}
			reply := map[string]any{"prediction": targetOf(data, length)}
			if data.Numbers == nil {
				rounded := map[string]float64{"small": 0.17, "medium": 0.17, "large": 0.17}
				rounded[sizeOf(length)] = 0.67
				reply["probabilities"] = rounded
			}
			json.NewEncoder(w).Encode(reply)
		})
		for name, request := range map[string]string{
			"detected": "%s",
			"stated":   "curl %s/predict -d 'length={{length}}&width={{width}}'",
		} {
			t.Run(name, func(t *testing.T) {
				checkExternal(t, app, ml.Properties{Concurrency: wire.MaxCalls}, func(url string) ml.Model {
					return must.Value(upstream.Open(t.Context(), fmt.Sprintf(request, url), serverOptions(data)))
				})
			})
		}
	})
}

func TestLanguageModelsConform(t *testing.T) {
	t.Parallel()
	inBothTasks(t, func(t *testing.T, data *dataset.Dataset) {
		chat := http.NewServeMux()
		chat.HandleFunc("POST /v1/chat/completions", func(w http.ResponseWriter, r *http.Request) {
			var request struct{ Messages []struct{ Content string } }
			if json.NewDecoder(r.Body).Decode(&request) != nil { // the call was cancelled
				return
			}
			var row struct{ Length *float64 }
			json.Unmarshal([]byte(request.Messages[len(request.Messages)-1].Content), &row)
			text := "I cannot tell"
			if row.Length != nil {
				text = fmt.Sprint(targetOf(data, *row.Length))
			}
			fmt.Fprintf(w, `{"choices": [{"message": {"content": %q}}]}`, text)
		})
		want := ml.Properties{Concurrency: wire.MaxCalls, MatchesByName: true, NotesAreUsage: true}
		checkExternal(t, chat, want, func(url string) ml.Model {
			return must.Value(llm.Open(url, "llama3.2", "", serverOptions(data), nil))
		})
	})
}

// TestPythonBridgeConforms needs no Python. TestSharedPythonModelsConform has the real other side.
func TestPythonBridgeConforms(t *testing.T) {
	t.Parallel()
	python := http.NewServeMux()
	python.HandleFunc("GET /card", func(w http.ResponseWriter, _ *http.Request) {
		io.WriteString(w, `{"kind": "tree", "number": {}, "columns": [{"name": "length"}, {"name": "width"}], "bridge": 1}`)
	})
	python.HandleFunc("POST /columns", func(w http.ResponseWriter, r *http.Request) {
		rows := must.Value(columnar.Decode(must.Value(io.ReadAll(r.Body)), nil))
		columns := make([]columnar.Column, 3) // error, trained, prediction
		for _, row := range rows {
			vote := []any{"Input contains NaN", 0, nil}
			if length, ok := row[0].Number(); ok {
				vote = []any{nil, 0, massOf(length)}
			}
			for j := range columns {
				columns[j].Cells = append(columns[j].Cells, vote[j])
			}
		}
		w.Write(must.Value(columnar.Encode(len(rows), columns, nil)))
	})
	checkExternal(t, python, ml.Properties{Concurrency: 1, RowsPerCall: 1000}, func(url string) ml.Model {
		return bridge.Open(t.Context(), nil, url)
	})
}
