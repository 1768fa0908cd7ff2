package api

import (
	"strings"

	"caucus/internal/advice"
	"caucus/node/note"
)

// Noted is the part of a reply that has its notes.
type Noted struct {
	Notes       []string     `json:"notes,omitempty" description:"warnings and hints, as a terminal shows them"`
	NoteDetails []NoteDetail `json:"note_details,omitempty" description:"more about each of notes, by index; a note without an entry is a warning"`
}

// A NoteDetail lets a front end choose which notes to show, and word their fixes itself.
type NoteDetail struct {
	Code     string         `json:"code,omitempty" description:"stable identifier, such as members_offline; many notes have none"`
	Severity string         `json:"severity" enum:"warning,hint" description:"warning: the result may be wrong, or data leave or are lost; hint: anything else"`
	Fix      *advice.Advice `json:"fix,omitempty" description:"what to change; its text ends the note; needs the password"`
}

var severities = [...]string{note.IsWarning: "warning", note.IsHint: "hint"}

// NewNoted returns notes in the form of a reply. For a guest, pass them through note.List.ForGuest first.
func NewNoted(notes note.List) (n Noted) {
	for _, one := range notes {
		n.Notes = append(n.Notes, one.String())
		n.NoteDetails = append(n.NoteDetails, NoteDetail{Code: one.Code, Severity: severities[one.Severity], Fix: one.Fix})
	}
	return n
}

// NoteList is the inverse of NewNoted, but for the notes' values and audience.
func (n Noted) NoteList() note.List {
	notes := note.Warnings(n.Notes...)
	for i, detail := range n.NoteDetails[:min(len(n.NoteDetails), len(notes))] {
		one := &notes[i]
		one.Code = detail.Code
		if detail.Severity == severities[note.IsHint] {
			one.Severity = note.IsHint
		}
		if detail.Fix == nil {
			continue
		}
		if text, ok := strings.CutSuffix(one.Text, ". "+detail.Fix.Text); ok {
			one.Text = text
			one.Fix = detail.Fix
		}
	}
	return notes
}

// AddNotes appends those of some notes that the reply lacks.
func (n *Noted) AddNotes(notes ...note.Note) {
	if len(notes) > 0 {
		*n = NewNoted(n.NoteList().Merge(notes...))
	}
}

// NewFindings returns notes as the findings of an Evaluation.
func NewFindings(notes ...note.Note) (findings []EvaluationFinding) {
	for _, n := range notes {
		finding := EvaluationFinding{Code: n.Code, Values: n.Values, Text: n.String(), Severity: severities[n.Severity]}
		findings = append(findings, finding)
	}
	return findings
}
