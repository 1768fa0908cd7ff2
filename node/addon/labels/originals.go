package labels

import (
	"encoding/json"
	"maps"

	"caucus/ml"
)

// rowJSON is a Row as it is stored and sent.
type rowJSON struct {
	Features  map[string]ml.Value `json:"features"`
	Label     string              `json:"label"`
	Originals map[string]string   `json:"originals,omitempty"`
}

// MarshalJSON writes the parsed values, and their originals beside them.
func (r Row) MarshalJSON() ([]byte, error) {
	return json.Marshal(rowJSON{Features: r.known(), Label: r.Label, Originals: r.Originals()})
}

// UnmarshalJSON reads what MarshalJSON writes.
func (r *Row) UnmarshalJSON(b []byte) error {
	var stored rowJSON
	if err := json.Unmarshal(b, &stored); err != nil {
		return err
	}
	*r = stored.row()
	return nil
}

func (stored rowJSON) row() Row {
	if stored.Features != nil {
		for name, text := range stored.Originals {
			stored.Features[name] = stored.Features[name].WithOriginal(text)
		}
	}
	return Row{Features: stored.Features, Label: stored.Label}
}

// Originals returns the original text of each feature that has one, or nil.
func (r Row) Originals() (originals map[string]string) {
	for name, v := range r.Features {
		if !v.HasOriginal() {
			continue
		}
		if originals == nil {
			originals = map[string]string{}
		}
		originals[name] = v.Original()
	}
	return originals
}

// known returns the features without cells such as NA, which are there only for their original text.
func (r Row) known() map[string]ml.Value {
	known := maps.Clone(r.Features)
	maps.DeleteFunc(known, func(_ string, v ml.Value) bool { return v.IsUnknown() && v.HasOriginal() })
	return known
}
