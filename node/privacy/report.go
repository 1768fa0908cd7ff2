package privacy

import (
	"cmp"
	"crypto/sha256"
	_ "embed"
	"fmt"
	html "html/template"
	"slices"
	"strconv"
	"strings"
	"sync"
	"text/template"
	"time"

	"caucus/cluster/identity"
	"caucus/internal/advice"
	"caucus/internal/phrase"
	"caucus/internal/plain"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/api/shell"
	"caucus/node/team"
)

// Facts are the input of report.txt, the template of the privacy report that tells users what their node shares.
type Facts struct {
	Switches
	Name           string
	Version        string    // the release of Caucus
	File           string    // name of the training file or folder; may be empty
	Card           team.Card // the redacted card that members get
	Whole          ml.Card   // the card before redaction
	Unlisted       []string  // see UnlistedCategories
	RareLabels     string    // warning that names the labels with very few rows; may be empty
	HasTable       bool      // the node has its model's training data
	Server         bool      // an external model server makes the predictions
	InNotebook     bool      // a notebook or script has started the node, and only it can change the model
	Nearby         bool
	Public         string // the node's Internet address, or its tunnel
	Members        []*team.Member
	Borrowed       []string // the teammates that have lent this node a copy of their model
	Mailed         []string // the members whose models were loaded from files (--with)
	Least          int      // minimum size of a cluster of training rows whose mean is shared (--groups)
	Drop           []string // columns excluded with --drop
	Withheld       []string // features that --send-rows leaves blank
	SentColumns    []string // and those that it sends
	Labelled       int      // number of labelled rows
	SharedLabels   int      // how many of them members can fetch with their targets
	HandedOut      int      // number of rows handed out to members
	HandedColumns  []string
	Tested         int      // number of rows in the hidden test
	IsSplit        bool     // the hidden test was split off the node's own table
	Left           *Counts  // what has been sent so far; nil if the node is not running
	Address        string   // the node's address for --node; empty if it is not running
	WithheldLabels int      // number of labelled rows that await the owner's consent
	NotLent        error    // why nothing is lent, although the owner has asked for it
	NotSent        error    // the same for training rows
	Holders        []string // the members that may still have a copy that is no longer lent
	InWebUI        bool     // the report is for the owner's page
	HasControls    bool     // that page can change the node, so it needs no command for what it has a control for

	Again func(setting, value string) string // returns the command that restarts the node with a changed setting
}

// WithMembers returns f with the Members, Borrowed and Holders of a view. Of the members whose models came from files,
// it lists only those that are also known as nodes.
func (f Facts) WithMembers(v *team.View, isKnown, mayHoldCopy func(identity.ID) bool) Facts {
	isListed := func(m *team.Member) bool { return v.Member(m.ID) != nil }
	isOnlyFile := func(m *team.Member) bool { return m.IsMailed() && !isKnown(m.ID) }
	absent := slices.DeleteFunc(slices.Clone(v.Away), isListed)
	f.Members = slices.DeleteFunc(slices.Concat(v.Members[1:], absent), isOnlyFile)
	for _, m := range f.Members {
		if m.Lent != nil && !m.Lent.Mailed {
			f.Borrowed = append(f.Borrowed, m.Name)
		}
		if !f.Lends() && mayHoldCopy(m.ID) {
			f.Holders = append(f.Holders, m.Name)
		}
	}
	return f
}

// With returns the command that starts the node with a new setting.
func (f Facts) With(setting, value string) string {
	if f.HasControls && setting != "nearby" && setting != "id" {
		return ""
	}
	return plain.Line(f.Again(setting, value))
}

// Lends reports whether members get a copy of the model, or of its answers.
func (f Facts) Lends() bool { return f.Card.IsLender() }

// HasSentRows reports whether training rows have left, by --send-rows or in a handed-out table.
func (f Facts) HasSentRows() bool { return f.receivers(api.SentSample, api.SentTables) != nil }

