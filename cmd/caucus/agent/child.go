package agent

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"

	"caucus/cluster/state"
	"caucus/cmd/caucus/agent/resume"
	"caucus/cmd/caucus/migrate"
	"caucus/cmd/caucus/settings"
	"caucus/cmd/caucus/terminal"
	"caucus/cmd/caucus/terminal/describe"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/table"
	"caucus/ml/train"
	"caucus/node"
	"caucus/node/api"
	"caucus/node/note"
	"caucus/node/privacy"
)

// A notebook is the owner of a node that a parent process has started.
type notebook struct {
	*runner
	folderName string
	leftBehind []string // see childStarted
	hasStarted bool     // the parent has got childStarted

	othersDrop []string // the columns that the user's other nodes drop; only for the first start of a new node
}

// childStarted is the line of JSON that tells the parent process that the node has started.
type childStarted struct {
	Page     string   `json:"page"`
	Notes    []string `json:"notes"` // the warnings
	NotLent  string   `json:"not_lent,omitempty"`
	ByPolicy bool     `json:"by_policy,omitempty"` // the export policy has refused the model, so another kind would not help

	RareLabels string `json:"rare_labels,omitempty"`
	InCopy     string `json:"in_copy,omitempty"`
	InSample   string `json:"in_sample,omitempty"` // what follows from --send-rows, if rows are sent

	Units []int32 `json:"units,omitempty"` // the group of each row, for grouped cross-validation
	Folds [][]int `json:"folds,omitempty"` // the rows of each fold if they are in time order, as indexes into those sent

	Name       string   `json:"name"`
	LeftBehind []string `json:"left_behind,omitempty"` // stopped notebook nodes with teammates, which the user may want to resume
	Teammates  []string `json:"teammates,omitempty"`

	Kept    api.Settings `json:"kept"`    // the saved settings that the call has omitted
	Reset   api.Settings `json:"reset"`   // their defaults
	Invited api.Settings `json:"invited"` // what the invitation has tightened
}

// shownName is the state file with the first name of a node that was shared without one, such as ana-SVC.
const shownName = "shown-name"

// serveChild runs a node for a parent process. It reads the training rows and an exported model, if the parent sends them.
// After the first attempt to join, it prints childStarted. given has only the settings of the command.
func (h *Host) serveChild(ctx context.Context, c Command, given node.Config) error {
	if s := c.Change.Given(); s.HandOut || s.Test != "" {
		return terminal.UsageError("a notebook cannot hand out a table. Start a node for that in a terminal: caucus serve FILE --hand-out")
	}
	h.isChild = true
	cleanUp := h.adoptTemporaryHome()
	defer cleanUp()
	before, _ := os.ReadDir(given.StateRoot) // the folder does not exist before the first start
	folder, err := given.OpenFolder()
	if err != nil {
		return err
	}
	defer folder.Close()
	if err := migrate.Folder(folder); err != nil {
		return err
	}
	root := migrate.Root(given.StateRoot)
	n := &notebook{runner: h.newRunner(folder, c.Change), folderName: folder.Name()}
	n.owner = n
	isNew := !slices.ContainsFunc(before, func(f os.DirEntry) bool { return strings.EqualFold(f.Name(), folder.Name()) })
	if name := cmp.Or(h.Machine.Owner, "node") + "-" + folder.Name(); isNew && c.Parent.Unnamed && len(name) <= 60 {
		_ = folder.Write(shownName, []byte(name)) // ignore the error: the node is then named after its folder
	}
	if isNew && len(given.Join) == 0 && given.Token == nil {
		n.leftBehind = h.stoppedNotebooks(root, before)
	}
	stdin := bufio.NewReader(os.Stdin)
	if n.parent, err = c.Parent.read(stdin); err != nil {
		return err
	}
	ctx = n.parent.follow(ctx, stdin, c.Parent.HeldOut, cleanUp)
	c.Change.Typed = n.parent.arguments(c.Change.Typed)
	n.parent.person = c.Change.Typed.Person
	last := resume.CancelJoin(folder, settings.ReadLast(folder), c.Change)
	c.Change.Related = []settings.Settings{last.RestrictionsByName(root, given.Name)}
	if hasRun := last.Port != ""; !hasRun {
		for _, other := range root.All() {
			n.othersDrop = append(n.othersDrop, other.Effective.Drop...)
		}
	}
	if isSecond := given.Name != "" && folder.Name() != given.Name; isSecond && len(given.Join) == 0 {
		const text = "%s still runs in another kernel or terminal, so this is another node, %s. " +
			"To keep your team, stop the first one, and share again"
		last.Notes = append(last.Notes, fmt.Sprintf(text, given.Name, folder.Name()))
	}
	return n.run(ctx, resume.Decide(folder, last, c.Change))
}

