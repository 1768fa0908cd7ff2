package api

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
)

// MaxIgnored limits the notes about ignored parts of one request.
const MaxIgnored = 8

// A jsonType is recognised by the first byte of a value.
type jsonType struct{ firstBytes, name string }

var jsonBool = jsonType{"tfn", "true or false"}

// laterFields are fields that earlier releases ignored, so their clients may send any value for another purpose. Fields
// that keep data from leaving are not listed: a mistake in those must fail.
var laterFields = map[string]jsonType{
	"weights":   {"{n", `an object with a number for each member's name, such as {"knn": 2}`},
	"originals": {"{[n", "a row"},
	"live":      jsonBool,
	"patient":   jsonBool,
	"show":      jsonBool,
	"why":       jsonBool,
}

// IgnoreStray returns a note for each field of a JSON body that has no effect on a request of type T. If such a field
// would make the request invalid, it also returns the body without that field. Otherwise cleaned is nil.
func IgnoreStray[T any](body []byte) (cleaned []byte, notes []string) {
	var fields map[string]json.RawMessage
	if json.Unmarshal(body, &fields) != nil {
		return nil, nil // parsing the request reports it
	}
	known := fieldNames[T]()
	names := slices.Sorted(maps.Keys(fields))
	for _, name := range names {
		key := strings.ToLower(name) // as in encoding/json
		wanted, isLater := laterFields[key]
		switch {
		case !slices.Contains(known, key):
			if len(notes) < MaxIgnored {
				notes = append(notes, fmt.Sprintf("%.40q was ignored: this request has no such option. /docs lists them", name))
			}
		case isLater && !strings.Contains(wanted.firstBytes, string(fields[name][:1])):
			notes = append(notes, fmt.Sprintf("%q was ignored: as an option, it must be %s", name, wanted.name))
			delete(fields, name)
		}
	}
	if len(fields) < len(names) {
		cleaned, _ = json.Marshal(fields) // cannot fail: all values are valid JSON
	}
	return cleaned, notes
}

// fieldNames returns the JSON names of the fields of a struct.
func fieldNames[T any]() (names []string) {
	for _, f := range reflect.VisibleFields(reflect.TypeFor[T]()) {
		if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); name != "" && name != "-" {
			names = append(names, name)
		}
	}
	return names
}

var optionNames = fieldNames[Options]()

// IsOption reports whether name is that of a field of Options.
func IsOption(name string) bool { return slices.Contains(optionNames, name) }

// IgnoredNote returns the note for a name without effect in a URL or a form, or among the values of a row.
func IgnoredNote(name string) string {
	if IsOption(name) {
		return fmt.Sprintf(`%q was ignored: send this option in a JSON body, as in {"features": {...}, %[1]q: ...}`, name)
	}
	return fmt.Sprintf("%.40q was ignored: it is neither part of the row nor an option", name)
}
