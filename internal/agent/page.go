package agent

import (
	"cmp"
	"encoding/csv"
	"errors"
	"maps"
	"path/filepath"
	"reflect"
	"regexp"
	"strconv"
	"strings"

	"github.com/spf13/pflag"

	"caucus/cluster/state"
	"caucus/internal/agent/resume"
	"caucus/internal/settings"
	"caucus/internal/terminal/describe"
	"caucus/ml"
	"caucus/node/api"
)

// switches has the web UI's explanation of each switch: which data leaves the machine when it is on.
var switches = map[string]string{
	"lend":         "Each teammate gets a copy of your model, which votes while you are offline. They may keep it, and they pass it on to later members.",
	"here":         "No input and no labelled row leaves this machine: only your model and lent models vote.",
	"members-only": "Only members of your team get predictions from your model. Guests without the password get none.",
	"hand-out": "Anyone with your join link gets your table and its target, except the hidden test set and dropped columns. " +
		"That includes names and ids, unless you drop them.",
	"tunnel": "Anyone on the Internet can reach this node through srv.us, which sees guests' inputs and predictions.",
}

// pageFields returns a pointer to each field of s, by the name of its flag.
func pageFields(s *api.Settings) map[string]any {
	fields := map[string]any{}
	for field, value := range reflect.ValueOf(s).Elem().Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		fields[name] = value.Addr().Interface()
	}
	return fields
}

// setFlags sets flags from a PATCH /settings body. File names refer to uploads, so the web UI cannot name other local files.
func (h *runner) setFlags(flags *pflag.FlagSet, to api.Settings) error {
	now, typed := h.shown.Load().Settings, settings.Settings{}
	if to.Join != nil {
		h.addInvitedPrivacy(typed, *to.Join)
	}
	for name, field := range pageFields(&to) {
		if text, ok := field.(**string); ok && *text != nil && name != "name" { // a new name is applied by h.prepare, not as a flag
			typed[name] = **text
		} else if on, ok := field.(**bool); ok && *on != nil {
			typed[name] = strconv.FormatBool(**on)
		}
	}
	if to.Tunnel != nil {
		typed["tunnel"] = map[bool]string{true: cmp.Or(h.plan.config.Tunnel, h.PageTunnel)}[*to.Tunnel]
	}
	if to.Drop != nil {
		typed["drop"] = withCommas(*to.Drop)
	}
	if to.Ignore != nil {
		typed["ignore"] = withCommas(*to.Ignore)
	}
	if to.With != nil {
		var err error
		if typed["with"], err = h.withFlag(*to.With); err != nil {
			return err
		}
	}
	if to.Params != nil {
		var pairs []string
		for name, value := range *to.Params {
			pairs = append(pairs, name+"="+cmp.Or(value, "None"))
		}
		typed["params"] = withCommas(pairs)
	}
	if typed["label"] == *now.Label && typed["data"]+*now.Data == "" { // no data file: a table from a teammate brings its own target
		delete(typed, "label")
	}
	for name, text := range typed {
		var err error
		if settings.IsFile(name) && text != "" {
			text, err = h.files.Path(text)
		}
		if err = cmp.Or(err, flags.Set(name, text)); err != nil {
			return err
		}
	}
	return cmp.Or(h.clearAbsentPerson(flags), checkJoin(to, *now.Name))
}

// clearAbsentPerson ends --person if a new table lacks that column, since the web UI has no control for it.
func (h *runner) clearAbsentPerson(flags *pflag.FlagSet) error {
	given, person := settings.Given(flags), h.plan.model.Person
	if person == "" || given["data"] == "" || ml.FindName(resume.ColumnsOf(given["data"], given["sheet"]), person) >= 0 {
		return nil
	}
	h.Terminal.Say("Note: the new table has no column %s, so its centroids may describe single persons", person)
	return flags.Set("person", "")
}

// These patterns find flags in a pasted invitation. Chat programs may have changed its quotes.
var (
	pastedGroups = regexp.MustCompile(` --groups (\d+)`)
	pastedDrop   = regexp.MustCompile(` --drop ["'“]?(\+.+?)["'”]? --`)
	pastedPerson = regexp.MustCompile(` --person[ =]["'“]?(.+?)["'”]? --`)
)

