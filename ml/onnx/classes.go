package onnx

import (
	"strings"
	"unicode"
)

// inClassOrder orders names as the classes, if each is one of them or a unique prefix of one. Otherwise they keep their
// order. Only words match, since the names 1, 2 and 3 may well stand for the classes 0, 1 and 2.
func inClassOrder(given, classes []string) []string {
	names := given
	isEqual := func(class, name string) bool { return class == name }
	hasPrefix := func(class, name string) bool { return strings.HasPrefix(strings.ToLower(class), strings.ToLower(name)) }
	ordered := make([]string, len(classes))
	for _, fits := range []func(class, name string) bool{isEqual, strings.EqualFold, hasPrefix} {
		var left []string
		for _, name := range names {
			var found []int
			for i, class := range classes {
				if ordered[i] == "" && fits(class, name) {
					found = append(found, i)
				}
			}
			if len(found) == 1 && strings.ContainsFunc(name, unicode.IsLetter) {
				ordered[found[0]] = name
			} else {
				left = append(left, name)
			}
		}
		names = left
	}
	if names != nil {
		return given
	}
	return ordered
}
