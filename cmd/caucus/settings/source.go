package settings

import (
	"reflect"
	"slices"
)

// A Source says where a value comes from. It is empty for an omitted setting. Sources are saved, and shown by
// "caucus set".
type Source string

// The sources of a value.
const (
	FromFlag        Source = "command line"
	FromEnvironment Source = "environment"
	FromFile        Source = "config file"
	FromSet         Source = "set" // "caucus set", node.set or the web UI
	FromShare       Source = "share"
	FromInvitation  Source = "invitation"
	FromOtherNode   Source = "other node" // one of the user's, with the same table or name
	FromLastStart   Source = "saved"      // the first source is unknown, or gone
	Implied         Source = "default"    // Caucus has chosen the value, and chooses again at the next start
)

// Defaults returns the default values, all marked as omitted.
func Defaults() (s Settings) {
	for _, k := range allKeys {
		if text := k.Default(); text != "" {
			_ = s.Parse(k, "", text) // a test checks the defaults
		}
	}
	return s
}

// Source returns where a setting comes from.
func (s Settings) Source(k Key) Source { return s.sources[k.index()] }

// Has reports whether s states a setting, even as false or empty.
func (s Settings) Has(k Key) bool { return s.Source(k) != "" }

// Keys returns the settings that s states.
func (s Settings) Keys() (keys []Key) {
	for i, k := range allKeys {
		if s.sources[i] != "" {
			keys = append(keys, k)
		}
	}
	return keys
}

// IsEmpty reports whether s states nothing.
func (s Settings) IsEmpty() bool { return s.sources == [maxSettings]Source{} }

// Value returns the field of a setting.
func (s *Settings) Value(k Key) reflect.Value { return reflect.ValueOf(s).Elem().Field(k.index()) }

// Stating returns s with a source for the keys. Assigning a field does not state it.
func (s Settings) Stating(source Source, keys ...Key) Settings {
	for _, k := range keys {
		s.sources[k.index()] = source
	}
	return s
}

// Merge returns s, overridden by all that other states. The result shares their lists, so nobody may edit a list in place.
func (s Settings) Merge(other Settings) Settings {
	for _, k := range other.Keys() {
		s.take(&other, k)
	}
	return s
}

// Only returns s with all other settings omitted.
func (s Settings) Only(keys ...Key) (only Settings) {
	for _, k := range keys {
		only.take(&s, k)
	}
	return only
}

// Without returns s with some settings omitted, and zero.
func (s Settings) Without(keys ...Key) Settings {
	var omitted Settings
	for _, k := range keys {
		s.take(&omitted, k)
	}
	return s
}

// Where returns the stated settings that pass a test.
func (s Settings) Where(keep func(Key) bool) Settings {
	return s.Only(slices.DeleteFunc(s.Keys(), func(k Key) bool { return !keep(k) })...)
}

func (s *Settings) take(from *Settings, k Key) {
	s.Value(k).Set(from.Value(k))
	s.sources[k.index()] = from.Source(k)
	switch k {
	case Upstream:
		s.app = from.app
	case Drop:
		s.emptiesDrop = from.emptiesDrop
	}
}

// Reset returns the change that sets all settings of s to their defaults.
func (s Settings) Reset() Settings {
	return Defaults().Only(s.Keys()...).Stating(FromFlag, s.Keys()...)
}

// IsOn reports whether s states another value than the default.
func (s Settings) IsOn(k Key) bool {
	if k.IsBool() && k.Default() == "" {
		return s.Has(k) && reflect.ValueOf(s).Field(k.index()).Bool()
	}
	return s.Has(k) && s.Text(k) != k.Default()
}

// Differences returns those of the keys that have another effect in other.
func (s Settings) Differences(other Settings, keys ...Key) []Key {
	return slices.DeleteFunc(slices.Clone(keys), func(k Key) bool { return s.agrees(other, k) })
}
