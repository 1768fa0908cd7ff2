package llm

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"testing"

	"caucus/ml"
	"caucus/node/model/upstream"
)

func TestTheEstimateIsAnUpperBound(t *testing.T) {
	// tokens is the most that the tokenizers of GPT-2, SmolLM2, Llama 3, Mistral 7B and Mistral NeMo need.
	for _, test := range []struct {
		name, text string
		tokens     int
	}{
		{"digits", `{"V1":-1.3598071336738,"V2":0.0727811733098,"V3":25363}`, 49},
		{"a UUID", `3f2b8c1e-9d4a-4e7b-a6c5-0f1d2e3c4b5a`, 37},
		{"base64", `qZ7xKp0Vw+Jm3RfYt9LbXc/2NhGd8sUe`, 32},
		{"random letters", `xqzjvkwpfhgbmzqxtlrjcvnkdywq`, 22},
		{"Chinese", `鼹鼠饕餮龃龉，客户满意度`, 30},
		{"Thai", `ความพึงพอใจของลูกค้า`, 40},
		{"emoji", `🦩🫠🧬🪼`, 17},
		{"a long category", `Married-spouse-absent_Handlers-cleaners/Outlying-US(Guam-USVI-etc)`, 28},
	} {
		t.Run(test.name, func(t *testing.T) {
			if got := estimateTokens(chatMessage{Content: test.text}) - messageTokens; got < test.tokens {
				t.Errorf("%d tokens, want at least %d", got, test.tokens)
			}
		})
	}
}

// numericTask returns a task with 20 examples, each of which has width long numbers.
func numericTask(width int) task {
	o := task{Options: upstream.Options{Labels: iris}}
	for i := range width {
		o.Columns = append(o.Columns, ml.Column{Name: fmt.Sprint("V", i)})
	}
	for i := range 20 {
		o.Examples = append(o.Examples, Example{slices.Repeat(ml.Row{ml.Number(-1.35980713367)}, width), iris[i%3]})
	}
	return o
}

// readPrompt returns the messages of a request, and their tokens if each byte is one.
func readPrompt(r *http.Request) (messages []chatMessage, tokens int) {
	var question struct{ Messages []chatMessage }
	json.NewDecoder(r.Body).Decode(&question)
	for _, message := range question.Messages {
		tokens += 5 + len(message.Content)
	}
	return question.Messages, tokens
}

func TestANumericTableFitsIfEachDigitIsAToken(t *testing.T) {
	for _, width := range []int{8, 30, 60} {
		t.Run(fmt.Sprint(width, " features"), func(t *testing.T) {
			o := numericTask(width)
			m, _ := chat(t, o, func(w http.ResponseWriter, r *http.Request) {
				if messages, tokens := readPrompt(r); tokens > 4096 || len(messages) < 4 {
					t.Errorf("%d tokens in %d messages", tokens, len(messages))
				}
				say(w, "setosa")
			})
			if _, err := m.Predict(t.Context(), []ml.Row{o.Examples[0].Row}); err != nil {
				t.Error(err)
			}
		})
	}
}
