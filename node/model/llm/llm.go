// Package llm wraps a large language model as an ml.Model, so that it can vote.
package llm

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
	"unicode"

	"golang.org/x/sync/singleflight"

	"caucus/ml"
	"caucus/node/model/upstream"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/curl"
	"caucus/node/model/upstream/naming"
	"caucus/node/model/upstream/sniff"
	"caucus/node/model/upstream/wire"
)

const (
	maxExamples   = 20
	rowsPerMinute = 30
	maxRowBytes   = 8 << 10 // limits the cost of a row, since servers charge per token
)

// An Example is a row with its true label or number, for few-shot prompting.
type Example struct {
	Row   ml.Row
	Label string
}

// Model votes with a language model behind any server that speaks OpenAI's chat completions API,
// such as Ollama, llama.cpp or OpenAI itself.
type Model struct {
	server   wire.Endpoint
	secrets  wire.Secrets
	chatURL  string
	loadURL  string // Ollama's route for loading a model
	model    string
	key      func() string // returns the API key; a function, so that logging this struct cannot leak it
	card     ml.Card
	examples []Example
	*usage
}

var (
	_ ml.External     = (*Model)(nil)
	_ ml.Nameless     = (*Model)(nil)
	_ ml.SendReporter = (*Model)(nil)
)

// usage holds the mutable fields of a Model, which its copies share (see Named).
type usage struct {
	upstream.SendCounter
	tokens   atomic.Int64
	plain    atomic.Bool // the server rejects response_format or temperature, so omit both
	skipLoad atomic.Bool // the server refused Ollama's load request, so don't repeat it
	load     singleflight.Group
	limits   limits
	mu       sync.Mutex  // guards calls
	calls    []time.Time // the time of each call in the last minute
}

// Open returns the language model at a URL such as http://localhost:11434/v1. The API key may be empty. If the server is
// Ollama, Open starts loading the model in the background.
func Open(address, model, key string, o upstream.Options, examples []Example) (*Model, error) {
	base, err := wire.ParseURL(address)
	if err != nil {
		return nil, err
	}
	if model == "" {
		return nil, errors.New("name the language model, such as llama3.2")
	}
	if base.Path == "" {
		base.Path = "/v1"
	}
	m := &Model{
		server:  wire.Endpoint{URL: base, Client: wire.NewClient(o.Machine, base)},
		secrets: wire.NewSecrets(curl.SecretsIn(base)),
		chatURL: wire.WithPathSuffix(*base, "/chat/completions"),
		loadURL: (&url.URL{Scheme: base.Scheme, User: base.User, Host: base.Host, Path: "/api/generate"}).String(),
		model:   model,
		key:     func() string { return strings.TrimSpace(key) },
		card: ml.Card{
			Kind: "llm", Target: o.Target, Labels: o.Labels, Number: o.Number, Columns: o.Columns,
			Asks: wire.RemoteHost(base), PatienceS: 15, MaxRows: rowsPerMinute,
		},
		examples: interleave(examples[:min(len(examples), maxExamples)]),
		usage:    &usage{limits: limits{budget: maxPromptTokens, refusedAlone: math.MaxInt}},
	}
	m.startLoading()
	return m, nil
}

// startLoading asks Ollama to load the model for an hour; other servers refuse this. Loading can take minutes and stops if
// the request is cancelled, so it has its own context. If the model is already loaded, Ollama replies at once.
func (m *Model) startLoading() <-chan singleflight.Result {
	return m.load.DoChan("", func() (any, error) {
		if m.skipLoad.Load() {
			return nil, nil
		}
		ctx, cancel := context.WithTimeout(context.Background(), 15*time.Minute)
		defer cancel()
		err := m.server.Call(ctx, m.loadURL, "", map[string]any{"model": m.model, "keep_alive": "1h"}, &struct{}{})
		_, refused := wire.Refused(err)
		m.skipLoad.Store(refused)
		return nil, err
	})
}

// Card describes the model.
func (m *Model) Card() ml.Card { return m.card }