// temporaryMarker is the file with which caucus.load marks a state directory that it has created for one node.
const temporaryMarker = "remove-this-folder-at-exit"

// adoptTemporaryHome returns a function that removes the state directory if it has the marker. A parent that is killed
// cannot do that itself.
func (h *Host) adoptTemporaryHome() (cleanUp func()) {
	home := h.Machine.Home
	if _, err := os.Stat(filepath.Join(home, temporaryMarker)); err != nil {
		return func() {}
	}
	signal.Ignore(syscall.SIGPIPE) // otherwise, writing to a dead parent ends this process at once
	return func() { os.RemoveAll(home) }
}

// arguments returns the settings of a call of share: its flags, and what its data imply.
func (p fromParent) arguments(typed settings.Settings) settings.Settings {
	keys := typed.Keys()
	if p.persons != nil {
		typed.Person = cmp.Or(typed.Person, settings.UnnamedPersons)
		keys = append(keys, settings.Person)
	}
	if p.lends() {
		typed.Lend = true
		keys = append(keys, settings.Lend)
	}
	return typed.Stating(settings.FromShare, keys...)
}

// stoppedNotebooks returns the stopped notebook nodes that have teammates, so that the user can go back to one.
func (h *Host) stoppedNotebooks(root settings.Root, folders []os.DirEntry) (names []string) {
	running, _ := api.FindRunning(h.Machine) // ignore the error: at worst, running nodes are listed too
	for _, f := range folders {
		l := root.Node(f.Name())
		runs := func(r api.Running) bool { return r.Password == l.Password }
		if len(l.Teammates) > 0 && !l.WasServed() && !slices.ContainsFunc(running, runs) {
			names = append(names, f.Name())
		}
	}
	return names
}

const changeInNotebook = "This node was started by a notebook or a script. Change it there, in caucus.share."

// admit refuses a change that needs the notebook's model or data.
func (n *notebook) admit(c settings.Change) error {
	refused := c.Typed.Without(settings.KeysWith(settings.Restriction, settings.Weighting)...)
	refused = refused.Without(settings.Name, settings.SendRows)
	if n.parent.lends() || !refused.Lend {
		refused = refused.Without(settings.Lend)
	}
	if refused.IsEmpty() {
		return nil
	}
	return api.NewProblem(http.StatusForbidden, fmt.Sprintf("%s cannot change while it runs. %s", refused.Keys()[0], changeInNotebook))
}

func (n *notebook) complete(p *plan, show note.Sink) {
	p.config.Setup.Fixed = changeInNotebook
	if n.node == nil {
		p.config.DisplayName = n.firstName(p)
	} else {
		p.config.DisplayName = cmp.Or(p.Change.Typed.Name, n.node.Name())
	}
	if columns := resume.Undropped(p.Last.Effective, p.Settings, p.config.Model.Card()); n.hasStarted && len(columns) > 0 {
		const text = "%s is no longer dropped, so others can see data about it. A new drop list replaces the saved one"
		p.warnings = append(p.warnings, note.Warning(text, strings.Join(columns, ", ")))
	}
	if !n.hasStarted {
		p.warnings = append(p.warnings, n.droppedByOthersNote(p)...)
	}
	if n.parent.rows == nil || n.hasStarted { // at the start, a parent that sends rows says that itself
		showConsents(show, p.config)
		showMailedAndRare(show, p.config)
	}
	if n.parent.rows != nil {
		p.notes = append(p.notes, p.warnings...)
	}
}

// droppedByOthersNote warns of the features that another node of the user drops, as resume.WarnOfUndropped does.
func (n *notebook) droppedByOthersNote(p *plan) note.List {
	others := settings.Settings{Drop: n.othersDrop}
	columns := resume.Undropped(others, p.Settings, p.config.Model.Card())
	if len(columns) == 0 {
		return nil
	}
	list, _ := json.Marshal(slices.Concat(p.Settings.Drop, columns)) // cannot fail for strings
	const text = "another node of yours drops %s. This one does not, so others can see data about it. " +
		"To drop it: node.set(drop=%s)"
	return note.List{note.Warning(text, strings.Join(columns, ", "), list)}
}

// firstName returns the name that teammates see. A generated one has the current model type.
func (n *notebook) firstName(p *plan) string {
	generated, _ := os.ReadFile(n.folder.Path(shownName)) // most nodes have none
	if len(generated) == 0 {
		return p.config.ShownName()
	}
	owner := strings.TrimSuffix(string(generated), n.folderName)
	number := folderNumber.FindString(n.folderName)
	if name := owner + p.config.Model.Card().Kind + number; state.CheckName(name) == nil {
		return name
	}
	return string(generated)
}

