package privacy

import (
	_ "embed"
	"fmt"
	html "html/template"
	"slices"
	"strconv"
	"strings"
	"text/template"
	"time"

	"caucus/ml"
	"caucus/node/api"
	"caucus/node/team"
)

// Facts are all that a sheet is made of.
type Facts struct {
	Switches
	Name          string
	Version       string    // of the program
	File          string    // the name of its table or folder; may be empty
	Card          team.Card // as members get it
	Whole         ml.Card   // as the model has it
	RareLabels    string    // see the function
	HasTable      bool      // that its model has learnt from
	Server        bool      // the model is a model server
	Nearby        bool
	Public        string // its address on the Internet, or its tunnel
	Members       []*team.Member
	Least         int      // of --groups
	Drop          []string // columns
	Labelled      int      // rows
	HandedOut     int      // rows of its table
	HandedColumns []string
	Tested        int     // rows of its test
	IsSplit       bool    // these are the rest of its table
	Left          *Counts // nil if the node does not run
	Address       string  // at which commands ask it; empty if it does not run

	Again func(setting, value string) string // as in node.Config
}

// With returns the command that starts the node with a new setting.
func (f Facts) With(setting, value string) string { return oneLine(f.Again(setting, value)) }

// StayHere returns the command that keeps all rows on this machine.
func (f Facts) StayHere() string {
	if f.HandedOut > 0 {
		return f.With("here", "true") + " --hand-out=false"
	}
	return f.With("here", "true")
}

// DropMore returns the command that leaves out one more column, and brings none back.
func (f Facts) DropMore() string {
	return f.With("drop", strings.Join(append(slices.Clone(f.Drop), "COLUMN"), ","))
}

// ChecksLeaks reports whether the card has the result of a notebook's check for leaks, or will have it soon.
func (f Facts) ChecksLeaks() bool {
	return f.Card.LeakCheck != team.LeakCheck{} || f.Card.Folds == team.FoldsSoon
}

// MayTellRareCases reports whether held-out votes are on their way that can put missed rare cases on the card.
func (f Facts) MayTellRareCases() bool { return f.Card.Folds == team.FoldsSoon && f.Card.Number == nil }

// Ask returns a command for the running node.
func (f Facts) Ask(command string) string {
	if f.Address == "" {
		return "caucus " + command
	}
	return "caucus " + command + " --node " + f.Address
}

var oneLine = strings.NewReplacer("\n", " ").Replace

var (
	//go:embed sheet.txt
	sheetText string
	sentences = template.Must(template.New("").Funcs(template.FuncMap{
		"line": oneLine, "join": strings.Join, "inCopy": InCopy, "honours": team.Honours,
		"today":   func() string { return time.Now().Format("2 January 2006") },
		"percent": func(x float64) string { return fmt.Sprintf("%.0f%%", 100*x) },
		"numbers": func(n ml.NumberCard) string { return span(ml.Column{Min: n.Min, Max: n.Max, Typical: n.Typical}) },
	}).Parse(sheetText))

	//go:embed page.html
	pageText string
	// Page writes an api.Sheet as one HTML page that needs no other file.
	Page = html.Must(html.New("").Funcs(html.FuncMap{"split": strings.Split}).Parse(pageText))
)

// Sheet says what leaves a node.
func (f Facts) Sheet() api.Sheet {
	sheet := api.Sheet{Title: "What leaves " + f.Name}
	var all strings.Builder
	if err := sentences.Execute(&all, f); err != nil {
		panic(err) // sheet.txt is a part of the program
	}
	var section *api.SheetSection
	var last *api.SheetLine
	for line := range strings.Lines(all.String()) {
		switch kind, text, _ := strings.Cut(strings.TrimSpace(line), " "); kind {
		case "#":
			sheet.Sections = append(sheet.Sections, api.SheetSection{Title: text})
			section = &sheet.Sections[len(sheet.Sections)-1]
		case "-":
			section.Lines = append(section.Lines, api.SheetLine{Text: text})
			last = &section.Lines[len(section.Lines)-1]
		case ">":
			last.Stop = text
		case "|":
			last.Table, last.Long = f.table(text), text == "means"
		}
	}
	if f.Left != nil {
		sheet.Sent = f.Left.Sent
	}
	return sheet
}

func (f Facts) table(name string) [][]string {
	switch name {
	case "columns":
		return columns(f.Card.Columns)
	case "same":
		return columns(f.Card.Groups.Same)
	case "means":
		return means(f.Card.Groups, f.Card.Card)
	}
	rows := [][]string{{"to", "what", "how many", "last"}}
	for _, sent := range f.Left.Sent {
		rows = append(rows, []string{sent.Name, sent.What, strconv.Itoa(sent.Count), sent.Last.Format("2006-01-02 15:04")})
	}
	return rows
}