// Properties implements ml.Declarer.
func (*Model) Properties() ml.Properties {
	return ml.Properties{Concurrency: wire.MaxCalls, MatchesByName: true, NotesAreUsage: true}
}

// Notes returns the model's name and the number of tokens used so far.
func (m *Model) Notes() []string {
	return []string{fmt.Sprintf("%s, used %s tokens", m.model, ml.Thousands(fmt.Sprint(m.tokens.Load())))}
}

// Named implements ml.Nameless.
func (m *Model) Named(team ml.Card) ml.Model {
	named := *m
	named.card = naming.WithNames(m.card, team)
	return &named
}

// Predict asks the language model about each row.
func (m *Model) Predict(ctx context.Context, rows []ml.Row) ([]ml.Prediction, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if !m.card.HasTarget() {
		return nil, errors.New("the language model's classes are unknown: join a team that has them, or use --label-names")
	}
	select {
	case <-m.startLoading():
	case <-ctx.Done():
		return nil, fmt.Errorf("%s is still loading; retry in a minute", m.model)
	}
	if err := m.reserve(len(rows)); err != nil {
		return nil, err
	}
	ctx, stop := m.server.WhileResponsive(wire.WithRateLimitWaitIfTime(ctx, len(rows)))
	defer stop()
	answers := make([]ml.Prediction, len(rows))
	err := contract.InBatches(ctx, answers, 1, func(i, _ int) error {
		question := m.encode(rows[i])
		if len(question) > maxRowBytes {
			answers[i].Abstain = fmt.Sprintf("the row is too long for a language model: %d bytes, and the limit is %d", len(question), maxRowBytes)
			return nil
		}
		text, err := m.ask(ctx, question)
		if errors.Is(err, errRowTooLong) {
			answers[i].Abstain = fmt.Sprintf("%v (%d bytes): raise the server's context size and restart this node, "+
				"or --drop long columns", err, len(question))
			return nil
		}
		if err != nil {
			return err
		}
		if m.card.Number != nil {
			answers[i] = numberIn(text)
		} else if label := findLabel(m.card.Labels, text); label >= 0 {
			answers[i].Label = label
		} else {
			answers[i].Abstain = fmt.Sprintf("the language model returned %.100q, which is not a known class", text)
		}
		if answers[i].Abstain != "" {
			answers[i].Abstain = wire.ErrorFor(ctx, wire.Refuse("%s", answers[i].Abstain)).Error()
		}
		return nil
	})
	for i := range answers {
		answers[i].Abstain = m.secrets.RedactMessage(answers[i].Abstain)
	}
	return answers, m.secrets.RedactError(wire.ErrorFor(ctx, err))
}

// reserve counts rows against the per-minute rate limit, or returns an error if they would exceed it.
func (m *Model) reserve(rows int) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	now := time.Now()
	m.calls = slices.DeleteFunc(m.calls, func(t time.Time) bool { return now.Sub(t) > time.Minute })
	if len(m.calls)+rows > m.card.MaxRows {
		return fmt.Errorf("the language model is limited to %d rows a minute: %d more would exceed that, after %d in the last minute",
			m.card.MaxRows, rows, len(m.calls))
	}
	m.calls = append(m.calls, slices.Repeat([]time.Time{now}, rows)...)
	return nil
}

// ask returns the language model's reply for a row. While the server finds the prompt too long, it retries with fewer
// examples. It returns errRowTooLong if the row does not fit even alone.
func (m *Model) ask(ctx context.Context, row string) (string, error) {
	for {
		budget, refusedAlone := m.limits.current()
		if estimateTokens(m.messages(row, 0)...) >= refusedAlone {
			return "", errRowTooLong
		}
		prompt := m.messages(row, budget)
		text, err := m.complete(ctx, prompt)
		if !isTooLong(err) {
			return text, explain(err)
		}
		m.limits.exclude(prompt)
	}
}