// folderNumber matches the suffix that tells two running nodes of one name apart.
var folderNumber = regexp.MustCompile(`-\d+$`)

// record keeps the task of "caucus serve", whose table stays saved. Otherwise the node's card has it.
func (n *notebook) record(p *plan, _ ml.Card) settings.Record {
	r := p.Record
	if !p.Last.WasServed() {
		r.Task = settings.Task{}
		r.Name = p.config.DisplayName // see Last.RestrictionsByName
	}
	return r
}

func (n *notebook) save(p *plan) {
	write := p.Record.Write
	old := settings.ReadBeforeJoin(n.folder)
	flags := p.Record.Saved().Flags()
	isSame := old.Saved().Flags() == flags && p.Last.Saved().Flags() == flags // those differ after an interrupted start
	if isSame && (flags == "" || old.Name == p.Record.Name) {
		write = p.Record.WriteJoin
	}
	if err := write(n.folder); err != nil {
		p.warnings = append(p.warnings, note.Warning("saving the settings failed, so repeat them next time: %v", err))
	}
}

// announce tells the parent how the first start went.
func (n *notebook) announce(ctx context.Context) error {
	if n.hasStarted {
		return nil
	}
	n.hasStarted = true
	p := n.plan
	team := n.node.Members(ctx)
	kept := p.Kept.Merge(p.Inherited)
	started := childStarted{
		Page:       n.node.WebUILink(),
		Name:       n.node.Name(),
		Notes:      n.startNotes(team),
		RareLabels: privacy.RareLabels(p.config.Table, p.config.MinRows),
		LeftBehind: n.leftBehind,
		Kept:       ToAPI(kept),
		Reset:      ToAPI(kept.Reset()),
		Invited:    ToAPI(p.Invited),
	}
	for _, m := range slices.Concat(team.Members[1:], team.Absent) {
		if !m.FromFile && !n.node.Status().Join.HasNotJoined() {
			started.Teammates = append(started.Teammates, m.Name)
		}
	}
	if n.parent.heldOut != nil && p.config.Table != nil {
		started.Units = p.config.Table.Units
		started.Folds = consecutiveFolds(ctx, p.config.Table)
	}
	if p.config.NotLent != nil {
		started.NotLent = p.config.NotLent.Error()
		started.ByPolicy = p.config.Policy.CheckModel() != nil
	} else if p.config.LentFile != nil {
		started.InCopy = p.config.LentFileDisclosure()
	}
	if p.config.SendsRows {
		started.InSample = p.config.SampleDisclosure()
	}
	return json.NewEncoder(terminal.Data(os.Stdout)).Encode(started)
}

// consecutiveFolds returns childStarted.Folds, or nil for random folds.
func consecutiveFolds(ctx context.Context, t *dataset.Dataset) (folds [][]int) {
	order := train.FindTimeOrder(ctx, t)
	if order == nil {
		return nil
	}
	for _, fold := range order.Folds() {
		folds = append(folds, table.Pick(t.InFile, fold))
	}
	return folds
}

func (n *notebook) startNotes(team api.Members) (notes []string) {
	switch {
	case team.JoinProblem == "":
		all := append(describe.MemberNotes(team), describe.FindingNotes(team.Differences, n.node.URL())...)
		notes = slices.DeleteFunc(all, func(one note.Note) bool { return one.Severity == note.IsHint }).Texts()
	case n.node.Status().Join.HasNotJoined():
		notes = []string{"NOT joined: " + team.JoinProblem}
	default:
		notes = []string{"You are still in your team, but " + team.JoinProblem}
	}
	if len(n.plan.Record.Joining) > 0 && !n.plan.Change.Given().Has(settings.Join) {
		notes = append(notes, `your last join is still pending. To cancel it, pass join=""`)
	}
	notes = slices.Concat(notes, n.plan.Notes, n.plan.warnings.Texts())
	if rows := n.node.WithheldLabels(); rows > 0 {
		notes = append(notes, describe.Withheld(rows, "caucus", n.node.URL()))
	}
	if text := n.node.Status().Network.TunnelNote(); text != "" {
		notes = append(notes, text)
	}
	return notes
}

func (n *notebook) await(ctx context.Context) (*change, error) {
	select {
	case <-ctx.Done():
		n.folder.MarkStopping()
		return nil, nil
	case err := <-n.node.Failed():
		return nil, err
	case c := <-n.changes:
		return &c, nil
	}
}
