package migrate

import (
	"maps"
	"slices"
)

// invertNameBindings converts the nodes of --labels-from and --trust from a map of names to keys, as saved up to 0.11.0,
// to a map of keys to names.
func invertNameBindings(f *folder) {
	for _, file := range []string{"teachers.json", "trusted.json"} {
		var keys map[string]string
		if !f.readJSON(file, &keys) || len(keys) == 0 {
			continue
		}
		names := map[string][]string{}
		for _, name := range slices.Sorted(maps.Keys(keys)) {
			names[keys[name]] = append(names[keys[name]], name)
		}
		f.writeJSON(file, names)
	}
}
