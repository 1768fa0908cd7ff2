package server

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"iter"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gin-gonic/gin"

	"caucus/ml"
	"caucus/ml/tablefile"
	"caucus/node/api"
	"caucus/node/input"
	"caucus/node/team"
)

// questionRows parses a prediction request, and returns it with the rows to predict.
func (s *Server) questionRows(c *gin.Context, v *team.View) (q api.Question, asked input.Rows, err error) {
	if isColumnar(c) {
		return s.columnarRows(c, v)
	}
	if q, err = s.readQuestion(c, v); err != nil {
		return q, asked, err
	}
	features := q.Instances
	switch {
	case q.Features != nil && q.Instances != nil:
		return q, asked, errors.New("send either features, for one row, or instances, for many")
	case q.Features != nil:
		q.Features.SetOriginals(q.Originals)
		features = []api.Features{*q.Features}
	case len(q.Instances) == 0 && v.Schema.IsImageModel():
		return q, asked, errors.New(howToAsk)
	case len(q.Instances) == 0:
		return q, asked, errors.New("the request has no feature values: " + example(v.Self.Card.Card))
	}
	isList := func(f api.Features) bool { return f.ByName == nil }
	if len(q.Columns) > 0 && slices.ContainsFunc(features, isList) && !v.Schema.IsImageModel() {
		asked, err = s.namedLists(c, v, q.Columns, features)
		asked.IsList = q.Features == nil
	} else {
		asked, err = s.Rows(c, v, features)
		if q.Features == nil {
			asked.MarkAsList(features)
		}
	}
	q.Instances = nil // rows by name take far more memory than their table
	asked.Notes = append(asked.Notes, q.Notes...)
	if err == nil && q.Why && !asked.AreImages() && asked.Size(0) > maxPublicWhyBytes && !s.HasPassword(c.Request) {
		err = fmt.Errorf("without the password, this row is too large to explain: send at most %d KB, or leave out why", maxPublicWhyBytes>>10)
	}
	return q, asked, err
}

// namedLists converts rows whose values are in the order of columns.
func (s *Server) namedLists(c *gin.Context, v *team.View, columns []string, instances []api.Features) (input.Rows, error) {
	rows := make([]ml.Row, len(instances))
	for i, instance := range instances {
		if len(instance.List) != len(columns) {
			return input.Rows{}, fmt.Errorf("row %d must be a list with one value for each of the %d columns", i+1, len(columns))
		}
		rows[i] = instance.List
	}
	if len(slices.Compact(slices.Sorted(slices.Values(columns)))) < len(columns) {
		return input.Rows{}, errors.New("columns has a name twice")
	}
	if err := s.admitTable(c, v, len(rows), slices.Values(columns)); err != nil {
		return input.Rows{}, err
	}
	return input.ReadColumns(v.Schema.Card.Card, v.Schema.Names, columns, rows)
}

// readQuestion reads a prediction request from the URL, a form or a JSON body. Options in the URL apply in all three cases.
func (s *Server) readQuestion(c *gin.Context, v *team.View) (q api.Question, err error) {
	if s.isImageForm(c) {
		return s.readImageForm(c)
	}
	if c.Request.ContentLength == 0 {
		if row := plainQuery(c.Request.URL.RawQuery, v); row != nil {
			q.Features = &api.Features{List: row}
			return q, s.MergeOptions(&q.Options, nil)
		}
	}
	given := c.Request.URL.Query()
	body, err := readBody(c)
	if err != nil {
		return q, err
	}
	if err := checkJSONSize(body); err != nil {
		return q, err
	}
	isJSON := bytes.ContainsAny(body[:min(2, len(body))], "{[") // curl -d sends JSON with the content type of a form
	if len(body) > 0 && strings.Contains(c.ContentType(), "form") && !isJSON {
		c.Request.Body = io.NopCloser(bytes.NewReader(body))
		if err := c.Request.ParseMultipartForm(maxBody); err != nil && !errors.Is(err, http.ErrNotMultipart) {
			return q, fmt.Errorf("the form cannot be read: %w", err)
		}
		given, body = c.Request.Form, nil // Form includes the URL's parameters
	}
	bare := true // the values are not wrapped in {"features": ...}, so options such as here=true may be among them
	if len(body) == 0 {
		q.Features, err = fromQuery(given, v.Self.Card.Card)
	} else {
		q, bare, err = api.ParseQuestion(tablefile.StrictJSON(body))
	}
	switch {
	case err != nil || !bare:
	case q.Features != nil:
		err = takeRowOptions(v, &q.Options, *q.Features)
	default:
		err = takeRowOptions(v, &q.Options, q.Instances...)
	}
	if err != nil {
		return q, err
	}
	q.Notes = append(q.Notes, ignoredParameters(given)...)
	return q, s.MergeOptions(&q.Options, given)
}

