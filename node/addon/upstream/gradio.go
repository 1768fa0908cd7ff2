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
	inputs  []gradioPart
}

// gradioApp is what matters of /config.
type gradioApp struct {
	Mode         string
	Prefix       string `json:"api_prefix"`
	Components   []gradioPart
	Dependencies []struct {
		Name            any `json:"api_name"` // or false
		Inputs, Outputs []int
	}
}

type gradioPart struct {
	ID    int
	Type  string
	Props struct {
		Label                   string
		Choices                 []any // values, or pairs of a name and a value
		Value, Minimum, Maximum any
		TakesOthers             bool `json:"allow_custom_value"`
	}
}

// findGradio returns the ways to ask the function of a Gradio app that predicts; none for another server.
func findGradio(ctx context.Context, base site) []guess {
	var app gradioApp
	_ = base.Call(ctx, base.JoinPath("config").String(), "", nil, &app) // else it has no functions
	for _, d := range app.Dependencies {
		name, _ := d.Name.(string)
		if name == "" || len(d.Inputs) == 0 || len(d.Outputs) == 0 || app.Mode != "interface" && !predicts.MatchString(name) {
			continue
		}
		var list fields
		var inputs []gradioPart
		for _, id := range d.Inputs[:min(len(d.Inputs), 1000)] {
			if i := slices.IndexFunc(app.Components, func(p gradioPart) bool { return p.ID == id }); i >= 0 {
				list, inputs = append(list, app.Components[i].field()), append(inputs, app.Components[i])
			}
		}
		return []guess{
			{format: gradio{base.JoinPath(app.Prefix, "api", name), inputs}, columns: list.columns(), fields: list},
			{format: gradio{base.JoinPath(app.Prefix, "call", name), inputs}, columns: list.columns(), fields: list},
		}
	}
	return nil
}

func (p gradioPart) field() field {
	s := schema{Default: p.Props.Value, Minimum: p.Props.Minimum, Maximum: p.Props.Maximum}
	s.Type = cmp.Or(map[string]string{"textbox": "string", "checkbox": "boolean"}[p.Type], "number")
	_, s.Enum = p.choices()
	return field{Name: p.Props.Label, Required: true, Schema: s}
}

// choices returns what a radio button or a dropdown shows, and the values that the app wants for it.
func (p gradioPart) choices() (names []string, values []any) {
	for _, choice := range p.Props.Choices {
		name, value := choice, choice
		if pair, ok := choice.([]any); ok && len(pair) == 2 {
			name, value = pair[0], pair[1]
		}
		names, values = append(names, valueOf(name).String()), append(values, value)
	}
	return names, values
}

// ticked has the usual ways to write yes and no.
var ticked = map[string]bool{
	"1": true, "true": true, "t": true, "yes": true, "y": true, "on": true,
	"0": false, "false": false, "f": false, "no": false, "n": false, "off": false,
}

// value returns v as the input takes it. Gradio passes on or refuses all else, and for Python the text False is true.
func (p gradioPart) value(v ml.Value) (any, error) {
	names, values := p.choices()
	switch {
	case p.Type == "checkbox" && v.IsUnknown():
		return p.Props.Value == true, nil // as if nobody had touched it
	case p.Type == "checkbox":
		if yes, ok := ticked[ml.LabelKey(v.String())]; ok {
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

func (gradio) kind() string { return "gradio" }
func (gradio) most() int    { return 1 }

func (g gradio) ask(ctx context.Context, base site, rows []ml.Row) ([]any, error) {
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
	if err == nil && reply.Event != "" { // since version 4, questions wait in a queue
		reply.Data, err = g.result(ctx, base, reply.Event)
	}
	if err != nil || len(reply.Data) == 0 {
		return nil, cmp.Or(err, refuse("the Gradio app answers without a prediction"))
	}
	if label, ok := reply.Data[0].(map[string]any); ok && label["confidences"] != nil { // of gr.Label
		label["probabilities"] = label["confidences"]
	}
	return reply.Data[:1], nil
}

var lastEvent = regexp.MustCompile(`(?m)^event: (complete|error)\s+data: (.*)`)

// result waits for the outputs of a question in the queue.
func (g gradio) result(ctx context.Context, base site, event string) ([]any, error) {
	events, err := base.send(ctx, g.address.JoinPath(url.PathEscape(event)).String(), "", nil)
	last := lastEvent.FindSubmatch(events)
	if last == nil {
		return nil, err
	}
	if string(last[1]) == "error" {
		words := cmp.Or(complaint(last[2]), "its own terminal shows the error")
		return nil, &refusal{status: http.StatusInternalServerError, reason: "the Gradio app fails: " + words, telling: inWords}
	}
	outputs, _ := decode(last[2]).([]any)
	return outputs, nil
}
