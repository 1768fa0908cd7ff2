package api

import (
	"context"
	"net/http"
	"strconv"

	"caucus/internal/advice"
	"caucus/ml"
)

// Settings are the flags of "caucus serve" that the web UI can change; each JSON name is the name of a flag. GET
// /settings returns all but Join, NewContest and Admin. PATCH /settings treats an omitted field like a flag omitted from the
// command line.
type Settings struct {
	Data        *string            `json:"data,omitempty" description:"training data: the name of an upload; empty means Iris or, for a student, the handed-out table"`
	Label       *string            `json:"label,omitempty" description:"the target column"`
	As          *string            `json:"as,omitempty" description:"the task for a numeric target: number (regression) or labels (classification); empty means detect it"`
	Sheet       *string            `json:"sheet,omitempty" description:"the worksheet of an .xlsx file"`
	Drop        *[]string          `json:"drop,omitempty" description:"columns to remove from the table, which keeps them private"`
	Model       *string            `json:"model,omitempty" description:"model type: a name from kinds in GET /settings"`
	Params      *map[string]string `json:"params,omitempty" description:"hyperparameters, named as in scikit-learn"`
	Test        *string            `json:"test,omitempty" description:"hidden test set: the name of an upload; empty means none"`
	Lend        *bool              `json:"lend,omitempty" description:"give teammates a copy of the model, which votes while this node is offline"`
	Here        *bool              `json:"here,omitempty" description:"predict locally; never send inputs or labelled rows to peers"`
	MembersOnly *bool              `json:"members-only,omitempty" description:"serve only members, and clients with the password"`
	HandOut     *bool              `json:"hand-out,omitempty" description:"give the table to members, except for a hidden test set"`
	Tunnel      *bool              `json:"tunnel,omitempty" description:"open a tunnel at srv.us, so that the node is reachable from the Internet"`
	Join        *string            `json:"join,omitempty" description:"a teammate's join link or invitation; only in requests"`
	Name        *string            `json:"name,omitempty" description:"name of the node"`

	Ignore     *[]string `json:"ignore,omitempty" description:"columns that stay in the table, but are not used as features"`
	With       *[]string `json:"with,omitempty" description:"all exported model files that vote here: uploads, or names from GET /settings"`
	NewContest *bool     `json:"new-contest,omitempty" description:"start a new competition with an empty leaderboard; only in requests"`
	Admin      *bool     `json:"admin,omitempty" description:"found a new team, with a new join link, as its administrator; only in requests"`

	Person     *string   `json:"person,omitempty" description:"the column that says whose row each is; empty means detect it, and none that there is no such column"`
	Groups     *int      `json:"groups,omitempty" description:"the fewest rows in a shared centroid; 0 shares none"`
	For        *string   `json:"for,omitempty" description:"whose rows this node predicts: me, anyone, or empty to decide per row"`
	LabelsFrom *[]string `json:"labels-from,omitempty" description:"the members whose labelled rows count for the weights"`
	Weights    *[]string `json:"weights,omitempty" description:"all fixed vote weights, as NAME=WEIGHT; empty means learned ones"`
	Trust      *[]string `json:"trust,omitempty" description:"all trusted members"`

	SendRows *bool `json:"send-rows,omitempty" description:"let teammates' models predict the features of up to 1,000 training rows"`
}

// Setup is the reply of GET and PATCH /settings. If nothing can be changed, it has only Fixed.
type Setup struct {
	Settings Settings          `json:"settings" description:"the current settings"`
	Fixed    string            `json:"fixed" description:"why the table and model cannot be changed from here; without values, nothing can, and all other fields are empty"`
	Flowers  bool              `json:"flowers" description:"the model was trained on the built-in Iris data"`
	Unnamed  bool              `json:"unnamed" description:"the node's name looks like a generated one"`
	Taken    string            `json:"taken" description:"name of the teammate who handed out this node's training table"`
	Command  string            `json:"command" description:"the caucus serve command with these settings"`
	About    []string          `json:"about" description:"the model's description and score, as the terminal prints them"`
	Notes    []string          `json:"notes" description:"the notes that the terminal printed for these settings"`
	Kinds    []ModelKind       `json:"kinds" description:"the available model types"`
	Switches map[string]string `json:"switches" description:"for each Boolean setting, what the node shares when it is on"`
	Progress *Progress         `json:"progress,omitempty" description:"set while a change is being prepared"`

	LendsAnswers bool `json:"lends_answers,omitempty" description:"the setting lend shares predictions (--answers), not the model"`

	Advice     []advice.Advice `json:"advice,omitempty" description:"The advice in about and notes, for clients that word it themselves."`
	TableEdits string          `json:"table_edits,omitempty" description:"What the last change did to the handed-out table and its hidden test."`

	NoteDetails []NoteDetail `json:"note_details,omitempty" description:"more about each of notes, by index"`

	Values     []SettingValue `json:"values,omitempty" description:"the settings as flags, with their sources"`
	NotDropped []string       `json:"not_dropped,omitempty" description:"the names in drop that the table lacks"`

	Model    OwnModel `json:"model,omitzero" description:"the model that these settings have made"`
	Revision string   `json:"revision,omitempty" description:"changes with all other fields but progress"`
}

