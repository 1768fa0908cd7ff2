package describe

import (
	"cmp"
	"fmt"
	"strings"

	"caucus/ml/algorithms"
	"caucus/ml/train"
	"caucus/node/api"
)

// Kinds describes each model type and its hyperparameters, for the web UI and for KindsHelp.
func Kinds() []api.ModelKind {
	kinds := []api.ModelKind{{Name: train.Auto, About: "a weighted blend of linear, randforest and boost", Params: []api.ModelParam{}}}
	for _, name := range algorithms.Kinds() {
		about, params := algorithms.About(name)
		kind := api.ModelKind{Name: name, About: about, Params: []api.ModelParam{}}
		for _, param := range params {
			kind.Params = append(kind.Params, api.ModelParam(param))
		}
		kinds = append(kinds, kind)
	}
	return kinds
}

// KindsHelp returns Kinds as text for the help of a command.
func KindsHelp() string {
	var text strings.Builder
	for _, kind := range Kinds() {
		fmt.Fprintf(&text, "\n  %s: %s\n", kind.Name, kind.About)
		for _, param := range kind.Params {
			fmt.Fprintf(&text, "    %s (default: %s)\n      %s\n", param.Name, cmp.Or(param.Default, "automatic"), param.About)
		}
	}
	return text.String()
}
