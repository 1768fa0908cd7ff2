package privacy

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"caucus/cluster"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/team"
)

// Facts are all that a sheet is made of.
type Facts struct {
	Switches
	Name        string
	Card        team.Card // as members get it
	Whole       ml.Card   // as the model has it
	RareLabels  string    // see the function
	Server, LLM bool      // the model runs in another program
	Nearby      bool
	Public      string // its address on the Internet, or its tunnel
	Members     []cluster.Member
	Hosts       []string // says which members pass rows on, and where to
	Labelled    int      // rows
}

const (
	stopStrangers = "caucus serve --members-only"
	stopRows      = "caucus serve --here"
	stopAll       = "caucus remove NAME, or caucus leave"
)

type section api.SheetSection

// add adds a line. stop says what to type against it.
func (s *section) add(stop, format string, a ...any) *api.SheetLine {
	s.Lines = append(s.Lines, api.SheetLine{Text: fmt.Sprintf(format, a...), Stop: stop})
	return &s.Lines[len(s.Lines)-1]
}

// Sheet says what leaves a node. left is what has left, if the node runs.
func (f Facts) Sheet(left *Counter) api.Sheet {
	sheet := api.Sheet{Title: "What leaves " + f.Name}
	sections := []section{f.everybody(), f.members(), f.copy(), f.programs()}
	if left != nil {
		left.mu.Lock()
		counts := left.counts()
		left.mu.Unlock()
		sheet.Sent, sections = counts.Sent, append(sections, f.left(counts))
	}
	for _, s := range append(sections, f.unprotected()) {
		sheet.Sections = append(sheet.Sections, api.SheetSection(s))
	}
	return sheet
}

func (f Facts) everybody() section {
	s := section{Title: "Everybody who knows the address"}
	if f.MembersOnly {
		s.add("", "They see that a node runs. It answers nobody without its password.")
	} else {
		s.add(stopStrangers, "They can ask, and see each vote with its member's name, kind of model and weight.")
		f.addCard(&s, stopStrangers)
	}
	if f.Nearby {
		s.add("caucus serve --nearby=false", "Everybody in your network is told the address.")
	}
	if f.Public != "" {
		s.add(`caucus serve --tunnel "", and stop ngrok if it runs`,
			"The whole Internet can call, through %s. Its owner sees what browsers and scripts send.", f.Public)
	}
	return s
}

func (f Facts) addCard(s *section, stop string) {
	s.add(stop, "Your card: %s.", describe(f.Card.Card))
	s.add("caucus serve --drop COLUMN", "Its columns, with rounded numbers, and no word that fewer than %d rows have:",
		f.Card.Least).Table = columns(f.Card.Columns)
	if f.RareLabels != "" {
		s.add("take these rows out of your table, or give them one label", "%s.", f.RareLabels)
	}
}

func (f Facts) members() section {
	var names []string
	for _, m := range f.Members {
		names = append(names, m.Name)
	}
	s := section{Title: "Members: " + cmp.Or(strings.Join(names, ", "), "none so far")}
	s.add(stopAll, "All of the above, your votes, and your node's name, version and address.")
	if f.MembersOnly {
		f.addCard(&s, stopAll)
	}
	if g := f.Card.Groups; g != nil {
		line := s.add("caucus serve --groups 0, or larger ones: --groups 50",
			"The means of %d groups of similar rows. Your node also asks members about them, as made-up rows:", len(g.Rows))
		line.Table, line.Long = means(g, f.Card.Card), true
		if g.Same != nil {
			s.add("caucus serve --drop COLUMN", "What is the same in all your rows:").Table = columns(g.Same)
		}
	}
	if f.Here {
		s.add("", "They get no question and no labelled row.")
		return s
	}
	s.add(stopRows, "The rows of your questions, unless their copy votes. The answer and the votes of single questions.")
	s.add(stopRows+", or caucus label --clear", "Your labelled rows with their answers. You have %d.", f.Labelled)
	return s
}

func (f Facts) copy() section {
	s := section{Title: "A copy of your model"}
	if f.Card.Lends {
		s.add("caucus serve --lend=false", "Each member gets one, and may keep it. %s", InCopy(f.Whole, f.Card.Least))
		s.add("caucus serve --lend=false", "Members are also told how right each lent model is in each of your groups.")
	} else {
		s.add("", "Nobody gets one.")
	}
	return s
}

func (f Facts) programs() section {
	s := section{Title: "Other programs"}
	const stop = "caucus serve --model auto"
	switch where := cmp.Or(f.Card.Asks, "this machine"); {
	case f.LLM:
		s.add(stop, "The language model at %s gets each row that you vote on, and up to 20 rows of your table.", where)
	case f.Server:
		s.add(stop, "The model server at %s gets each row that you vote on. "+
			"It can be tried with exact extremes and rare words of your table.", where)
	default:
		s.add("", "Your model runs in this node, and sends no row to another program.")
	}
	for _, host := range f.Hosts {
		s.add(stopRows, "%s.", host)
	}
	return s
}

func (f Facts) left(c counts) section {
	s := section{Title: "What has left since " + c.Since.Format("2 January 2006")}
	rows := [][]string{{"to", "what", "how many", "last"}}
	for _, sent := range c.Sent {
		rows = append(rows, []string{sent.Name, sent.What, strconv.Itoa(sent.Count), sent.Last.Format("2006-01-02 15:04")})
	}
	if len(c.Sent) == 0 {
		s.add("", "Nothing.")
	} else {
		s.add("", "What was sent twice counts twice.").Table = rows
	}
	for _, m := range f.Members {
		if f.MembersOnly && m.Program != "" && !team.Honours(m.Program) {
			s.add("", "%s has Caucus %s, and gets no card, vote, copy or labelled row now. "+
				"It may have kept those of before, also from before this count.", m.Name, m.Program)
		}
	}
	return s
}

func (f Facts) unprotected() section {
	s := section{Title: "What is not protected"}
	s.add("", "A guessed word can show in an answer: the model knows its rare words, and answers otherwise for them.")
	s.add("", "Who asks often enough can copy the model. A member who knows a row can ask whether it is in your table.")
	if f.Card.Number != nil {
		s.add("", "An answer can be the number of a single row.")
	}
	if f.Card.Groups != nil {
		s.add("", "The mean of a group tells of a row if the other rows are known, or all the same.")
	}
	s.add("", "Others can keep what they got. Who can read your user's files has the password.")
	return s
}
