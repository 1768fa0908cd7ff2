package sniff

import (
	"maps"
	"slices"

	"caucus/ml"
	"caucus/node/model/upstream/contract"
)

// EchoedDefaults finds the features that vary in the rows, while the replies repeat them in another spelling with one
// value: AREA is sent, and each reply has "area":0. It maps their names to those in the replies. names has the name
// under which each value of a row was sent.
func EchoedDefaults(samples []Sample, names []string) map[string]string {
	if len(samples) < 2 || len(names) != len(samples[0].Row) {
		return nil
	}
	var root place
	for _, s := range samples {
		root.values = append(root.values, s.Reply.Value)
	}
	e := echoes{samples: samples, names: names}
	found := e.defaultsIn(root)
	maps.DeleteFunc(found, func(_, key string) bool { return isMetadataKey(key) })
	for _, key := range keysOf(root) {
		// An inner object must repeat some input, since it may as well have the feature importances.
		if inner := root.member(key, unnamed); e.repeatsInput(inner) {
			maps.Copy(found, e.defaultsIn(inner))
		}
	}
	return found
}

// echoes compares the objects in replies with the rows that were sent.
type echoes struct {
	samples []Sample
	names   []string
}

func (e echoes) defaultsIn(object place) map[string]string {
	found := map[string]string{}
	for _, key := range keysOf(object) {
		j, replied := e.field(object, key)
		if j >= 0 && key != e.names[j] && !differ(replied) && differ(e.sent(j)) {
			found[e.names[j]] = key
		}
	}
	return found
}

func (e echoes) repeatsInput(object place) bool {
	return slices.ContainsFunc(keysOf(object), func(key string) bool {
		j, replied := e.field(object, key)
		return j >= 0 && differ(replied) && slices.Equal(replied, e.sent(j))
	})
}

// field returns the index of the feature that a key names, and its value in each reply. The index is -1 unless all
// replies have such a value.
func (e echoes) field(object place, key string) (feature int, replied []string) {
	for _, value := range object.member(key, unnamed).values {
		if text := contract.Scalar(value); text != "" {
			replied = append(replied, ml.Parse(text).String())
		}
	}
	if len(replied) < len(e.samples) {
		return -1, nil
	}
	return ml.FindName(e.names, key), replied
}

func (e echoes) sent(feature int) (values []string) {
	for _, s := range e.samples {
		values = append(values, s.Row.At(feature).String())
	}
	return values
}

// keysOf returns the first keys of the first object at a place.
func keysOf(p place) []string {
	objects := ofType[map[string]any](p.values)
	if objects == nil {
		return nil
	}
	keys := slices.Sorted(maps.Keys(objects[0]))
	return keys[:min(len(keys), maxValues)]
}

func differ(values []string) bool { return len(slices.Compact(slices.Clone(values))) > 1 }
