package api

import "caucus/internal/advice"

// Settings are the flags of "caucus serve" that the web page can change; each JSON name is the name of a flag. GET
// /settings returns all but Join and NewContest. PATCH /settings treats an omitted field like a flag omitted from the
// command line.
type Settings struct {
	Data        *string            `json:"data,omitempty"` // the name of an Upload; empty means Iris or, for a student, the teacher's table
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
	Tunnel      *bool              `json:"tunnel,omitempty"` // true opens a tunnel at srv.us
	Join        *string            `json:"join,omitempty"`   // the invitation that a teammate sent
	Name        *string            `json:"name,omitempty"`   // the node's name; before 0.7.0, it changes only together with Join

	Ignore     *[]string `json:"ignore,omitempty"`      // since 0.7.0
	With       *[]string `json:"with,omitempty"`        // since 0.7.0; all model files (--with): uploads, or names from GET /settings
	NewContest *bool     `json:"new-contest,omitempty"` // since 0.7.0; only in PATCH requests
}

// Setup is the reply of GET and PATCH /settings. If Fixed is set, all other fields are empty.
type Setup struct {
	Settings Settings          `json:"settings"`
	Fixed    string            `json:"fixed"`              // why the page cannot change this node; empty if it can
	Flowers  bool              `json:"flowers"`            // the model was trained on the built-in Iris data
	Unnamed  bool              `json:"unnamed"`            // since 0.7.0: the name looks like one that Caucus has made up
	Taken    string            `json:"taken"`              // the teammate who provided this node's training table (--hand-out)
	Command  string            `json:"command"`            // the "caucus serve" command with these settings
	About    []string          `json:"about"`              // the model's description and accuracy, as the terminal prints them
	Notes    []string          `json:"notes"`              // the notes that the terminal printed for these settings
	Kinds    []ModelKind       `json:"kinds"`              // the choices for Settings.Model
	Switches map[string]string `json:"switches"`           // for each on/off setting, a sentence on what the node shares when it is on
	Progress *Progress         `json:"progress,omitempty"` // set while a change is being prepared

	LendsAnswers bool `json:"lends_answers,omitempty"` // since 0.7.0: Settings.Lend shares predictions (--answers), not the model

	Advice []advice.Advice `json:"advice,omitempty" description:"The advice in about and notes, for clients that word it themselves."`
}

// A ModelKind is a kind of model that Caucus can fit.
type ModelKind struct {
	Name   string       `json:"name"`
	About  string       `json:"about"`
	Params []ModelParam `json:"params"`
}

// A ModelParam is a hyperparameter of a kind of model, named as in scikit-learn.
type ModelParam struct {
	Name    string `json:"name"`
	Default string `json:"default"` // empty: the default depends on the table
	About   string `json:"about"`   // since 0.7.0: what it does
}

// Progress reports how far a change of settings has got.
type Progress struct {
	What string  `json:"what"` // the current step: "reading" or "learning"
	Part float64 `json:"part"` // the finished fraction of the step, from 0 to 1
}

// An Upload is a file, or a folder of pictures, that PUT /files/NAME has put into the folder of a node.
type Upload struct {
	Name  string `json:"name"`
	Bytes int64  `json:"bytes"`
	InUse bool   `json:"in_use"` // the upload is the current Settings.Data or Settings.Test
}

// Preview is the reply of GET /files/NAME: how Caucus reads an upload.
type Preview struct {
	Columns  []string     `json:"columns"` // column names, spelled as in the file
	Rows     [][]string   `json:"rows"`    // the first few rows
	Count    int          `json:"count"`   // the total number of rows
	Label    string       `json:"label"`   // the column to predict; guessed if the request names none
	Labels   []LabelCount `json:"labels"`  // at most 50 labels; empty for regression
	Pictures bool         `json:"pictures"`
	Unused   []string     `json:"unused"` // columns that Caucus drops automatically
	Notes    []string     `json:"notes"`
	Problem  string       `json:"problem"` // why no model can be trained with these settings, if so

	Advice []advice.Advice `json:"advice,omitempty" description:"The advice in notes and problem, for clients that word it themselves."`
}

// A LabelCount says how many rows have a label.
type LabelCount struct {
	Name string `json:"name"`
	Rows int    `json:"rows"`
}
