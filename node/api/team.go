package api

import (
	"slices"
	"time"

	"caucus/internal/advice"
	"caucus/ml"
)

// States of a member.
const (
	Online    = "online"
	OtherTask = "other task" // the member predicts something else, so it does not vote here
)

// Values of Member.Incompatible.
const (
	Older = "older" // the member must update
	Newer = "newer" // this node must update
)

// Members is the reply of GET /members.
type Members struct {
	Self       string   `json:"self" description:"id of this node"`
	JoinLink   string   `json:"join_link" description:"the team's join link; it contains the token, so keep it secret"`
	Invitation string   `json:"invitation" description:"the arguments of caucus serve with which teammates join"`
	Members    []Member `json:"members" nullable:"false" description:"all members, this node first"`

	InvitationNote string `json:"invitation_note,omitempty" description:"what teammates should know before they use the invitation"`

	NewTable      string `json:"new_table,omitempty" description:"a notice to restart, because a teammate hands out a new training table"`
	TunnelProblem string `json:"tunnel_problem,omitempty" description:"why this node's tunnel is not open"`
	JoinProblem   string `json:"join_problem,omitempty" description:"why this node has not joined its team"`
	LeaveNote     string `json:"leave_note,omitempty" description:"in the reply of POST /leave: what the old team keeps"`

	Teacher      string `json:"teacher,omitempty" description:"id of the member whose handed-out table this node is trained on"`
	LinkOutdated bool   `json:"link_outdated,omitempty" description:"the team has a new join link: this node was removed, or missed a removal"`

	Differences []Difference `json:"differences,omitempty" description:"likely mismatches between the members' tables"`

	Advice []advice.Advice `json:"advice,omitempty" description:"The advice in join_problem, tunnel_problem and the node's notes, for clients that word it themselves."`
	Absent []Member        `json:"absent,omitempty" description:"Teammates that members omits: they shut down, or have been offline for over ten minutes."`

	Admin      *Admin    `json:"admin,omitempty" description:"the only member whose removals count; absent if all are equal"`
	AdminNotes []string  `json:"admin_notes,omitempty" description:"warnings about members that may obey other removals"`
	RemovedBy  string    `json:"removed_by,omitempty" description:"name of the member that has removed this node, if it was told"`
	Removals   []Removal `json:"removals,omitempty" description:"the removals of the last day, the newest first"`

	Keepable []MemberKey `json:"keepable,omitempty" description:"the offline members that a removal with keep_offline keeps"`

	RemovalWarning string `json:"removal_warning,omitempty" description:"with removing: set if that member is the team's only relay"`

	TeamTask    *TeamTask `json:"team_task,omitempty" description:"what teammates predict, if this node is trained on Iris and they are not"`
	MembersOnly bool      `json:"members_only,omitempty" description:"this node or a teammate gives no vote to clients without the password"`

	Noted // about the team as a whole
}

// IncompatibleMembers returns those of Members and Absent that have another protocol.
func (t Members) IncompatibleMembers() []Member {
	return slices.DeleteFunc(slices.Concat(t.Members, t.Absent), func(m Member) bool { return m.Incompatible == "" })
}

// A MemberKey identifies a member.
type MemberKey struct {
	ID   string `json:"id" description:"its id, the hash of its public key"`
	Name string `json:"name" description:"its name"`
}

// RemoveOptions is the optional body of POST /members/{name}/remove.
type RemoveOptions struct {
	KeepOffline bool `json:"keep_offline,omitempty" description:"offline members get the new token when they return"`

	Shown []MemberKey `json:"shown,omitzero" description:"the list keepable that the user has agreed to; teammates can then add nobody to it"`
}

// Admin is a team's administrator, as a node has pinned it.
type Admin struct {
	ID   string `json:"id" description:"its id, the hash of its public key"`
	Name string `json:"name" description:"its name"`
}

// A Removal says who has removed whom.
type Removal struct {
	Name      string    `json:"name" description:"name of the removed member"`
	By        string    `json:"by,omitempty" description:"name of the member that removed it, if known"`
	Time      time.Time `json:"time" description:"when that happened"`
	IsRefused bool      `json:"refused,omitempty" description:"it did not count, since it was not the administrator's"`
	Text      string    `json:"text" description:"the removal as a sentence"`
}

