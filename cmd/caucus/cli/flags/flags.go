// Package flags turns a command line, the environment and the --config file into a settings.Change.
package flags

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"caucus/cmd/caucus/settings"

	"github.com/spf13/pflag"
)

// A Set has the settings among a command's flags.
type Set struct {
	Typed settings.Settings // what the command line states, once it is parsed

	flags        *pflag.FlagSet
	keys         []settings.Key
	repeatsModel bool              // a flag in pretrained was given twice
	ownDrop      settings.Settings // see settings.Change.OwnDrop
}

// Declare adds a flag for each setting.
func (s *Set) Declare(flags *pflag.FlagSet, keys ...settings.Key) {
	s.flags = flags
	s.keys = keys
	for _, k := range keys {
		flag := flags.VarPF(value{s, k}, string(k), "", k.Help())
		flag.DefValue = k.Default()
		if k.IsBool() {
			flag.NoOptDefVal = "true"
		}
	}
}

// A value is the pflag.Value of a setting.
type value struct {
	set *Set
	key settings.Key
}

func (v value) String() string { return v.set.Typed.Text(v.key) }
func (v value) Type() string   { return v.set.Typed.Value(v.key).Type().String() }

// Set lets the last value win, which scripts use to override a setting. It remembers where users may expect both to apply.
func (v value) Set(text string) error {
	if first := v.String(); first != "" && text != "" && text != first {
		if v.key == settings.Test {
			return fmt.Errorf("it takes one value, and has %q already. Put the whole test set into one file", first)
		}
		v.set.repeatsModel = v.set.repeatsModel || slices.Contains(pretrained, v.key)
	}
	if v.key == settings.Drop && !strings.HasPrefix(text, "+") {
		_ = v.set.ownDrop.Parse(v.key, settings.FromFlag, text) // it accepts any text
	}
	if v.key == settings.Drop && len(v.set.Typed.Drop) > 0 { // only the first name of a list may have a +
		text = strings.TrimPrefix(text, "+")
	}
	return v.set.Typed.Parse(v.key, settings.FromFlag, text)
}

// pretrained has the flags that name an already trained model.
var pretrained = []settings.Key{settings.ModelFile, settings.LLM, settings.Upstream}

// CheckOneModel returns an error if the command line names more than one model.
func (s *Set) CheckOneModel() error {
	named := slices.DeleteFunc(slices.Clone(pretrained), func(k settings.Key) bool { return !s.Typed.IsOn(k) })
	if len(named) == 0 || len(named) == 1 && !s.repeatsModel {
		return nil
	}
	return errors.New("a node has one model: give only one --model-file, --llm or --upstream. " +
		"For each other model, start a node with its own --name and --join")
}

// Change reads the environment and the --config file. They also supply the flags that are no settings, such as --save.
// After an error, the change has all that was valid.
func (s *Set) Change() (c settings.Change, problem error) {
	c.Typed = s.Typed
	c.OwnDrop = s.ownDrop.Drop
	path := cmp.Or(s.Typed.Config, os.Getenv(settings.EnvName(string(settings.Config))))
	var file map[string]settings.Entry
	if path != "" && slices.Contains(s.keys, settings.Config) {
		file, problem = settings.ReadFile(path)
	}
	for name, entry := range file {
		if s.flags.Lookup(name) == nil {
			problem = fmt.Errorf("%s:%d: unknown setting %q", path, entry.Line, name)
		}
	}
	s.flags.VisitAll(func(f *pflag.Flag) {
		isOverridden := f.Changed
		read := func(layer *settings.Settings, source settings.Source, place, text string) {
			var err error
			if setting, ok := f.Value.(value); ok {
				err = layer.Parse(setting.key, source, text)
			} else if !isOverridden {
				err = f.Value.Set(text)
				f.Changed = true
			}
			if err != nil && !isOverridden && problem == nil {
				problem = fmt.Errorf("%s: invalid argument %q for \"--%s\" flag: %w", place, text, f.Name, err)
			}
		}
		if variable := settings.EnvName(f.Name); os.Getenv(variable) != "" {
			read(&c.Environment, settings.FromEnvironment, variable, os.Getenv(variable))
			isOverridden = true
		}
		for _, text := range file[f.Name].Values {
			read(&c.File, settings.FromFile, fmt.Sprintf("%s:%d", path, file[f.Name].Line), text)
		}
	})
	if tests := slices.Compact(file[string(settings.Test)].Values); len(tests) > 1 {
		problem = fmt.Errorf("%s: test takes one value. Put the whole test set into one file", path)
	}
	return c, problem
}
