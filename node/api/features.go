package api

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"

	"caucus/ml"
)

// Features is one row as people give it: a list in the order of the asked node's columns, or
// values by the name of the column.
type Features struct {
	List   ml.Row
	ByName map[string]ml.Value
}

// MarshalJSON writes a list or an object.
func (f Features) MarshalJSON() ([]byte, error) {
	if f.ByName != nil {
		return json.Marshal(f.ByName)
	}
	return json.Marshal(append(ml.Row{}, f.List...)) // never null
}

// UnmarshalJSON reads a list or an object.
func (f *Features) UnmarshalJSON(b []byte) error {
	switch b = bytes.TrimSpace(b); b[0] {
	case '[':
		return json.Unmarshal(b, &f.List)
	case '{':
		err := json.Unmarshal(b, &f.ByName)
		var lists map[string][]ml.Value // R writes a value as a list of one
		if err == nil || json.Unmarshal(b, &lists) != nil {
			return err
		}
		f.ByName = make(map[string]ml.Value, len(lists))
		for name, list := range lists {
			if len(list) != 1 {
				return fmt.Errorf("%.40q has %d values, and a row has one. Send many rows as a list of them", name, len(list))
			}
			f.ByName[name] = list[0]
		}
		return nil
	}
	return errors.New(`features are a list such as [5.1, 3.5, 1.4, 0.2], or an object such as {"Age": 29}`)
}