// HasSentTest reports whether rows of a hidden test have left.
func (f Facts) HasSentTest() bool { return f.receivers(api.SentTestRows) != nil }

// HasSentCopies reports whether a lent model, or lent predictions, have left.
func (f Facts) HasSentCopies() bool { return f.receivers(api.SentCopies) != nil }

// RowReceivers names the members that have got training or test rows.
func (f Facts) RowReceivers() string {
	return phrase.Few(f.receivers(api.SentSample, api.SentTables, api.SentTestRows))
}

func (f Facts) receivers(kinds ...string) (names []string) {
	for _, sent := range cmp.Or(f.Left, &Counts{}).Sent {
		if slices.Contains(kinds, sent.What) && !slices.Contains(names, sent.Name) {
			names = append(names, sent.Name)
		}
	}
	return names
}

// CountsPersons reports whether a listed category needs several persons, and not only rows.
func (f Facts) CountsPersons() bool { return countsPersons(f.Whole) }

// Units returns what is counted to decide whether a category is rare.
func (f Facts) Units() string { return unitsOf(f.Whole) }

// LacksPersons reports whether all categories count as rare, because the column of --person is missing.
func (f Facts) LacksPersons() bool { return lacksPersons(f.Whole) }

// DefaultLeast returns how many rows a range or a listed category needs by default, and with --groups 0.
func (Facts) DefaultLeast() int { return ml.MinRows }

// StopExternalModel returns the command after which another program's model gets no more rows. That is a change to a
// built-in model, if the node can train one.
func (f Facts) StopExternalModel() string {
	if f.InNotebook || !f.HasTable {
		return f.Ask("stop")
	}
	return f.With("model", "auto")
}

// StayHere returns the command that keeps all rows on this machine.
func (f Facts) StayHere() string {
	if f.HandedOut > 0 && !f.HasControls {
		return f.With("hand-out", "false") + " --here" // a restart, which takes both flags: "caucus set" has no --hand-out
	}
	return f.With("here", "true")
}

// DropMore returns the command that drops one more column in addition to those already dropped.
func (f Facts) DropMore() string {
	return f.With("drop", shell.Columns(append(slices.Clone(f.Drop), "COLUMN")))
}

// ChecksLeaks reports whether the model card has the result of a notebook's check for target leakage, or may get one when
// cross-validation ends.
func (f Facts) ChecksLeaks() bool {
	return f.Card.LeakCheck != team.LeakCheck{} || f.Card.Folds == team.FoldsSoon
}

// MayTellRareCases reports whether a classifier's cross-validation is still running. Its result may add the recall of a rare
// label to the card that members get.
func (f Facts) MayTellRareCases() bool { return f.Card.Folds == team.FoldsSoon && f.Card.Number == nil }

// Ask returns the command line that runs a caucus subcommand against this node.
func (f Facts) Ask(command string) string {
	switch {
	case f.InWebUI && command != "stop": // each page with the password has these controls
		return ""
	case f.Address == "":
		return "caucus " + command
	}
	return "caucus " + command + " --node " + f.Address
}

var (
	//go:embed report.txt
	reportText string
	//go:embed file.txt
	fileText string
	//go:embed web.txt
	webText   string
	sentences = sync.OnceValue(func() *template.Template {
		return template.Must(template.New("node").Funcs(template.FuncMap{
			"line": plain.Line, "join": strings.Join, "few": phrase.Few, "inCopy": LentModelDisclosure, "inAnswers": LentPredictionsDisclosure, "rows": ml.CountRows,
			"today":   func() string { return time.Now().Format("2 January 2006") },
			"percent": func(x float64) string { return fmt.Sprintf("%.0f%%", 100*x) },
			"numbers": func(n ml.NumberCard) string {
				return formatRange(n.Column())
			},
		}).Parse(reportText + fileText + webText))
	})

	//go:embed page.html
	pageText string
	// Page writes an api.Sheet as one HTML page that needs no other file.
	Page = html.Must(html.New("").Funcs(html.FuncMap{"split": strings.Split}).Parse(pageText))
)