// Member is one node of the cluster.
type Member struct {
	ID       string    `json:"id" description:"id of the member, derived from its public key"`
	Name     string    `json:"name" description:"name of the member"`
	Model    string    `json:"model" description:"model type, such as randforest"`
	Program  string    `json:"program,omitempty" description:"the member's Caucus version, such as 0.2.0"`
	URL      string    `json:"url" description:"base URL of its HTTP API"`
	Via      string    `json:"via,omitempty" description:"the member that relays messages to it, if there is no direct connection"`
	State    string    `json:"state" enum:"online,offline,other task" description:"other task: the member predicts something else, so it does not vote here"`
	Down     bool      `json:"down,omitempty" description:"the node is online, but its model server does not respond"`
	Excluded bool      `json:"excluded,omitempty" description:"its class codes, units or unnamed features conflict with this node's, so it does not vote here"`
	Reason   string    `json:"reason,omitempty" description:"why a running member cannot vote"`
	Since    time.Time `json:"since" description:"when the member went online or offline"`
	Accuracy float64   `json:"accuracy,omitempty" description:"held-out accuracy that the member reports on its own data, from 0 to 1"`
	Balanced float64   `json:"balanced_accuracy,omitempty" description:"its balanced accuracy: the mean recall over all classes"`
	Range    []float64 `json:"accuracy_range,omitempty" description:"95% CI of the accuracy"`
	Later    *ml.Later `json:"later,omitempty" description:"its score in a time-based split, if worse"`
	Facts    *ml.Facts `json:"facts,omitempty" description:"its baseline score, feature importances and other diagnostics"`
	Error    float64   `json:"error,omitempty" description:"regression: held-out MAE that the member reports on its own data"`
	Asks     string    `json:"asks,omitempty" description:"an external host to which the member's model sends input rows"`
	CopyOf   string    `json:"copy_of,omitempty" description:"name of a member with the same model type, training data and predictions; copies share one vote"`
	Copy     time.Time `json:"copy,omitzero" description:"when the member lent its model to this node"`
	Measured int       `json:"measured,omitempty" description:"number of members that have scored its model on their own rows"`
	Noted
	MS float64 `json:"ms,omitempty" description:"latency of its last vote in milliseconds"`

	Incompatible string `json:"incompatible,omitempty" enum:"older,newer" description:"its version has another protocol, so it cannot connect; the state is then offline, and reason says who must update"`

	FromFile    bool `json:"from_file,omitempty" description:"its model comes from an exported model file (--with); the state is then offline"`
	LentAnswers int  `json:"lent_answers,omitempty" description:"it lends no model, but predictions for this many rows"`

	Labelled *LabelledScore `json:"labelled_score,omitempty" description:"its score on the labelled rows of this node, if it reports no score of its own"`

	Ref         string `json:"ref,omitempty" description:"the name or id that means only this member in the settings weights and trust"`
	WeightEntry string `json:"weight_entry,omitempty" description:"the name in the setting weights that covers it, possibly a former one"`
	TrustEntry  string `json:"trust_entry,omitempty" description:"the entry of the setting trust that covers it, possibly me or members"`
}

// ReportsScore reports whether the member's model card has an accuracy or an MAE.
func (m Member) ReportsScore() bool { return m.Accuracy > 0 || m.Error > 0 }

// A LabelledScore is how a member did on the labelled rows that a node fits its weights on.
type LabelledScore struct {
	Rows     int       `json:"rows" description:"number of rows scored"`
	Accuracy *float64  `json:"accuracy,omitempty" description:"classification: accuracy from 0 to 1"`
	Range    []float64 `json:"accuracy_range,omitempty" description:"95% CI of the accuracy; absent for a bound"`
	Error    *float64  `json:"error,omitempty" description:"regression: MAE"`
	IsBound  bool      `json:"is_bound,omitempty" description:"it may have been trained on these rows, so on new ones it does at most this well"`
}

