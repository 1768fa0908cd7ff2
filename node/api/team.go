package api

import (
	"slices"
	"time"

	"caucus/internal/advice"
	"caucus/ml"
	"caucus/ml/train"
)

// States of a member.
const (
	Online    = "online"
	OtherTask = "other task" // the member predicts something else, so it does not vote here
)

// Members is the reply of GET /members.
type Members struct {
	Self       string   `json:"self"`
	JoinLink   string   `json:"join_link"`
	Invitation string   `json:"invitation"` // the arguments of "caucus serve" with which teammates join
	Members    []Member `json:"members"`    // this node first

	InvitationNote string `json:"invitation_note,omitempty"` // what teammates should know before they use Invitation

	NewTable      string `json:"new_table,omitempty"`      // since 0.6.0: a notice to restart, to use a new training table from a teammate
	TunnelProblem string `json:"tunnel_problem,omitempty"` // since 0.6.0: why the tunnel of this node is not open
	JoinProblem   string `json:"join_problem,omitempty"`   // since 0.6.0: why this node is not in its team
	LeaveNote     string `json:"leave_note,omitempty"`     // since 0.7.0, in the reply of POST /leave: what stays with the old team

	// Since 0.8.0.
	Teacher      string `json:"teacher,omitempty"`       // id of the member whose handed-out table this node is trained on
	LinkOutdated bool   `json:"link_outdated,omitempty"` // the team has a new link: this node was removed, or missed a removal

	Differences []Difference `json:"differences,omitempty"` // likely mismatches between the members' tables

	Advice []advice.Advice `json:"advice,omitempty" description:"The advice in join_problem and tunnel_problem, for clients that word it themselves."`
}

// Member is one node of the cluster.
type Member struct {
	ID       string    `json:"id"`
	Name     string    `json:"name"`
	Model    string    `json:"model"`
	Program  string    `json:"program,omitempty"` // the member's Caucus version, such as 0.2.0
	URL      string    `json:"url"`               // where outsiders can ask it
	Via      string    `json:"via,omitempty"`     // the member that relays messages to it, if there is no direct connection
	State    string    `json:"state"`             // online, offline or other task
	Down     bool      `json:"down,omitempty"`    // since 0.8.0: the node is online, but its model server does not respond
	Reason   string    `json:"reason,omitempty"`
	Since    time.Time `json:"since"`
	Accuracy float64   `json:"accuracy,omitempty"`
	Balanced float64   `json:"balanced_accuracy,omitempty"`
	Range    []float64 `json:"accuracy_range,omitempty"` // confidence interval of the accuracy, if measured on few rows
	Later    *ml.Later `json:"later,omitempty"`          // score in a time-based split (tested on the newest rows), if clearly worse
	Facts    *ml.Facts `json:"facts,omitempty"`          // the score of a constant prediction, and the most important features
	Error    float64   `json:"error,omitempty"`          // mean absolute error, for regression
	Asks     string    `json:"asks,omitempty"`           // an external host to which the member's model sends rows
	CopyOf   string    `json:"copy_of,omitempty"`        // a member with the same kind of model, from the same data
	Copy     time.Time `json:"copy,omitzero"`            // when the member lent this node a copy of its model
	Measured int       `json:"measured,omitempty"`       // number of members that have scored this member's model on their own rows
	Notes    []string  `json:"notes,omitempty"`
	MS       float64   `json:"ms,omitempty"` // how long its last vote took

	// Since 0.7.0.
	FromFile    bool `json:"from_file,omitempty"`    // its model was loaded from a file (--with); State is Offline then
	LentAnswers int  `json:"lent_answers,omitempty"` // it shares no model, but its stored predictions for this many rows
}

// Card is the reply of GET /card: the node's input columns, target and labels.
type Card struct {
	Name    string `json:"name"`
	Version string `json:"version"`
	For     string `json:"for,omitempty"`    // default for Options.For: me or anyone
	Here    bool   `json:"here,omitempty"`   // no question leaves the machine of this node
	Choice  bool   `json:"choice,omitempty"` // answers depend on Options.For, so clients should offer the choice
	Role    string `json:"role,omitempty"`   // since 0.7.0: Teacher or Student, if a member hands out a table
	// External says that a voter is a model server or language model, for which each row may cost a request. Since 0.8.0.
	External bool   `json:"external,omitempty"`
	ID       string `json:"id_column,omitempty"` // since 0.8.0: the column by which rows are matched (--id)
	ml.Card
	Classes []string `json:"classes"` // all members' labels; the "prediction" of a joint answer is an index into this list
	// Others lists the columns that only teammates' models use. Those that are constant in this node's table come first. The
	// rest have Empty set, which makes them optional in the page's form.
	Others []ml.Column `json:"others,omitempty"`
}

// Values of Card.Role.
const (
	Teacher = "teacher"
	Student = "student"
)

// Removed is the reply of POST /members/{name}/remove.
type Removed struct {
	Name        string   `json:"name"`
	Unconfirmed []string `json:"unconfirmed"`    // members that need the new join link
	Invitation  string   `json:"invitation"`     // the new arguments of "caucus serve" with which teammates join
	Note        string   `json:"note,omitempty"` // set if the member's model still votes here, because it was loaded with --with
}

// Finding is one line of GET /doctor.
type Finding struct {
	Question string `json:"question"` // the question that this check answers
	OK       bool   `json:"ok"`
	What     string `json:"what"`
	Do       string `json:"do,omitempty"` // one step that fixes the problem
}

// Phone is the reply of GET /phone.
type Phone struct {
	URL string `json:"url"` // the page, without the password
	QR  []byte `json:"qr"`  // URL as a QR code: a PNG, in base64
}

// NewKind suggests a kind of model for a new member: of four good kinds, the one that the team uses least.
func NewKind(members []Member) string {
	good := []string{"randforest", "boost", train.Auto, "linear"} // ties go to the first two, which older releases support
	uses := map[string]int{}
	for _, m := range members {
		uses[m.Model]++
	}
	return slices.MinFunc(good, func(a, b string) int { return uses[a] - uses[b] })
}

// Credentials are the bearer tokens that a node accepts.
type Credentials struct {
	Password     string `json:"password" description:"for all routes"`
	MetricsToken string `json:"metrics_token" description:"only for GET /metrics"`
}