// OwnModel sums up a node's model for its owner, without the redaction of its card.
type OwnModel struct {
	Kind     string    `json:"kind" description:"model type, such as randforest"`
	Target   string    `json:"target,omitempty" description:"name of the target column, if known"`
	Rows     int       `json:"rows,omitempty" description:"number of training rows"`
	Features []string  `json:"features,omitempty" description:"names of its features; absent for images"`
	IsNumber bool      `json:"is_number,omitempty" description:"the task is regression"`
	Score    float64   `json:"score,omitempty" description:"held-out accuracy from 0 to 1, or MAE; absent if not measured"`
	Later    *ml.Later `json:"later,omitempty" description:"its score in a time-based split, if worse"`
	Facts    *ml.Facts `json:"facts,omitempty" description:"its baseline score, feature importances and other diagnostics"`
}

// A SettingValue is one line of "caucus set".
type SettingValue struct {
	Name   string `json:"name" description:"name of the flag"`
	Value  string `json:"value" description:"its value, as it would be typed"`
	Source string `json:"source" description:"where that comes from, such as default, environment, config file or invitation"`
}

// Setup returns the node's settings.
func (c *Client) Setup(ctx context.Context) (Setup, error) {
	return call[Setup](ctx, c, http.MethodGet, "/settings", nil)
}

// Set changes the node's settings for good. A Problem with status 409 is a question: repeat the call to confirm it.
func (c *Client) Set(ctx context.Context, to Settings, confirms bool) (Setup, error) {
	return call[Setup](ctx, c, http.MethodPatch, "/settings?lasting=true&confirm="+strconv.FormatBool(confirms), to)
}

// A ModelKind is a model type that Caucus can train.
type ModelKind struct {
	Name   string       `json:"name" description:"name of the model type, such as randforest"`
	About  string       `json:"about" description:"a short description of the algorithm"`
	Params []ModelParam `json:"params" description:"its hyperparameters"`
}

// A ModelParam is a hyperparameter of a model type, named as in scikit-learn.
type ModelParam struct {
	Name    string `json:"name" description:"name of the hyperparameter, as in scikit-learn"`
	Default string `json:"default" description:"its default; empty if that depends on the table"`
	About   string `json:"about" description:"what it does"`
}

// Progress reports how far a change of settings has got.
type Progress struct {
	What string  `json:"what" description:"the current step: reading (the table) or learning (training the model)"`
	Part float64 `json:"part" description:"the finished fraction of the step, from 0 to 1"`
}

// An Upload is a file, or a folder of images, that PUT /files/NAME has put into a node's state directory.
type Upload struct {
	Name  string `json:"name" description:"name of the file or folder on the node; it differs from the requested one if that was in use"`
	Bytes int64  `json:"bytes" description:"size in bytes"`
	InUse bool   `json:"in_use" description:"the current settings use the upload, so it cannot be deleted"`
}

// Preview is the reply of GET /files/NAME: how Caucus reads an upload.
type Preview struct {
	Columns  []string     `json:"columns" description:"column names, spelled as in the file"`
	Rows     [][]string   `json:"rows" description:"the first few rows"`
	Count    int          `json:"count" description:"total number of rows"`
	Label    string       `json:"label" description:"the target column; guessed if the request names none"`
	Labels   []LabelCount `json:"labels" description:"at most 50 classes with their row counts; empty for regression"`
	Pictures bool         `json:"pictures" description:"the upload is a set of images"`
	Unused   []string     `json:"unused" description:"columns that Caucus drops automatically"`
	Notes    []string     `json:"notes" description:"remarks on how the file was read"`
	Problem  string       `json:"problem" description:"why no model can be trained with these settings; empty if one can"`

	NoteDetails []NoteDetail `json:"note_details,omitempty" description:"more about each of notes, by index"`

	NotDropped []string `json:"not_dropped,omitempty" description:"the names in drop that the table lacks; only those of the setting drop may be missing"`

	Advice []advice.Advice `json:"advice,omitempty" description:"The advice in notes and problem, for clients that word it themselves."`
}

// A LabelCount says how many rows have a class.
type LabelCount struct {
	Name string `json:"name" description:"the class"`
	Rows int    `json:"rows" description:"number of rows of this class"`
}
