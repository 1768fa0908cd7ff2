package llm

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"caucus/ml"
)

func TestAPromptThatWasTooLongIsNotSentAgain(t *testing.T) {
	for _, test := range []struct {
		server string
		status int
		body   string
	}{
		{"OpenAI", 400, `{"error":{"message":"Too long.","code":"context_length_exceeded"}}`},
		{"llama.cpp", 400, `{"error":{"code":400,"type":"exceed_context_size_error","n_ctx":1024}}`},
		{"older llama.cpp", 500, `{"error":{"code":500,"message":"the request exceeds the available context size"}}`},
		{"vLLM", 400, `{"object":"error","message":"This model's maximum context length is 1024 tokens.","code":400}`},
		{"vLLM's engine", 400, `{"error":{"message":"The decoder prompt is longer than the maximum model length"}}`},
		{"Ollama", 400, `{"error":"the input length exceeds the context length"}`},
		{"Ollama, nested", 400, `{"error":{"message":"{\"message\":\"exceeds the available context size\"}"}}`},
		{"a proxy", 413, `<html>Request Entity Too Large</html>`},
	} {
		t.Run(test.server, func(t *testing.T) {
			o := numericTask(8)
			refusals, examples := map[string]int{}, 0
			m, _ := chat(t, o, func(w http.ResponseWriter, r *http.Request) {
				messages, tokens := readPrompt(r)
				if tokens > 1024 {
					refusals[fmt.Sprint(messages)]++
					http.Error(w, test.body, test.status)
					return
				}
				examples = len(messages)/2 - 1
				say(w, "setosa")
			})
			usual, huge := o.Examples[0].Row, ml.Row{ml.Text(strings.Repeat("7", 1100))}
			for i, row := range []ml.Row{usual, huge, usual, huge, usual} {
				p, err := m.Predict(t.Context(), []ml.Row{row})
				if isHuge := i%2 == 1; err != nil || strings.Contains(p[0].Abstain, "context size") != isHuge {
					t.Fatalf("row %d: %+v, %v", i, p, err)
				}
			}
			for _, times := range refusals {
				if times > 1 {
					t.Errorf("a prompt was refused %d times", times)
				}
			}
			if len(refusals) > 3 || examples == 0 {
				t.Errorf("%d refused prompts, and %d examples in the last", len(refusals), examples)
			}
		})
	}
}

func TestOtherErrorsDoNotDropFewShotExamples(t *testing.T) {
	for _, test := range []struct {
		name   string
		status int
		body   string
	}{
		{"a server error", 500, `{"error":"out of memory"}`},
		{"an invalid request", 400, `{"error":{"message":"unknown model"}}`},
		{"a quoted row", 422, `{"detail":[{"loc":["body"],"msg":"invalid","input":"context length"}]}`},
	} {
		t.Run(test.name, func(t *testing.T) {
			_, ask := chat(t, titanic, func(w http.ResponseWriter, r *http.Request) {
				if messages, _ := readPrompt(r); len(messages) != 4 {
					t.Errorf("no example in %v", messages)
				}
				http.Error(w, test.body, test.status)
			})
			for range 2 {
				if _, err := ask("context length"); err == nil {
					t.Error("no error")
				}
			}
		})
	}
}

func TestRowOverTokenBudgetIsSentWithoutExamples(t *testing.T) {
	m, ask := chat(t, titanic, func(w http.ResponseWriter, _ *http.Request) { say(w, "survived") })
	sent := 0
	m.OnSend(func(rows int) { sent += rows })
	if p, err := ask(strings.Repeat("7", 5000)); err != nil || p.Abstain != "" || sent != 1 {
		t.Errorf("%d rows sent: %+v, %v", sent, p, err)
	}
}
