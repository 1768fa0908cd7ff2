package wire

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"regexp"
	"strings"

	"caucus/ml"
)

// Gradio posts {"data":[5.1,3.5]} to a function of a Gradio app.
type Gradio struct {
	Address         *url.URL
	Inputs, Outputs []GradioComponent
}

// A GradioComponent is an input or output, as the app describes it at /config.
type GradioComponent struct {
	ID    int
	Type  string
	Props struct {
		Label                   string
		Choices                 []any // values, or pairs of a name and a value
		Value, Minimum, Maximum any
		TakesOthers             bool `json:"allow_custom_value"`
	}
}

// Choices returns what a radio button or a dropdown shows, and the values that the app wants for it.
func (p GradioComponent) Choices() (names []string, values []any) {
	for _, choice := range p.Props.Choices {
		name, value := choice, choice
		if pair, ok := choice.([]any); ok && len(pair) == 2 {
			name, value = pair[0], pair[1]
		}
		names, values = append(names, ValueOf(name).String()), append(values, value)
	}
	return names, values
}

// value returns the input's choice that v stands for, or v itself if the input has no choices.
func (p GradioComponent) value(v any) (any, error) {
	names, values := p.Choices()
	switch {
	case p.Type == "checkbox" && v == nil:
		return p.Props.Value == true, nil // use the checkbox's default state
	case len(values) == 0 || v == nil:
		return v, nil
	}
	var written []string
	for _, value := range values {
		written = append(written, ValueOf(value).String())
	}
	for _, spellings := range [][]string{written, names} {
		if i := ml.MatchLabel(spellings, TextOf(v)); i >= 0 {
			return values[i], nil
		}
	}
	if p.Props.TakesOthers {
		return v, nil
	}
	return nil, RefusePublicly("%.100s takes %.200s, not %.100q", p.Props.Label, strings.Join(names, ", "), TextOf(v))
}

// Kind implements Format.
func (Gradio) Kind() string { return "gradio" }

// BatchSize implements Format.
func (Gradio) BatchSize() int { return 1 }

// Traits implements Format.
func (Gradio) Traits() Traits { return Traits{} }

// Ask implements Format.
func (g Gradio) Ask(ctx context.Context, base Endpoint, b Batch) ([]Reply, error) {
	if len(b.Rows[0]) != len(g.Inputs) {
		return nil, RefusePublicly("the Gradio app has %d inputs, not %d", len(g.Inputs), len(b.Rows[0]))
	}
	values := make([]any, len(b.Rows[0]))
	for i, v := range b.Rows[0] {
		var err error
		if values[i], err = g.Inputs[i].value(v); err != nil {
			return nil, err
		}
	}
	var reply struct {
		Data  json.RawMessage
		Event string `json:"event_id"`
	}
	err := base.Call(ctx, g.Address.String(), "", map[string]any{"data": values}, &reply)
	if err == nil && reply.Event != "" { // since Gradio 4, requests are queued and the result is fetched separately
		reply.Data, err = g.result(ctx, base, reply.Event)
	}
	data, _ := Decode(reply.Data).([]any)
	if err != nil || len(data) == 0 {
		return nil, cmp.Or(err, RefusePublicly("the Gradio app returned no prediction"))
	}
	outputs := make([]Output, min(len(data), 100))
	for i := range outputs {
		if label, ok := data[i].(map[string]any); ok && label["confidences"] != nil { // the output is a gr.Label
			label["probabilities"] = label["confidences"]
		}
		if i < len(g.Outputs) {
			outputs[i].Name = g.Outputs[i].Props.Label
		}
	}
	return []Reply{{Value: map[string]any{"data": data}, Outputs: outputs}}, nil
}

var lastEvent = regexp.MustCompile(`(?m)^event: (complete|error)\s+data: (.*)`)

// result waits for the outputs of the queued request with this event ID.
func (g Gradio) result(ctx context.Context, base Endpoint, event string) (json.RawMessage, error) {
	events, err := base.Send(ctx, g.Address.JoinPath(url.PathEscape(event)).String(), "", nil)
	last := lastEvent.FindSubmatch(events)
	if last == nil {
		return nil, err
	}
	if string(last[1]) == "error" {
		words := cmp.Or(errorMessage(last[2]), "its own terminal shows the error")
		return nil, &Refusal{Status: http.StatusInternalServerError, Reason: "the Gradio app fails: " + words, Kind: Explained}
	}
	return last[2], nil
}
