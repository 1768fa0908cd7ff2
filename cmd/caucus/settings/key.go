package settings

import (
	"reflect"
	"slices"
	"strings"

	"caucus/ml/train"
)

// A Key is the name of a setting's flag.
type Key string

// The settings that have rules of their own. Others need no constant.
const (
	Model         Key = "model"
	Data          Key = "data"
	Label         Key = "label"
	As            Key = "as"
	Sheet         Key = "sheet"
	Drop          Key = "drop"
	Person        Key = "person"
	Ignore        Key = "ignore"
	Params        Key = "params"
	ModelFile     Key = "model-file"
	Upstream      Key = "upstream"
	LLM           Key = "llm"
	Groups        Key = "groups"
	Lend          Key = "lend"
	SendRows      Key = "send-rows"
	Answers       Key = "answers"
	ID            Key = "id"
	AllowGuessing Key = "allow-guessing"
	With          Key = "with"
	HandOut       Key = "hand-out"
	Test          Key = "test"
	FeatureNames  Key = "feature-names"
	LabelNames    Key = "label-names"
	Join          Key = "join"
	Name          Key = "name"
	Listen        Key = "listen"
	PublicURL     Key = "public-url"
	Tunnel        Key = "tunnel"
	For           Key = "for"
	Nearby        Key = "nearby"
	Here          Key = "here"
	MembersOnly   Key = "members-only"
	AllowOrigin   Key = "allow-origin"
	Config        Key = "config"

	LLMKeyFile       Key = "llm-key-file"
	TokenFile        Key = "token-file"
	MetricsTokenFile Key = "metrics-token-file"
)

// A Trait is a property of a setting.
type Trait string

// What a setting decides.
const (
	selectsNode  Trait = "selects"     // which saved node is resumed, or whether a new one starts
	definesModel Trait = "model"       // the model
	definesTask  Trait = "task"        // what the model predicts
	OfReply      Trait = "reply"       // how an app's reply is read
	sharing      Trait = "sharing"     // that more leaves the node than by default
	Restriction  Trait = "restriction" // that less leaves; omitting it never lifts it
	Weighting    Trait = "weighting"   // how this node weights the votes
)

// When a setting ends. Without one of these traits, it lasts until it is changed.
const (
	OneStart  Trait = "once"       // when the node stops
	PerTable  Trait = "per-table"  // when --data changes
	perServer Trait = "per-server" // when the model's server, file or type changes
)

// How a setting is saved.
const (
	Path     Trait = "path"   // as an absolute path, or a list of those
	backedUp Trait = "backup" // twice, since it matters for privacy
)

const maxSettings = 64

// A declaration is a parsed field of Settings.
type declaration struct {
	field    reflect.StructField
	traits   []string
	commands []string
}

var allKeys, declarations = declare()

func declare() (keys []Key, byKey map[Key]*declaration) {
	byKey = map[Key]*declaration{}
	for field := range reflect.TypeFor[Settings]().Fields() {
		if !field.IsExported() {
			break // the settings come first, so the index of a key is that of its field
		}
		key := Key(field.Tag.Get("flag"))
		keys = append(keys, key)
		byKey[key] = &declaration{
			field:    field,
			traits:   strings.Split(field.Tag.Get("traits"), ","),
			commands: strings.Split(field.Tag.Get("in"), ","),
		}
	}
	return keys, byKey
}

func keysWhere(keep func(Key) bool) []Key {
	return slices.DeleteFunc(All(), func(k Key) bool { return !keep(k) })
}

// All returns the keys of all settings, in the order of their declaration.
func All() []Key { return slices.Clone(allKeys) }

// KeysWith returns the settings that have any of the traits.
func KeysWith(traits ...Trait) []Key { return keysWhere(func(k Key) bool { return k.Is(traits...) }) }

// KeysOf returns the settings of a command other than "serve", which has all.
func KeysOf(command string) []Key {
	return keysWhere(func(k Key) bool { return slices.Contains(declarations[k].commands, command) })
}

// Exists reports whether k names a setting. The other methods of Key require that.
func (k Key) Exists() bool { return declarations[k] != nil }

// Is reports whether the setting has any of the traits.
func (k Key) Is(traits ...Trait) bool {
	return slices.ContainsFunc(traits, func(t Trait) bool { return slices.Contains(declarations[k].traits, string(t)) })
}

// IsBool reports whether the setting's flag needs no argument.
func (k Key) IsBool() bool { return declarations[k].field.Type.Kind() == reflect.Bool }

// Help describes the setting, with the name of its argument between back quotes.
func (k Key) Help() string { return helpMarks.Replace(declarations[k].field.Tag.Get("description")) }

var helpMarks = strings.NewReplacer("<", "`", ">", "`", "$KINDS", strings.Join(train.Kinds(), ", "))

// Default returns the setting's default as text, or "" if that is zero.
func (k Key) Default() string { return declarations[k].field.Tag.Get("default") }

func (k Key) index() int { return declarations[k].field.Index[0] }

// EnvName returns the environment variable of a flag, such as CAUCUS_PUBLIC_URL for public-url.
func EnvName(flag string) string {
	return "CAUCUS_" + strings.ToUpper(strings.ReplaceAll(flag, "-", "_"))
}

// Unalias maps flag names known from other programs, such as --target, to ours.
func Unalias(flag string) string {
	switch flag {
	case "target":
		return string(Label)
	case "port":
		return string(Listen)
	}
	return flag
}
