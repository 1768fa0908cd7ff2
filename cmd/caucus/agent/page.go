package agent

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"caucus/cluster/state"
	"caucus/cmd/caucus/settings"
	"caucus/cmd/caucus/terminal/describe"
	"caucus/ml"
	"caucus/node/api"
)

// switches has the web UI's explanation of each switch: which data leaves the machine when it is on.
var switches = map[string]string{
	"lend":         "Each teammate gets a copy of your model, which votes while you are offline. They may keep it, and pass it on to later members.",
	"here":         "No input and no labelled row leaves this machine: only your model and lent models vote.",
	"members-only": "Only members of your team get predictions from your model. Guests without the password get none.",
	"hand-out": "Anyone with your join link gets your table and its target, except the hidden test set and dropped columns. " +
		"That includes names and ids, unless you drop them.",
	"tunnel": "Anyone on the Internet can reach this node through srv.us, which sees guests' inputs and predictions.",
}

// apiFields returns the fields of s, which are pointers, by the name of their setting.
func apiFields(s *api.Settings) map[settings.Key]reflect.Value {
	fields := map[settings.Key]reflect.Value{}
	for field, value := range reflect.ValueOf(s).Elem().Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		fields[settings.Key(name)] = value
	}
	return fields
}

// ToAPI returns the stated settings that the HTTP API has with the same type.
func ToAPI(s settings.Settings) (to api.Settings) {
	for k, field := range apiFields(&to) {
		value := s.Value(k)
		if !s.Has(k) || value.Addr().Type() != field.Type() {
			continue
		}
		switch { // JSON's null would mean omitted
		case value.Kind() == reflect.Slice && value.IsNil():
			value.Set(reflect.MakeSlice(value.Type(), 0, 0))
		case value.Kind() == reflect.Map && value.IsNil():
			value.Set(reflect.MakeMap(value.Type()))
		}
		field.Set(value.Addr())
	}
	return to
}

// typedBy returns the settings in a PATCH /settings body.
func (h *runner) typedBy(to api.Settings) (s settings.Settings, err error) {
	for k, field := range apiFields(&to) {
		switch {
		case field.IsNil():
			continue
		case k == settings.Join:
			s.Join = []string{*to.Join}
		case k != settings.Tunnel:
			s.Value(k).Set(field.Elem())
		case *to.Tunnel:
			s.Tunnel = cmp.Or(h.plan.config.Tunnel, h.PageTunnel)
		}
		s = s.Stating(settings.FromSet, k)
	}
	for name, value := range s.Params {
		s.Params[name] = cmp.Or(value, "None")
	}
	now := h.shown.Load().Settings
	if s.Label == *now.Label && s.Data+*now.Data == "" { // no data file: a table from a teammate brings its own target
		s = s.Without(settings.Label)
	}
	if err := h.findUploads(&s); err != nil {
		return s, err
	}
	return s, checkJoin(to, *now.Name)
}