// Report renders the privacy report, which lists all data that leaves the node.
func (f Facts) Report() api.Sheet {
	sheet := api.Sheet{Title: "What leaves " + f.Name, Sections: render("node", f, f.table)}
	if f.Left != nil {
		sheet.Sent = f.Left.Sent
	}
	return sheet
}

// Sharing renders the report's summary, and the sentences that stand beside the web UI's controls. It skips the tables,
// which can be large.
func (f Facts) Sharing() api.Sharing {
	sections := render("node", f, func(string) [][]string { return nil })
	sharing := api.Sharing{Summary: sections[0].Lines, Sentences: map[string]string{}, Advice: advice.In(f.NotLent, f.NotSent)}
	sharing.Revision = fmt.Sprintf("%.8x", sha256.Sum256(fmt.Append(nil, sections, f.Left)))
	for _, section := range render("web", f, nil) {
		var texts []string
		for _, line := range section.Lines {
			texts = append(texts, line.Text)
		}
		sharing.Sentences[section.Title] = strings.Join(texts, "\n")
	}
	return sharing
}

// render executes the named template, and parses its output by the first character of each line: "#" begins a section, "-" is
// a statement, ">" is its Stop command, "~" its IfHere, and "|" names its table, which the function table supplies.
func render(name string, facts any, table func(name string) [][]string) (sections []api.SheetSection) {
	var all strings.Builder
	if err := sentences().ExecuteTemplate(&all, name, facts); err != nil {
		panic(err) // the templates are embedded, so this is a programming error
	}
	var section *api.SheetSection
	var last *api.SheetLine
	for line := range strings.Lines(all.String()) {
		switch kind, text, _ := strings.Cut(strings.TrimSpace(line), " "); kind {
		case "#":
			sections = append(sections, api.SheetSection{Title: text})
			section = &sections[len(sections)-1]
		case "-":
			section.Lines = append(section.Lines, api.SheetLine{Text: text})
			last = &section.Lines[len(section.Lines)-1]
		case ">":
			last.Stop = text
		case "~":
			last.IfHere = text
		case "|":
			last.Table, last.Long = table(text), text == "means"
		}
	}
	return sections
}

// sentTerms has the report's term for each kind of data whose name in api.Sent differs from it. Those names are stored, and
// part of the API.
var sentTerms = map[string]string{
	api.SentCards:     "model cards",
	api.SentCopies:    "lent models or predictions",
	api.SentPassedOn:  "models or predictions lent by others",
	api.SentSealed:    "sets of lent out-of-fold predictions",
	api.SentQuestions: "input rows",
	api.SentMadeUp:    "synthetic rows",
	api.SentPictures:  "images",
	api.SentHeldOut:   "out-of-fold predictions",
	api.SentToModel:   "rows for your model server",
	api.SentTestRows:  "hidden test rows",
	api.SentBoards:    "leaderboards",
	api.SentAnswers:   "ensemble predictions",
	api.SentSample:    "training rows, without targets",
}

func (f Facts) table(name string) [][]string {
	switch name {
	case "columns":
		return columnsTable(f.Card.Columns, slices.Concat(f.Card.Dropped, f.Card.Identifying, f.Whole.PersonNames()))
	case "same":
		return columnsTable(f.Card.Groups.Same, nil)
	case "means":
		return groupsTable(f.Card.Groups, f.Card.Card)
	}
	rows := [][]string{{"to", "what", "how many", "last"}}
	for _, sent := range f.Left.Sent {
		what := cmp.Or(sentTerms[sent.What], sent.What)
		rows = append(rows, []string{sent.Name, what, strconv.Itoa(sent.Count), sent.Last.Format("2006-01-02 15:04")})
	}
	return rows
}