// addInvitedPrivacy copies privacy flags from a pasted join command into the settings, if they make this node share less.
func (h *runner) addInvitedPrivacy(typed settings.Settings, line string) {
	minRows := h.plan.model.Groups
	for _, name := range []string{"members-only", "here"} {
		if strings.Contains(line, " --"+name) {
			typed[name] = "true"
		}
	}
	if found := pastedGroups.FindStringSubmatch(line); found != nil && minRows > 0 {
		if asked, err := strconv.Atoi(found[1]); err == nil && (asked == 0 || asked > minRows) {
			typed["groups"] = found[1]
		}
	}
	if found := pastedDrop.FindStringSubmatch(line); found != nil && h.plan.files()[0] != "" {
		typed["drop"] = found[1]
	}
	if found := pastedPerson.FindStringSubmatch(line); found != nil && h.plan.model.Person == "" {
		typed["person"] = found[1]
	}
}

// checkJoin rejects an empty join link or an invalid new node name in a PATCH /settings body. name is the current name.
func checkJoin(to api.Settings, name string) error {
	switch {
	case to.Join != nil && strings.Trim(*to.Join, " ,\r\n\t") == "":
		return errors.New("the join link is missing: paste the line that a teammate sent you")
	case to.Name == nil || *to.Name == "" || *to.Name == name:
		return nil
	}
	return state.CheckName(*to.Name)
}

func withCommas(items []string) string {
	var line strings.Builder
	_ = csv.NewWriter(&line).WriteAll([][]string{items}) // writing to a Builder cannot fail
	return strings.TrimSuffix(line.String(), "\n")
}

// setPlan records p as the node's current model and configuration, and builds the reply of GET /settings from it.
func (h *runner) setPlan(p *plan) {
	c, m, card := p.config, p.model, p.config.Model.Card()
	name := func(path string) *string {
		if !filepath.IsAbs(path) {
			return new("")
		}
		return new(filepath.Base(path))
	}
	kind, params := "", map[string]string{}
	if !m.IsPretrained() {
		kind = card.Kind
		maps.Copy(params, m.Params)
	}
	command := maps.Clone(p.next.Settings)
	for name, value := range p.typed {
		if value == "" && h.plan.next.Effective[name] != "" { // the restart command must clear this flag, or its saved value returns
			command[name] = ""
		}
	}
	delete(command, "name")
	if len(c.Join) > 0 {
		command["join"] = c.Join[0].String()
	}
	_, mailed := p.mailed()
	shown := &api.Setup{
		Settings: api.Settings{
			Data: name(p.files()[0]), Test: name(p.files()[1]), Label: new(cmp.Or(p.label, card.Target)),
			Drop: new(append([]string{}, c.Drop...)), Model: &kind, Params: &params, Name: &p.next.Name, Tunnel: new(c.Tunnel != ""),
			Ignore: new(p.ignored()), With: &mailed,
		},
		Flowers: p.hasFlowers(), Command: resume.Restart(h.selected.Name, command),
		About: describe.About(card, c.Model, p.leftOut()), Notes: p.notes, Kinds: describe.Kinds(), Switches: p.switchTexts(), LendsAnswers: m.Answers != "",
	}
	shown.Advice = append(describe.Advice(c.Model, p.leftOut()), p.advice...)
	for name, field := range pageFields(&shown.Settings) { // the remaining fields show the values of their flags
		value := p.flags.Lookup(name).Value.String()
		if text, ok := field.(**string); ok && *text == nil && name != "join" {
			*text = &value
		} else if on, ok := field.(**bool); ok && *on == nil && !settings.IsForOneStart(name) {
			*on = new(value == "true")
		}
	}
	shown.Unnamed = p.next.Name != p.next.Settings["name"] && h.isDefaultName(p.next.Name)
	shown.TableEdits = c.HiddenTest.Edits
	if t := c.HiddenTest.Taken; t != nil {
		shown.Taken = t.KeeperName
	}
	h.plan = p
	h.shown.Store(shown)
}

// leftOut returns which flag to suggest for leaving out columns. That is --ignore for a table that a teacher handed out,
// since with --drop the student's table would differ from that of the class.
func (p *plan) leftOut() describe.LeftOut {
	if p.config.HiddenTest.Taken != nil {
		return describe.LeftOut{Ignores: true, Columns: p.ignored()}
	}
	return describe.LeftOut{Columns: p.config.Drop}
}

// ignored returns the columns of --ignore that the table has, as it spells them.
func (p *plan) ignored() []string {
	if p.config.Table == nil {
		return []string{}
	}
	return append([]string{}, p.config.Table.Ignored...)
}
