package upstream

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"

	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/ml/table"
	"caucus/node/model/upstream/curl"
	"caucus/node/model/upstream/detect"
)

// A binding is a stated request while its placeholders are paired with columns.
type binding struct {
	detect.StatedRequest
	unsent []string // the user's other columns
	fixed  []string // the constant fields that the owner may not expect
}

const placeholderAdvice = "Write a placeholder as the value of every field that a column fills, as in age={{Age}}"

// bind finds the columns for a template. If that has no placeholders, its fields are paired with them by name.
func bind(t *curl.Template, o Options) (*detect.StatedRequest, error) {
	b := &binding{}
	b.Template = t
	switch isTable := len(o.Columns) > 0 && !o.Columns[0].Picture; {
	case t.Images() > 0 && isTable:
		return nil, errors.New("the curl command uploads a file, which only an image model can get. " +
			"Put the file's content into the command, or name a folder of images with --data")
	case t.Images() > 1:
		return nil, fmt.Errorf("the curl command uploads %d files, but a model gets one image. Remove the others", t.Images())
	case t.Images() == 1:
		o.Columns = []ml.Column{ml.ImageColumn()}
	}
	isPasted := len(t.Features()) == 0
	if isPasted {
		b.bindFields(o)
	}
	for _, name := range b.Template.Features() {
		column, ok := o.column(name)
		if !ok {
			const text = "the placeholder {{%s}} is not a feature. The features are %.500s"
			return nil, fmt.Errorf(text, name, strings.Join(ml.Names(o.Columns), ", "))
		}
		if slices.Contains(ml.Names(b.Columns), column.Name) {
			const text = "the feature %s has two placeholders that are spelt differently. Use one spelling"
			return nil, fmt.Errorf(text, column.Name)
		}
		b.Columns = append(b.Columns, column)
	}
	sent := ml.Names(b.Columns)
	b.unsent = slices.DeleteFunc(ml.Names(o.Columns), func(name string) bool { return slices.Contains(sent, name) })
	constants := slices.DeleteFunc(b.constants(), isTokenName)
	switch {
	case b.Columns == nil && len(o.Columns) == 1 && o.Columns[0].Picture:
		return nil, errors.New("the curl command sends no image. Add -F file=@photo.jpg, or --data-binary @photo.jpg")
	case isPasted && len(constants) > 0 && len(b.unsent) > 0:
		const text = "the curl command's fields %.500s match no column, and the columns %.500s match no field. " +
			"%s. That includes the fields that do match"
		return nil, fmt.Errorf(text, strings.Join(constants, ", "), strings.Join(b.unsent, ", "), placeholderAdvice)
	case b.Columns == nil:
		return nil, errors.New("the curl command sends no features. " + placeholderAdvice)
	}
	if isPasted && len(o.Columns) == 0 { // a field such as "key" was only guessed to be a token
		constants = b.constants()
	}
	var forgotten []string
	for _, name := range constants {
		if j := ml.FindName(b.unsent, name); j >= 0 {
			forgotten = append(forgotten, name)
			b.unsent = slices.Delete(b.unsent, j, j+1)
		} else {
			b.fixed = append(b.fixed, name)
		}
	}
	if forgotten != nil {
		const text = "the request has the same %s for every row, since names are matched only in a command without placeholders. %s"
		b.Warnings = append(b.Warnings, fmt.Sprintf(text, phrase.NamesAnd(forgotten), placeholderAdvice))
	}
	b.Withheld = b.note()
	return &b.StatedRequest, nil
}

// isTokenName matches the names of fields with credentials. It must not match a feature such
// as "author" or "signal", whose pasted value would then be sent for every row.
var isTokenName = regexp.MustCompile(`(?i)(token|secret|password|(^|api|[^a-z])key)$|csrf`).MatchString

// constants returns the names of the fields that no column fills.
func (b *binding) constants() (names []string) {
	for _, f := range b.Template.Constants() {
		if !slices.Contains(names, f.Name) {
			names = append(names, f.Name)
		}
	}
	return names
}

// bindFields turns the fields of a pasted command into placeholders. Without known columns, all but tokens are features.
func (b *binding) bindFields(o Options) {
	counts := map[string]int{}
	for _, f := range b.Template.Constants() {
		counts[f.Name]++
	}
	features := map[string]string{}
	var misfits []string
	for _, f := range b.Template.Constants() {
		column, ok := o.column(f.Name)
		isToken := len(o.Columns) == 0 && isTokenName(f.Name)
		if !ok || isToken || counts[f.Name] > 1 {
			continue
		}
		features[f.Name] = f.Name
		if o.Table == nil {
			b.Examples = append(b.Examples, ExampleColumn(column.Name, f.Value))
		} else if !mayHave(column, f.Value) {
			misfits = append(misfits, column.Name)
		}
	}
	b.Template = b.Template.Bind(features, o.Table == nil)
	if misfits != nil {
		const text = "the pasted values of %s are unlike those in your table, so the app may misread yours. " +
			"Encode the table as the app expects, or confirm it with placeholders"
		b.Warnings = append(b.Warnings, fmt.Sprintf(text, phrase.NamesAnd(misfits)))
	}
}

// column returns the column with a name, in any spelling. If no columns are known, every name is one.
func (o Options) column(name string) (ml.Column, bool) {
	if j := ml.FindName(ml.Names(o.Columns), name); j >= 0 {
		return o.Columns[j], true
	}
	if unused, ok := o.Table.FindUnused(name); ok {
		return ml.Column{Name: unused.Name, Text: unused.Text}, true
	}
	return ml.Column{Name: name}, len(o.Columns) == 0
}

// mayHave reports whether a pasted value is written like the cells of a column.
func mayHave(c ml.Column, value string) bool {
	_, isText := ml.Parse(value).Text()
	switch {
	case value == "" || c.Date != "":
		return true
	case !c.Text:
		return !isText
	case table.AreBools(c.Values):
		return table.IsBool(value)
	}
	return c.Values == nil || c.Hidden > 0 || c.IsFreeText() || slices.Contains(c.Values, value)
}

// note tells the owner which columns are not sent, and which fields are constant, or is "".
func (b *binding) note() string {
	var notes []string
	if len(b.unsent) > 0 {
		notes = append(notes, "columns that the request does not send: "+phrase.Names(b.unsent))
	}
	if b.fixed != nil {
		notes = append(notes, "fields that are sent as pasted, for every row: "+phrase.Names(b.fixed))
	}
	return strings.Join(notes, "; ")
}

// ExampleColumn returns a column of which only one value is known. Test rows then have values near it.
func ExampleColumn(name, value string) ml.Column {
	x, isNumber := ml.Parse(value).Number()
	if !isNumber || table.IsCode(value) {
		return ml.Column{Name: name, Text: true, Values: []string{value}}
	}
	other := x / 2
	switch {
	case x == 0:
		other = 1
	case x == math.Trunc(x):
		other = math.Trunc(other)
	}
	return ml.Column{Name: name, Min: min(x, other), Max: max(x, other), Typical: x}
}