// Card is the reply of GET /card: the node's model card, with its features, target and classes.
type Card struct {
	Name     string `json:"name" description:"name of the node"`
	Version  string `json:"version" description:"its Caucus version"`
	For      string `json:"for,omitempty" enum:"me,anyone" description:"the node's default for the option for"`
	Here     bool   `json:"here,omitempty" description:"the node predicts locally, and never sends inputs to peers"`
	Choice   bool   `json:"choice,omitempty" description:"predictions depend on the option for, so a client should offer it"`
	Role     string `json:"role,omitempty" enum:"teacher,student" description:"teacher if this node hands out a table, student if it got one"`
	External bool   `json:"external,omitempty" description:"a voter is a model server or language model, so each row may cost a request"`
	ID       string `json:"id_column,omitempty" description:"the column by which rows are matched with teammates (--id)"`
	Columnar bool   `json:"columnar,omitempty" description:"POST /consensus also takes the Python package's binary tables"`

	ColumnarTable bool `json:"columnar_table,omitempty" description:"POST /consensus/table also takes the CLI's binary tables"`

	Unconfirmed []string `json:"unconfirmed_classes,omitempty" description:"classes of teammates that may be other codes for this node's"`

	PersonColumn string `json:"person_column,omitempty" description:"the person column, if it was recognised and not stated; needs the password"`

	Voters       int    `json:"voters" description:"number of members that can vote now, this node included"`
	Recipients   string `json:"recipients,omitempty" description:"who gets an input row from this node, as a sentence; absent if nobody does"`
	NoRecipients string `json:"no_recipients" description:"the sentence in its place, also for a request with here=true"`
	Revision     string `json:"revision" description:"changes with the voters, their models and their weights"`

	OwnNames ml.Spelling `json:"own_names,omitzero" description:"for Iris, the names in this node's table that differ from target and classes"`

	ml.Card
	Classes []string    `json:"classes" description:"the classes of all members; the prediction of /consensus is an index into this list"`
	Others  []ml.Column `json:"others,omitempty" description:"features that only teammates use: first those that are constant here, then optional ones with empty set; needs the password"`
}

// Values of Card.Role.
const (
	Teacher = "teacher"
	Student = "student"
)

// Removed is the reply of POST /members/{name}/remove and /retire.
type Removed struct {
	Name        string   `json:"name" description:"name of the removed member"`
	Unconfirmed []string `json:"unconfirmed" description:"members that did not confirm; after a removal, they need the new join link"`
	Invitation  string   `json:"invitation" description:"the new arguments of caucus serve with which teammates join"`
	Note        string   `json:"note,omitempty" description:"set if the member's model still votes here, because it was loaded with --with"`

	Warning string `json:"warning,omitempty" description:"set if the member was the team's only relay"`

	Kept      []string `json:"kept,omitempty" description:"offline members that get the new token when they return"`
	LockedOut []string `json:"locked_out,omitempty" description:"members that were locked out before, as far as this node knows; one that a teammate has invited again needs the new join link"`

	Incompatible []string `json:"incompatible,omitempty" description:"members with another protocol: until the versions fit, they may still serve the removed member, and cannot take the new token"`
}

// Finding is one line of GET /doctor.
type Finding struct {
	Question string `json:"question" description:"what was checked"`
	OK       bool   `json:"ok" description:"the check passed"`
	What     string `json:"what" description:"what the check found"`
	Do       string `json:"do,omitempty" description:"one step that fixes the problem"`
}

// Phone is the reply of GET /phone.
type Phone struct {
	URL string `json:"url" description:"URL of the web UI, without the password"`
	QR  []byte `json:"qr" description:"that URL as a QR code: a PNG in base64"`
}

// NewKind suggests a model type for a new member: of four good types, the one that the team uses least.
func NewKind(members []Member) string {
	good := []string{"randforest", "boost", "auto", "linear"} // ties go to the first two
	uses := map[string]int{}
	for _, m := range members {
		uses[m.Model]++
	}
	return slices.MinFunc(good, func(a, b string) int { return uses[a] - uses[b] })
}

// Credentials are the bearer tokens that a node accepts.
type Credentials struct {
	Password     string `json:"password" description:"bearer token for all routes"`
	MetricsToken string `json:"metrics_token" description:"bearer token for GET /metrics only"`
}

// TimeOrDay formats Member.Since. After a restart, a node knows only the day, which it gives as midnight in UTC.
func TimeOrDay(since time.Time) string {
	if since.Equal(since.Truncate(24 * time.Hour)) {
		return since.UTC().Format("2 Jan")
	}
	return since.Local().Format("15:04")
}
