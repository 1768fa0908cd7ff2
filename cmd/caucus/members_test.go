package main

import (
	"strings"
	"testing"

	"caucus/node/api"
)

// In a class, all may begin with the same model.
func TestOneNoteForAllCopiesOfAModel(t *testing.T) {
	notes := memberNotes(api.Members{Members: []api.Member{
		{Name: "ana", CopyOf: "cy"}, {Name: "ben", CopyOf: "eve"}, {Name: "cy", CopyOf: "dan"}, {Name: "dan", CopyOf: "fay"}, {Name: "eve"}, {Name: "fay"},
	}})
	if len(notes) != 2 || !strings.HasPrefix(notes[0], "ana, cy and others are copies") || !strings.HasPrefix(notes[1], "ben and eve are copies") {
		t.Errorf("%q", notes)
	}
}
