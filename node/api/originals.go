package api

import "caucus/ml"

// originals returns a row of the same shape with the original text of each value that has one, or nil if none has. In JSON, a
// row itself has only the parsed values.
func (f Features) originals() *Features {
	out, found := Features{List: make(ml.Row, len(f.List))}, false
	for j, v := range f.List {
		if v.HasOriginal() {
			out.List[j], found = ml.Text(v.Original()), true
		}
	}
	if f.ByName != nil {
		out.ByName = map[string]ml.Value{}
	}
	for name, v := range f.ByName {
		if v.HasOriginal() {
			out.ByName[name], found = ml.Text(v.Original()), true
		}
	}
	if !found {
		return nil
	}
	return &out
}

// SetOriginals gives the values of f the original texts that came with a request. originals may be nil.
func (f Features) SetOriginals(originals *Features) {
	if originals == nil {
		return
	}
	for j, v := range f.List {
		if text, ok := originals.List.At(j).Text(); ok {
			f.List[j] = v.WithOriginal(text)
		}
	}
	for name, v := range f.ByName {
		if text, ok := originals.ByName[name].Text(); ok {
			f.ByName[name] = v.WithOriginal(text)
		}
	}
}
