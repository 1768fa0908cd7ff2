package api

// Settings are the flags of "caucus serve" that the page can change, under the same names. GET /settings has all
// of them but Join. In the body of PATCH /settings, what is left out stays as the terminal would keep it.
type Settings struct {
	Data        *string            `json:"data,omitempty"` // the name of an upload; empty: the flowers, or a handed-out table
	Label       *string            `json:"label,omitempty"`
	As          *string            `json:"as,omitempty"`
	Sheet       *string            `json:"sheet,omitempty"`
	Drop        *[]string          `json:"drop,omitempty"`
	Model       *string            `json:"model,omitempty"`
	Params      *map[string]string `json:"params,omitempty"`
	Test        *string            `json:"test,omitempty"` // the name of an upload; empty: none
	Lend        *bool              `json:"lend,omitempty"`
	Here        *bool              `json:"here,omitempty"`
	MembersOnly *bool              `json:"members-only,omitempty"`
	HandOut     *bool              `json:"hand-out,omitempty"`
	Tunnel      *bool              `json:"tunnel,omitempty"` // true opens one at srv.us
	Join        *string            `json:"join,omitempty"`   // the line of a teammate
	Name        *string            `json:"name,omitempty"`   // it changes only together with Join

	NewContest *bool `json:"new-contest,omitempty"` // since 0.7.0; as Join, only for a change
}

// Setup is the reply of GET and PATCH /settings. If Fixed says something, it has nothing else.
type Setup struct {
	Settings Settings          `json:"settings"`
	Fixed    string            `json:"fixed"`              // why this node cannot be changed from here; empty if it can
	Flowers  bool              `json:"flowers"`            // it has only the Iris flowers
	Taken    string            `json:"taken"`              // the member whose handed-out table it uses
	Command  string            `json:"command"`            // the "caucus serve" line that does the same
	About    []string          `json:"about"`              // what the model is worth, as the terminal prints it
	Notes    []string          `json:"notes"`              // those of the terminal
	Kinds    []ModelKind       `json:"kinds"`              // the choices for Settings.Model
	Switches map[string]string `json:"switches"`           // for each switch, what leaves when it is on
	Progress *Progress         `json:"progress,omitempty"` // while a change is being prepared
}

// A ModelKind is a kind of model that Caucus can fit.
type ModelKind struct {
	Name   string       `json:"name"`
	About  string       `json:"about"`
	Params []ModelParam `json:"params"`
}

// A ModelParam is a setting of a kind of model, named as in scikit-learn.
type ModelParam struct {
	Name    string `json:"name"`
	Default string `json:"default"` // empty: Caucus chooses it by the table
}

// Progress says how far a change is.
type Progress struct {
	What string  `json:"what"` // reading or learning
	Part float64 `json:"part"` // from 0 to 1
}

// An Upload is a file, or a folder of pictures, that PUT /files/NAME has put into the folder of a node.
type Upload struct {
	Name  string `json:"name"`
	Bytes int64  `json:"bytes"`
	InUse bool   `json:"in_use"` // as Settings.Data or Settings.Test
}

// Preview is the reply of GET /files/NAME: how Caucus reads an upload.
type Preview struct {
	Columns  []string     `json:"columns"` // as in the file
	Rows     [][]string   `json:"rows"`    // the first ones
	Count    int          `json:"count"`   // of all rows
	Label    string       `json:"label"`   // the column to predict: as given, else a guess
	Labels   []LabelCount `json:"labels"`  // at most 50; none if it is a number
	Pictures bool         `json:"pictures"`
	Unused   []string     `json:"unused"` // columns that Caucus leaves out by itself
	Notes    []string     `json:"notes"`
	Problem  string       `json:"problem"` // why no model can learn from it in this way
}

// A LabelCount says how many rows have a label.
type LabelCount struct {
	Name string `json:"name"`
	Rows int    `json:"rows"`
}