// complete returns the language model's reply to a prompt, without any <think> section.
func (m *Model) complete(ctx context.Context, prompt []chatMessage) (string, error) {
	question := map[string]any{"model": m.model, "messages": prompt}
	plain := m.plain.Load()
	if !plain {
		question["temperature"] = 0
		question["response_format"] = m.schema()
	}
	var reply struct {
		Choices []struct{ Message struct{ Content string } }
		Usage   struct {
			Tokens int64 `json:"total_tokens"`
		}
	}
	if ctx.Err() == nil { // otherwise the request fails before it is sent
		m.Add(rowsIn(prompt))
	}
	err := m.server.Call(ctx, m.chatURL, m.key(), question, &reply)
	status, _ := wire.Refused(err)
	isInvalid := status == http.StatusBadRequest || status == http.StatusUnprocessableEntity
	if isInvalid && !plain && !isTooLong(err) {
		delete(question, "temperature")
		delete(question, "response_format")
		m.Add(rowsIn(prompt))
		if err = m.server.Call(ctx, m.chatURL, m.key(), question, &reply); err == nil {
			m.plain.Store(true)
		}
	}
	m.tokens.Add(reply.Usage.Tokens)
	if err != nil {
		return "", err
	}
	if len(reply.Choices) == 0 {
		return "", nil
	}
	text := reply.Choices[0].Message.Content
	if _, answer, hasThought := strings.Cut(text, "</think>"); hasThought {
		return answer, nil
	}
	return text, nil
}

func explain(err error) error {
	switch status, _ := wire.Refused(err); status {
	case http.StatusUnauthorized:
		return errors.New("the language model's server rejects the API key: check it")
	case http.StatusTooManyRequests:
		return errors.New("the language model's server refuses further requests: the rate limit is reached, or no credit is left")
	}
	return err
}

// schema returns the response_format that restricts the reply to {"label": X}, where X is one of the labels or a number.
func (m *Model) schema() any {
	type object map[string]any
	label := object{"type": "string", "enum": m.card.Labels}
	if m.card.Number != nil {
		label = object{"type": "number"}
	}
	return object{"type": "json_schema", "json_schema": object{"name": "prediction", "strict": true, "schema": object{
		"type":                 "object",
		"properties":           object{"label": label},
		"required":             []string{"label"},
		"additionalProperties": false,
	}}}
}

// findLabel returns the index of the one label that text mentions, or -1 if it mentions none or several.
func findLabel(labels []string, text string) int {
	if start, end := strings.Index(text, "{"), strings.LastIndex(text, "}"); start >= 0 && start < end {
		var reply any
		if json.Unmarshal([]byte(text[start:end+1]), &reply) == nil {
			text = cmp.Or(sniff.LabelIn(reply), text)
		}
	}
	if i := slices.Index(labels, strings.Trim(text, " \n.\"'`*")); i >= 0 {
		return i
	}
	text = words(text)
	found, name := -1, ""
	for i, label := range labels {
		w := words(label)
		inside := w != name && strings.Contains(name, w) // part of the label already found, like "survived" in "not survived"
		if strings.TrimSpace(w) == "" || !strings.Contains(text, w) || inside {
			continue
		}
		if found >= 0 && (w == name || !strings.Contains(w, name)) {
			return -1
		}
		found, name = i, w
	}
	return found
}

// words returns the words of text in lower case, with a space around each.
func words(text string) string {
	isOther := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	return " " + strings.Join(strings.FieldsFunc(strings.ToLower(text), isOther), " ") + " "
}

var digits = regexp.MustCompile(`-?\d[\d,]*(?:\.\d+)?(?:[eE][-+]?\d+)?`)

// numberIn returns the one number in text as a prediction. It abstains if there is none, or several.
func numberIn(text string) ml.Prediction {
	found := digits.FindAllString(text, 2)
	if len(found) == 1 {
		if x, err := strconv.ParseFloat(strings.ReplaceAll(found[0], ",", ""), 64); err == nil {
			return ml.Prediction{Number: x}
		}
	}
	return ml.Prediction{Abstain: fmt.Sprintf("the language model returned %.100q, which is not one number", text)}
}