// findUploads replaces the names of uploads by their paths. So a request cannot name other local files.
func (h *runner) findUploads(s *settings.Settings) (err error) {
	for _, k := range settings.KeysWith(settings.Path) {
		if name, isOne := s.Value(k).Addr().Interface().(*string); isOne && *name != "" {
			if *name, err = h.files.Path(*name); err != nil {
				return err
			}
		}
	}
	s.With, err = h.mailedPaths(s.With)
	return err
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

// setPlan records p as the node's current model and configuration, and builds the reply of GET /settings from it.
func (h *runner) setPlan(p *plan) {
	c := p.config
	noted := api.NewNoted(p.pageNotes())
	shown := &api.Setup{
		Settings:     p.shownSettings(),
		Values:       p.values(),
		Fixed:        c.Setup.Fixed,
		Flowers:      p.hasFlowers(),
		Unnamed:      c.DisplayName != p.Stored.Saved().Name && h.isDefaultName(c.DisplayName),
		Command:      p.command(),
		About:        describe.About(c.Model.Card(), c.Model, p.leftOut()),
		Notes:        append([]string{}, noted.Notes...),
		NoteDetails:  noted.NoteDetails,
		Kinds:        describe.Kinds(),
		Switches:     p.switchTexts(),
		LendsAnswers: p.Settings.Answers != "",
		Advice:       append(describe.Advice(c.Model, p.leftOut()), p.notes.Advice()...),
		TableEdits:   c.HiddenTest.Edits,
		NotDropped:   p.notDropped(),
		Model:        ownModel(c.Model.Card()),
	}
	if t := c.HiddenTest.Taken; t != nil {
		shown.Taken = t.KeeperName
	}
	text, _ := json.Marshal(shown) // the reply of GET /settings reports a failure
	shown.Revision = fmt.Sprintf("%.8x", sha256.Sum256(text))
	h.plan = p
	h.shown.Store(shown)
}

func ownModel(card ml.Card) api.OwnModel {
	own := api.OwnModel{Kind: card.Kind, Target: card.Target, Rows: card.Rows, Score: card.Accuracy, Later: card.Later, Facts: card.Facts}
	if !card.IsImageModel() {
		own.Features = ml.Names(card.Columns)
	}
	if card.Number != nil {
		own.IsNumber = true
		own.Score = card.Number.Error
	}
	return own
}

// shownSettings returns the settings as the web UI names them: uploads without a path, and columns as the table spells them.
func (p *plan) shownSettings() api.Settings {
	s := p.Settings.Absolute()
	card := p.config.Model.Card()
	for _, path := range []*string{&s.Data, &s.Test} {
		if filepath.IsAbs(*path) {
			*path = filepath.Base(*path)
		} else {
			*path = ""
		}
	}
	_, s.With = p.mailed()
	s.Label = cmp.Or(p.label, card.Target)
	s.Drop = slices.Concat(p.dropped(), p.notDropped())
	s.Ignore = p.ignored()
	s.Name = p.config.DisplayName
	s.Listen = p.Stored.Effective.Listen // a restart runs without the port, which it merely prefers
	s.For = p.config.For
	s.Model = card.Kind
	if s.IsPretrained() {
		s = s.Without(settings.Model, settings.Params)
	}
	shown := ToAPI(s.Stating(settings.FromLastStart, settings.All()...).Without(settings.KeysWith(settings.OneStart)...))
	shown.Tunnel = new(s.Tunnel != "")
	return shown
}

// values returns the stated settings with their sources, and all others that "caucus set" can change.
func (p *plan) values() (values []api.SettingValue) {
	s := p.Settings.Absolute().Without(settings.KeysWith(settings.OneStart)...)
	if s.Name != p.config.DisplayName {
		s.Name = p.config.DisplayName
		s = s.Stating(settings.Implied, settings.Name)
		if p.Record.KeepsName || p.Change.Typed.Source(settings.Name) == settings.FromSet {
			s = s.Stating(settings.FromSet, settings.Name)
		}
	}
	if s.Source(settings.Upstream) == settings.FromShare { // the notebook's own address, which is secret
		s = s.Without(settings.Upstream)
	}
	s.Listen = p.Stored.Effective.Listen // a restart runs without the port, which it merely prefers
	s.For = p.config.For
	s.Model = p.config.Model.Card().Kind
	s = s.Stating(settings.Implied, slices.DeleteFunc(settings.KeysOf("set"), s.Has)...)
	for _, k := range s.Keys() {
		values = append(values, api.SettingValue{Name: string(k), Value: s.Printable(k), Source: string(s.Source(k))})
	}
	return values
}

// command returns the command line that starts the node with these settings, or "" for a notebook's node.
func (p *plan) command() string {
	if p.config.RestartCommand == nil {
		return ""
	}
	typed := p.Change.Typed
	cleared := typed.Where(func(k settings.Key) bool { return typed.Text(k) == "" && p.Last.Effective.IsOn(k) })
	command := p.config.RestartCommand("", "") + p.Record.Saved().Merge(cleared).Without(settings.Name).Flags()
	if links := p.config.Join; len(links) > 0 {
		command += settings.Join.Flag(links[0].String())
	}
	return command
}

// dropped returns the columns of --drop that the table has, as it spells them.
func (p *plan) dropped() []string {
	if p.config.Table == nil {
		return p.config.Drop
	}
	return p.config.Table.Dropped
}

// notDropped returns the other names in --drop.
func (p *plan) notDropped() []string {
	switch {
	case p.hasFlowers():
		return p.Settings.Drop
	case p.config.Table == nil:
		return nil
	case p.config.Table.InFile == nil: // images
		return p.Settings.Drop
	}
	return p.config.Table.NotDropped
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