// Rows converts a request's features to rows. It limits their number.
func (s *Server) Rows(c *gin.Context, v *team.View, features []api.Features) (input.Rows, error) {
	if v.Schema.IsImageModel() {
		return s.imageRows(c, v, features)
	}
	if err := s.admitTable(c, v, len(features), namesIn(features)); err != nil {
		return input.Rows{}, err
	}
	for i, f := range features {
		if len(f.List)+len(f.ByName) == 0 { // a tiny request could hold thousands of empty rows
			return input.Rows{}, fmt.Errorf("row %d has no values", i+1)
		}
	}
	return v.Rows(features)
}

// maxPublicWhyBytes is the largest row for why=true without the password. That predicts hundreds of variants of the row.
const maxPublicWhyBytes = 64 << 10

// namesIn yields the feature names of each row.
func namesIn(features []api.Features) iter.Seq[string] {
	return func(yield func(string) bool) {
		for _, f := range features {
			for name := range f.ByName {
				if !yield(name) {
					return
				}
			}
		}
	}
}

func tooManyRows(n, limit int) error {
	return fmt.Errorf("%d rows are too many without the password: send at most %d", n, limit)
}

func readBody(c *gin.Context) ([]byte, error) {
	if c.Request.ContentLength == 0 {
		return nil, nil
	}
	body, err := io.ReadAll(c.Request.Body)
	if err != nil {
		return nil, err
	}
	_ = http.NewResponseController(c.Writer).SetReadDeadline(time.Time{})
	return body, nil
}

// DecodeJSON reads a JSON body.
func DecodeJSON(c *gin.Context, into any) error {
	body, err := readJSON(c)
	if err != nil {
		return err
	}
	return api.ParseJSON(body, into)
}

// DecodeRequest is DecodeJSON for a struct with options. It returns a note for each field that it ignores.
func DecodeRequest[T any](c *gin.Context, into *T) (notes []string, err error) {
	body, err := readJSON(c)
	if err != nil {
		return nil, err
	}
	cleaned, notes := api.IgnoreStray[T](body)
	if cleaned != nil {
		body = cleaned
	}
	return notes, api.ParseJSON(body, into)
}

func readJSON(c *gin.Context) ([]byte, error) {
	body, err := readBody(c)
	if err != nil {
		return nil, err
	}
	if err := checkJSONSize(body); err != nil {
		return nil, err
	}
	return tablefile.StrictJSON(body), nil
}

// plainQuery reads the usual query without building maps: all features in the model's order, by name or as feature0,
// feature1 and so on, without escapes or options. It returns nil for any other query. /predict serves 2% more
// requests with it on one connection, and 6% more on 32.
func plainQuery(query string, v *team.View) ml.Row {
	columns := v.Self.Columns
	isComplete := len(columns) == strings.Count(query, "&")+1
	hasOwnColumns := v.Schema == v.Self.Profile && !v.Schema.IsImageModel()
	if !isComplete || !hasOwnColumns || strings.ContainsAny(query, "%+;") {
		return nil
	}
	isNumbered := strings.HasPrefix(query, "feature0=") && !slices.Contains(v.Schema.Names.List, "feature0")
	row := make(ml.Row, 0, len(columns))
	for pair := range strings.SplitSeq(query, "&") {
		name, value, _ := strings.Cut(pair, "=")
		isExpected := name == columns[len(row)].Name && name != "features" && !isURLOption(name)
		if isNumbered {
			isExpected = name == "feature"+strconv.Itoa(len(row))
		}
		if !isExpected {
			return nil
		}
		row = append(row, ml.ParseCell(value))
	}
	return row
}

// fromQuery reads one row: ?Sex=female&Age=29, or ?features=5.1,3.5,1.4,0.2. It deletes the values from query.
func fromQuery(query url.Values, card ml.Card) (*api.Features, error) {
	if list := query["features"]; list != nil && card.Find("features") < 0 {
		row := &api.Features{}
		for value := range strings.SplitSeq(strings.Trim(strings.Join(list, ","), "[] "), ",") {
			row.List = append(row.List, ml.ParseCell(value))
		}
		delete(query, "features")
		return row, nil
	}
	row := &api.Features{ByName: map[string]ml.Value{}}
	for name, values := range query {
		switch {
		case !slices.Contains(optionNames, name):
			row.ByName[name] = ml.ParseCell(values[len(values)-1])
			delete(query, name)
		case card.Find(name) >= 0:
			return nil, fmt.Errorf(`%s is both a feature and an option. Send the values as JSON: {"features": {%q: ...}}`, name, name)
		}
	}
	if len(row.ByName) == 0 {
		return nil, nil
	}
	return row, nil
}

// example returns a hint with the model's first features and their typical values, such as "try ?Sex=female&Age=29".
func example(card ml.Card) string {
	var parts []string
	for _, c := range card.Columns[:min(6, len(card.Columns))] {
		parts = append(parts, url.QueryEscape(c.Name)+"="+url.QueryEscape(c.Example()))
	}
	return "try ?" + strings.Join(parts, "&")
}
