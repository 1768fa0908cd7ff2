package api

// These are the events of POST /batch/{name}, by which the web UI predicts a file.

// PredictedRows is the event "rows": the output for one chunk of the file. Its first line may be the header.
type PredictedRows struct {
	Lines      []string `json:"lines" description:"the output of caucus consensus, without line breaks"`
	Confidence []string `json:"confidence" description:"for each line, the columns on its confidence, each after a separator"`
	Rows       int      `json:"rows" description:"number of rows that are predicted so far"`
	Done       float64  `json:"done" description:"the part of the file that is read, from 0 to 1"`
}

// PredictedFile is the event "result", which is the last one.
type PredictedFile struct {
	TablePreview
	Number   bool     `json:"number,omitempty" description:"the task is regression"`
	Summary  string   `json:"summary,omitempty" description:"how many rows are confident, as a sentence"`
	ToCheck  int      `json:"to_check" description:"number of low-confidence rows"`
	Differ   int      `json:"differ,omitempty" description:"number of rows whose prediction would differ without self weight"`
	Silent   []string `json:"silent,omitempty" description:"who did not vote on how many rows, as sentences"`
	Revision string   `json:"revision,omitempty" description:"the revision of GET /card that has predicted the rows, or mixed"`
	Problem  *Problem `json:"problem,omitempty" description:"why the other rows are not predicted"`
	Noted
}

// MixedRevision says that the team has changed in the middle of a file.
const MixedRevision = "mixed"

// Sheets is the reply of POST /sheets/{name}.
type Sheets struct {
	Names   []string `json:"names" description:"the workbook's sheets; empty for another format"`
	Default string   `json:"default,omitempty" description:"the sheet that is read if none is named"`
}
