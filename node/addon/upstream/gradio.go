package upstream

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"caucus/ml"
)

// gradio posts {"data":[5.1,3.5]} to a function of a Gradio app.
type gradio struct {
	address *url.URL
	inputs  []gradioComponent
}

// gradioApp holds the parts of a Gradio app's /config response that format detection needs.
type gradioApp struct {
	Mode         string
	Prefix       string `json:"api_prefix"`
	Components   []gradioComponent
	Dependencies []struct {
		Name            any `json:"api_name"` // a string, or false if the function has no API
		Inputs, Outputs []int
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
		var inputs []gradioComponent
		for _, id := range d.Inputs[:min(len(d.Inputs), 1000)] {
			if i := slices.IndexFunc(app.Components, func(p gradioComponent) bool { return p.ID == id }); i >= 0 {
				list, inputs = append(list, app.Components[i].field()), append(inputs, app.Components[i])
			}
		}
		return []candidate{
			{format: gradio{base.JoinPath(app.Prefix, "api", name), inputs}, columns: list.columns(), fields: list},
			{format: gradio{base.JoinPath(app.Prefix, "call", name), inputs}, columns: list.columns(), fields: list},
		}
	}
	return nil
}

func (p gradioComponent) field() field {
	s := schema{Default: p.Props.Value, Minimum: p.Props.Minimum, Maximum: p.Props.Maximum}
	s.Type = cmp.Or(map[string]string{"textbox": "string", "checkbox": "boolean"}[p.Type], "number")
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

// checkboxValues maps common spellings of yes and no to a checkbox state.
var checkboxValues = map[string]bool{
	"1": true, "true": true, "t": true, "yes": true, "y": true, "on": true,
	"0": false, "false": false, "f": false, "no": false, "n": false, "off": false,
}

// value converts v to the type that the input expects. Gradio does not convert, and in Python the string "False" is true.
func (p gradioComponent) value(v ml.Value) (any, error) {
	names, values := p.choices()
	switch {
	case p.Type == "checkbox" && v.IsUnknown():
		return p.Props.Value == true, nil // use the checkbox's default state
	case p.Type == "checkbox":
		if yes, ok := checkboxValues[ml.LabelKey(v.String())]; ok {
			return yes, nil
		}
		return nil, refuse("%.100s takes yes or no, not %.100q", p.Props.Label, v)
	case len(values) == 0 || v.IsUnknown():
		return v, nil
	}
	var written []string
	for _, value := range values {
		written = append(written, valueOf(value).String())
	}
	for _, spellings := range [][]string{written, names} {
		if i := ml.MatchLabel(spellings, v.String()); i >= 0 {
			return values[i], nil
		}
	}
	if p.Props.TakesOthers {
		return v, nil
	}
	return nil, refuse("%.100s takes %.200s, not %.100q", p.Props.Label, strings.Join(names, ", "), v)
}

func (gradio) kind() string   { return "gradio" }
func (gradio) batchSize() int { return 1 }

func (g gradio) ask(ctx context.Context, base endpoint, rows []ml.Row) ([]any, error) {
	if len(rows[0]) != len(g.inputs) {
		return nil, refuse("the Gradio app has %d inputs, not %d", len(g.inputs), len(rows[0]))
	}
	values := make([]any, len(rows[0]))
	for i, v := range rows[0] {
		var err error
		if values[i], err = g.inputs[i].value(v); err != nil {
			return nil, err
		}
	}
	var reply struct {
		Data  []any
		Event string `json:"event_id"`
	}
	err := base.Call(ctx, g.address.String(), "", map[string]any{"data": values}, &reply)
	if err == nil && reply.Event != "" { // since Gradio 4, requests are queued and the result is fetched separately
		reply.Data, err = g.result(ctx, base, reply.Event)
	}
	if err != nil || len(reply.Data) == 0 {
		return nil, cmp.Or(err, refuse("the Gradio app answers without a prediction"))
	}
	if label, ok := reply.Data[0].(map[string]any); ok && label["confidences"] != nil { // the output is a gr.Label
		label["probabilities"] = label["confidences"]
	}
	return reply.Data[:1], nil
}

var lastEvent = regexp.MustCompile(`(?m)^event: (complete|error)\s+data: (.*)`)

// result waits for the outputs of the queued request with this event ID.
func (g gradio) result(ctx context.Context, base endpoint, event string) ([]any, error) {
	events, err := base.send(ctx, g.address.JoinPath(url.PathEscape(event)).String(), "", nil)
	last := lastEvent.FindSubmatch(events)
	if last == nil {
		return nil, err
	}
	if string(last[1]) == "error" {
		words := cmp.Or(errorMessage(last[2]), "its own terminal shows the error")
		return nil, &refusal{status: http.StatusInternalServerError, reason: "the Gradio app fails: " + words, kind: explained}
	}
	outputs, _ := decode(last[2]).([]any)
	return outputs, nil
}
