package upstream

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"caucus/ml"
)

// gradio posts {"data":[5.1,3.5]} to a function of a Gradio app.
type gradio struct {
	address         *url.URL
	inputs, outputs []gradioComponent
}

// gradioApp holds the parts of a Gradio app's /config response that format detection needs.
type gradioApp struct {
	Mode         string
	Prefix       string `json:"api_prefix"`
	Components   []gradioComponent
	Dependencies []struct {
		Name            any `json:"api_name"` // a string, or false if the function has no API
		Inputs, Outputs []int
		Queue           any // false if the function is not queued
	}
}

type gradioComponent struct {
	ID    int
	Type  string
	Props struct {
		Label                   string
		Choices                 []any // values, or pairs of a name and a value
		Value, Minimum, Maximum any
		TakesOthers             bool `json:"allow_custom_value"`
	}
}

// findGradio returns the request formats to try on a Gradio app, or nil if the server is not one.
func findGradio(ctx context.Context, base endpoint) []candidate {
	var app gradioApp
	_ = base.Call(ctx, base.JoinPath("config").String(), "", nil, &app) // on error, app lists no functions
	for _, d := range app.Dependencies {
		name, _ := d.Name.(string)
		if name == "" || len(d.Inputs) == 0 || len(d.Outputs) == 0 || app.Mode != "interface" && !predictPath.MatchString(name) {
			continue
		}
		var list fields
		inputs, outputs := app.components(d.Inputs), app.components(d.Outputs)
		for _, in := range inputs {
			list = append(list, in.field())
		}
		via := func(route string) candidate {
			return candidate{format: gradio{base.JoinPath(app.Prefix, route, name), inputs, outputs}, columns: list.columns(), fields: list}
		}
		if d.Queue == false {
			return []candidate{via("api")}
		}
		// Only the queue runs a generator to its end, and keeps the app's concurrency limit. Gradio 3 has no such route.
		return []candidate{via("call"), via("api")}
	}
	return nil
}

func (app gradioApp) components(ids []int) (list []gradioComponent) {
	for _, id := range ids[:min(len(ids), 1000)] {
		if i := slices.IndexFunc(app.Components, func(p gradioComponent) bool { return p.ID == id }); i >= 0 {
			list = append(list, app.Components[i])
		}
	}
	return list
}

func (p gradioComponent) field() field {
	s := schema{Default: p.Props.Value, Minimum: p.Props.Minimum, Maximum: p.Props.Maximum}
	s.Type = map[string]any{"textbox": "string", "checkbox": "boolean", "number": "number", "slider": "number"}[p.Type]
	_, s.Enum = p.choices()
	return field{Name: p.Props.Label, Required: true, Schema: s}
}

// choices returns what a radio button or a dropdown shows, and the values that the app wants for it.
func (p gradioComponent) choices() (names []string, values []any) {
	for _, choice := range p.Props.Choices {
		name, value := choice, choice
		if pair, ok := choice.([]any); ok && len(pair) == 2 {
			name, value = pair[0], pair[1]
		}
		names, values = append(names, valueOf(name).String()), append(values, value)
	}
	return names, values
}

// value returns the input's choice that v stands for, or v itself if the input has no choices.
func (p gradioComponent) value(v any) (any, error) {
	names, values := p.choices()
	switch {
	case p.Type == "checkbox" && v == nil:
		return p.Props.Value == true, nil // use the checkbox's default state
	case len(values) == 0 || v == nil:
		return v, nil
	}
	var written []string
	for _, value := range values {
		written = append(written, valueOf(value).String())
	}
	for _, spellings := range [][]string{written, names} {
		if i := ml.MatchLabel(spellings, textOf(v)); i >= 0 {
			return values[i], nil
		}
	}
	if p.Props.TakesOthers {
		return v, nil
	}
	return nil, refuse("%.100s takes %.200s, not %.100q", p.Props.Label, strings.Join(names, ", "), textOf(v))
}

func (gradio) kind() string   { return "gradio" }
func (gradio) batchSize() int { return 1 }

func (g gradio) ask(ctx context.Context, base endpoint, b batch) ([]any, error) {
	if len(b.rows[0]) != len(g.inputs) {
		return nil, refuse("the Gradio app has %d inputs, not %d", len(g.inputs), len(b.rows[0]))
	}
	values := make([]any, len(b.rows[0]))
	for i, v := range b.rows[0] {
		var err error
		if values[i], err = g.inputs[i].value(v); err != nil {
			return nil, err
		}
	}
	var reply struct {
		Data  json.RawMessage
		Event string `json:"event_id"`
	}
	err := base.Call(ctx, g.address.String(), "", map[string]any{"data": values}, &reply)
	if err == nil && reply.Event != "" { // since Gradio 4, requests are queued and the result is fetched separately
		reply.Data, err = g.result(ctx, base, reply.Event)
	}
	data, _ := decode(reply.Data).([]any)
	if err != nil || len(data) == 0 {
		return nil, cmp.Or(err, refuse("the Gradio app returned no prediction"))
	}
	outputs := make([]output, min(len(data), 100))
	for i := range outputs {
		if label, ok := data[i].(map[string]any); ok && label["confidences"] != nil { // the output is a gr.Label
			label["probabilities"] = label["confidences"]
		}
		outputs[i].value = data[i]
		if i < len(g.outputs) {
			outputs[i].name = g.outputs[i].Props.Label
		}
	}
	return []any{outputs}, nil
}

var lastEvent = regexp.MustCompile(`(?m)^event: (complete|error)\s+data: (.*)`)

// result waits for the outputs of the queued request with this event ID.
func (g gradio) result(ctx context.Context, base endpoint, event string) (json.RawMessage, error) {
	events, err := base.send(ctx, g.address.JoinPath(url.PathEscape(event)).String(), "", nil)
	last := lastEvent.FindSubmatch(events)
	if last == nil {
		return nil, err
	}
	if string(last[1]) == "error" {
		words := cmp.Or(errorMessage(last[2]), "its own terminal shows the error")
		return nil, &refusal{status: http.StatusInternalServerError, reason: "the Gradio app fails: " + words, kind: explained}
	}
	return last[2], nil
}
