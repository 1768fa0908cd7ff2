package api

import (
	"math"

	"caucus/ml"
	"caucus/ml/table"
	"caucus/node/api/columnar"
)

// Table is the body of POST /consensus/table: many rows as CSV text, as they are in a file.
type Table struct {
	CSV           string       `json:"csv" description:"the input rows as CSV, with a header line"`
	Members       []string     `json:"members,omitempty" description:"members whose votes get an output column; by default all that are invited to vote"`
	Forms         []table.Form `json:"forms,omitempty" description:"each column's format, as detected on the whole file, if csv is only a chunk of it"`
	Probabilities bool         `json:"probabilities,omitempty" description:"add a probability column for each class"`
	Labels        []string     `json:"labels,omitempty" description:"classes that get a probability column; for later chunks of a file, pass those of the first reply"`
	Sure          bool         `json:"sure,omitempty" description:"add a confidence column before the prediction"`
	Exact         bool         `json:"exact,omitempty" description:"do not round probabilities"`
	Pictures      []string     `json:"pictures,omitempty" description:"each row's image in base64, if the team classifies images; the CSV cells are then only echoed"`
	Preview       bool         `json:"preview,omitempty" description:"also return the first and the least confident rows as JSON"`
	OwnSpelling   bool         `json:"own_spelling,omitempty" description:"spell the Iris classes as this node's table does, also in labels"`
	Options

	// Header and Raw replace CSV, for a node with Card.ColumnarTable. Raw has raw values (see table.FormatRaw), and needs
	// Forms. The reply then has neither the input's columns nor Doubt.Why.
	Header []string `json:"-"`
	Raw    []ml.Row `json:"-"`

	// InProcess says that the node itself has cut this chunk from an upload. Only Members then get its rows, Models counts
	// for a guest too, and the reply has Confidence and Revision.
	InProcess bool `json:"-"`
}

// TableMeta accompanies Table.Raw in the columnar format.
type TableMeta struct {
	Table
	Names []string `json:"names"`
}

// A columnarBody is the body of a request in the columnar format.
type columnarBody []byte

func (t Table) encodeRaw() (columnarBody, error) {
	columns := make([]columnar.Column, len(t.Header))
	for j := range columns {
		columns[j].Numbers = make([]float64, len(t.Raw))
	}
	for i, row := range t.Raw {
		for j, v := range row {
			switch x, isNumber := v.Number(); {
			case columns[j].Numbers == nil:
			case isNumber:
				columns[j].Numbers[i] = x
			case v.IsUnknown():
				columns[j].Numbers[i] = math.NaN()
			default:
				columns[j] = textColumn(t.Raw, j)
			}
		}
	}
	return columnar.Encode(len(t.Raw), columns, TableMeta{Table: t, Names: t.Header})
}

func textColumn(raw []ml.Row, j int) columnar.Column {
	cells := make([]any, len(raw))
	for i, row := range raw {
		cells[i] = table.FormatRaw(row[j])
	}
	return columnar.Column{Cells: cells}
}

// ScoredTable is the reply of POST /consensus/table: the input rows, followed by each class's probability (if requested),
// the prediction, the agreement (the weighted share of the votes that chose it), and each member's vote.
type ScoredTable struct {
	Header  string      `json:"header" description:"header line of the output CSV"`
	Rows    string      `json:"rows" description:"the other lines: input cells, any probabilities and confidence, prediction, agreement, each member's vote"`
	Members []string    `json:"members" description:"member names, in the order of their columns"`
	Labels  []string    `json:"labels,omitempty" description:"classes, in the order of their probability columns"`
	Sure    string      `json:"sure,omitempty" enum:"sure,plus_minus" description:"name of the confidence column; sure: probability of the class; plus_minus: half the prediction interval"`
	Votes   []BatchVote `json:"votes" description:"whether each member voted, or why not; the predictions are in rows"`
	Missing []string    `json:"missing,omitempty" description:"names of offline teammates whose votes are missing"`
	Noted
	Number bool    `json:"number,omitempty" description:"the task is regression"`
	Doubts []Doubt `json:"doubts" description:"the low-confidence rows, in the order of the table"`
	Differ int     `json:"differ,omitempty" description:"number of rows whose prediction would differ without self weight"`

	Preview *TablePreview `json:"preview,omitempty" description:"some rows for display, if requested"`

	Ensemble *Ensemble `json:"ensemble,omitempty" description:"what has predicted the rows; compare it before you join the replies of two runs"`

	Confidence [][]string `json:"-"` // more columns for the header and for each row
	Revision   string     `json:"-"` // see Card.Revision
}

// An Ensemble is the options and the models that have predicted a table.
type Ensemble struct {
	Method     string             `json:"method" description:"how the votes were combined"`
	For        string             `json:"for,omitempty" description:"me or anyone, if chosen"`
	Here       bool               `json:"here,omitempty" description:"only models on the node's machine voted"`
	Live       bool               `json:"live,omitempty" description:"online members were queried in place of their lent predictions"`
	Thresholds map[string]float64 `json:"thresholds,omitempty" description:"the decision thresholds by class"`
	Weights    FixedWeights       `json:"weights,omitempty" description:"the fixed weights by member"`
	Models     map[string]string  `json:"models" description:"the members that can vote, each with a hash of its model card; empty hashes without the password"`
}

// MemberSuffix is appended to a member's column name in a ScoredTable if that name is taken. For example, a member called
// "prediction" gets the column "prediction (member)".
const MemberSuffix = " (member)"

// A Doubt is a row that a person should check.
type Doubt struct {
	Row  int     `json:"row" description:"index of the row in this table, from 0"`
	Sure float64 `json:"sure" description:"probability of the predicted class, or the agreement in regression"`
	Why  string  `json:"why" description:"why the confidence is low, such as a member that disagrees"`
}

// File is an uploaded table of any supported format, converted to clean CSV.
type File struct {
	CSV      string       `json:"csv" description:"the table as clean CSV"`
	Forms    []table.Form `json:"forms" description:"column formats, to pass to POST /consensus/table with each chunk"`
	NeedsBOM bool         `json:"mark,omitempty" description:"the output needs a UTF-8 byte order mark for Excel"`
	Notes    []string     `json:"notes,omitempty" description:"remarks on how the file was read"`

	Pictures []string `json:"pictures,omitempty" description:"each row's image, in base64"`
}

// TestTable is the body of POST /evaluate: labelled rows.
type TestTable struct {
	CSV    string `json:"csv" description:"labelled rows as CSV, with a header line"`
	Label  string `json:"label,omitempty" description:"the target column; by default the one that the node predicts"`
	Method string `json:"method,omitempty" enum:"auto,majority,soft,learnt" description:"the voting method, as for /consensus"`
	For    string `json:"for,omitempty" enum:"me,anyone" description:"me: the rows are like this node's data, so its vote gets the full self weight; anyone: no self weight"`
	Here   bool   `json:"here,omitempty" description:"never send the rows to peers"`

	Threshold Threshold `json:"threshold,omitzero" description:"as for /consensus; it also applies to each member's probabilities"`

	Pictures []string `json:"pictures,omitempty" description:"each row's image, in base64"`
}
