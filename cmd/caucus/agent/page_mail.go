package agent

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	"caucus/node/export"
)

// mailed returns the absolute paths of teammates' model files (--with), and a unique name for each in the web UI.
func (p *plan) mailed() (paths, names []string) {
	names = []string{}
	for _, path := range p.Settings.With {
		absolute, _ := filepath.Abs(path) // fails only without a working directory
		name := filepath.Base(path)
		for n := 2; slices.Contains(names, name); n++ {
			name = fmt.Sprintf("%s (%d)", filepath.Base(path), n)
		}
		paths = append(paths, cmp.Or(absolute, path))
		names = append(names, name)
	}
	return paths, names
}

// mailedPaths converts file names from the web UI into the value of --with. Each name is an upload, or a file already in --with.
func (h *runner) mailedPaths(names []string) (_ []string, err error) {
	usedPaths, usedNames := h.plan.mailed()
	paths := make([]string, len(names))
	for i, name := range names {
		if used := slices.Index(usedNames, name); used >= 0 {
			paths[i] = usedPaths[used]
		} else if paths[i], err = h.files.Path(name); err != nil {
			return nil, err
		}
	}
	return paths, nil
}

// switchTexts returns the web UI's explanation of each entry in switches. With --answers, "lend" gets another text,
// since teammates then get the model's predictions and not the model.
func (p *plan) switchTexts() map[string]string {
	texts := maps.Clone(switches)
	texts["send-rows"] = p.config.SampleDisclosure()
	if p.Settings.Answers == "" {
		return texts
	}
	texts["lend"] = fmt.Sprintf("Each teammate gets your model's predictions for the rows of %s, but not the model, and may keep them. "+
		"Whoever guesses a row can confirm it, and read its prediction.", filepath.Base(p.Settings.Answers))
	if p.Settings.ID != "" {
		texts["lend"] += " Guessing its " + p.Settings.ID + " is enough."
	}
	if err := export.CheckGuessing(p.config.Switches, p.Settings.AllowGuessing); err != nil {
		texts["lend"] = "Nothing is lent: " + err.Error()
	}
	return texts
}
