package loader

import (
	"context"
	"os"
	"slices"
	"strconv"
	"strings"

	"caucus/cmd/caucus/terminal"
	"caucus/internal/textfile"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/images"
	"caucus/node/model/bridge"
	"caucus/node/model/llm"
	"caucus/node/model/upstream"
	"caucus/node/note"
)

// namesOfServer returns a model server's columns and labels. Names from flags override names from t, which may be nil.
func namesOfServer(m Spec, t *dataset.Dataset) (o upstream.Options) {
	switch iris := dataset.Iris().Columns; {
	case t != nil && t.Columns[0].Picture:
		o.Target = t.Target
		o.Labels = t.Labels
		o.Columns = []ml.Column{ml.ImageColumn()}
		if files, _, err := images.Labelled(m.Data, images.Train); err == nil { // fails if the data is a list, not a folder
			o.Images = files
		}
	case t != nil:
		o.Target = t.Target
		o.Labels = t.Labels
		o.Number = t.NumberCard()
		o.Columns = t.Columns
		// A cell that a spreadsheet shows as 12% goes to a model server as 0.12. A language model gets the cell in the
		// same form as in its example rows.
		if m.LLM == "" {
			o.Columns = ml.AsStored(t.Columns)
		}
	case slices.Equal(m.FeatureNames, ml.Names(iris)):
		o.Columns = iris // these columns include typical values
	}
	if len(m.LabelNames) > 0 {
		o.Labels = m.LabelNames
		o.Number = nil
	}
	if t == nil && m.As == dataset.Regression {
		o.Number = &ml.NumberCard{}
	}
	if known := o.Columns; len(m.FeatureNames) > 0 {
		o.Columns = make([]ml.Column, len(m.FeatureNames))
		o.Ordered = true
		find := ml.NameFinder(ml.Names(known))
		for i, name := range m.FeatureNames {
			if k := find(name); k >= 0 {
				o.Columns[i] = known[k]
			} else if unused, ok := t.FindUnused(name); ok {
				o.Columns[i].Text = unused.Text
			}
			o.Columns[i].Name = name
		}
	}
	return o
}

// renameLabels replaces t's labels with their spelling in names. t's labels may also be indexes into names: with the names
// no,yes, the label 1 becomes yes. If some label has no match, it changes nothing and returns false.
func renameLabels(t *dataset.Dataset, names []string) bool {
	if len(names) == 0 {
		return true
	}
	numbers := make([]string, len(names))
	for i := range numbers {
		numbers[i] = strconv.Itoa(i)
	}
	for _, known := range [][]string{names, numbers} {
		var labels []string
		for _, label := range t.Labels {
			if i := ml.MatchLabel(known, label); i >= 0 {
				labels = append(labels, names[i])
			}
		}
		if len(labels) > 0 && len(labels) == len(t.Labels) {
			t.Labels = labels
			return true
		}
	}
	standard := ml.Card{Labels: names, Columns: t.Columns}.Canonical().Labels // Iris has standard names in t
	isUnknown := func(label string) bool { return !slices.Contains(standard, label) }
	return t.Labels != nil && !slices.ContainsFunc(t.Labels, isUnknown)
}

// examples returns up to 20 rows of t, with only the given columns, as examples for a language model. t may be nil.
func examples(t *dataset.Dataset, columns []ml.Column) (list []llm.Example) {
	for i := 0; t != nil && i < t.Len(); i += 1 + t.Len()/20 {
		all, names, row := t.Row(i), ml.Names(t.Columns), make(ml.Row, len(columns))
		for j, c := range columns {
			k := ml.FindName(names, c.Name)
			if k < 0 {
				return nil
			}
			row[j] = all[k]
		}
		list = append(list, llm.Example{Row: row, Label: t.TargetText(i)})
	}
	return list
}

// ServerOptions describes a model server by the settings, and by its training table t, which may be nil.
func (l Loader) ServerOptions(m Spec, t *dataset.Dataset) upstream.Options {
	o := namesOfServer(m, t)
	o.Machine = l.Machine
	o.Reply = m.Contract()
	o.Table = t
	if t != nil && !renameLabels(t, m.LabelNames) {
		l.Show(note.Notice("%s has other classes than --label-names, so only its feature names are used", m.Data).Logged())
		o.Table = nil
	}
	return o
}

// ShowGuesses shows what was assumed about a model server, apart from its lasting notes.
func (l Loader) ShowGuesses(server *upstream.Server, m Spec) {
	show := func(guess string) {
		if guess != "" {
			l.Show(note.Notice("%s", guess))
		}
	}
	if pairing := server.Detected().Pairing(); !slices.Contains(server.Notes(), pairing) {
		show(pairing)
	}
	if len(m.LabelNames) == 0 {
		show(server.Detected().ClassNote())
	}
	show(server.Detected().Lacking())
	show(server.Detected().Withheld())
}

// openApp connects to the model of the parent process, or else to a model server.
func (l Loader) openApp(ctx context.Context, m Spec, o upstream.Options) (ml.Nameless, error) {
	if l.IsChild && !m.StatesContract() {
		if model := bridge.Open(ctx, l.Machine, m.Upstream); model != nil {
			return model, nil
		}
	}
	server, err := upstream.Open(ctx, m.Upstream, o)
	if err != nil {
		return nil, err
	}
	l.ShowGuesses(server, m)
	return server, nil
}

// DefaultTask returns what a model without a table or a team predicts: the classes of --reply-values, or else Iris.
func DefaultTask(m Spec) ml.Card {
	iris := dataset.Iris()
	card := ml.Card{Labels: iris.Labels, Columns: iris.Columns, Target: iris.Target}
	stated, _ := m.Contract().Parse() // upstream.Open reports the error
	if classes := stated.Values.Classes(); classes != nil && stated.Check(card) != nil {
		return ml.Card{Labels: classes}
	}
	return card
}

// openServer connects to a model server or a language model. t is its training table, or nil.
func (l Loader) openServer(ctx context.Context, m Spec, o upstream.Options, t *dataset.Dataset, joins bool) (ml.Model, error) {
	var model ml.Nameless
	var err error
	if m.LLM != "" && t != nil && t.Columns[0].Picture {
		return nil, terminal.UsageError("--llm works with tables, not images: remove it, or name a table")
	}
	if m.LLM != "" {
		key := os.Getenv("OPENAI_API_KEY")
		if m.LLMKeyFile != "" {
			b, err := textfile.Read(m.LLMKeyFile)
			if err != nil {
				return nil, err
			}
			key = strings.TrimSpace(string(b))
		}
		model, err = llm.Open(m.LLM, m.LLMModel, key, o, examples(t, o.Columns))
	} else {
		model, err = l.openApp(ctx, m, o)
	}
	if err == nil && !joins && model.Card().HasTarget() && len(model.Card().Columns) == 0 {
		return nil, terminal.UsageError("the model's features are unknown. Name them, as in --feature-names text")
	}
	if err != nil || joins || model.Card().HasTarget() {
		return model, err
	}
	named := model.Named(DefaultTask(m))
	if len(named.Card().Labels) == 0 { // the server's columns are not the Iris columns
		return nil, terminal.UsageError("the model's classes are unknown. Name them, as in --label-names no,yes. For regression, add --as number")
	}
	return named, nil
}
