package formats

import (
	"context"
	"slices"

	"caucus/node/model/upstream/wire"
)

// gradioApp holds the parts of a Gradio app's /config response that format detection needs.
type gradioApp struct {
	Mode         string
	Prefix       string `json:"api_prefix"`
	Components   []wire.GradioComponent
	Dependencies []struct {
		Name            any `json:"api_name"` // a string, or false if the function has no API
		Inputs, Outputs []int
		Queue           any // false if the function is not queued
	}
}

// gradio returns the request formats to try on a Gradio app, or nil if the server is not one.
func (m Metadata) gradio(ctx context.Context) []Candidate {
	var app gradioApp
	_ = m.fetch(ctx, m.Server.JoinPath("config").String(), nil, &app) // on error, app lists no functions
	for _, d := range app.Dependencies {
		name, _ := d.Name.(string)
		isCallable := name != "" && len(d.Inputs) > 0 && len(d.Outputs) > 0
		predicts := app.Mode == "interface" || predictPath.MatchString(name)
		if !isCallable || !predicts {
			continue
		}
		var list Fields
		inputs, outputs := app.components(d.Inputs), app.components(d.Outputs)
		for _, in := range inputs {
			list = append(list, gradioField(in))
		}
		via := func(route string) Candidate {
			format := wire.Gradio{Address: m.Server.JoinPath(app.Prefix, route, name), Inputs: inputs, Outputs: outputs}
			return Candidate{Format: format, Columns: list.columns(), Fields: list}
		}
		if d.Queue == false {
			return []Candidate{via("api")}
		}
		// Only the queue runs a generator to its end, and keeps the app's concurrency limit. Gradio 3 has no such route.
		return []Candidate{via("call"), via("api")}
	}
	return nil
}

func (app gradioApp) components(ids []int) (list []wire.GradioComponent) {
	for _, id := range ids[:min(len(ids), 1000)] {
		if i := slices.IndexFunc(app.Components, func(p wire.GradioComponent) bool { return p.ID == id }); i >= 0 {
			list = append(list, app.Components[i])
		}
	}
	return list
}

func gradioField(p wire.GradioComponent) Field {
	s := schema{Default: p.Props.Value, Minimum: p.Props.Minimum, Maximum: p.Props.Maximum}
	s.Type = map[string]any{"textbox": "string", "checkbox": "boolean", "number": "number", "slider": "number"}[p.Type]
	_, s.Enum = p.Choices()
	return Field{Name: p.Props.Label, Required: true, Schema: s}
}
