package settings

import (
	"cmp"
	"slices"
	"testing"
)

func TestEachDeclarationIsValid(t *testing.T) {
	traits := []Trait{"", selectsNode, definesModel, definesTask, OfReply, sharing, Restriction, Weighting, OneStart, PerTable, perServer, Path, backedUp}
	commands := []string{"", "set", "up", "train", "export", "probe"}
	for k, d := range declarations {
		for _, trait := range d.traits {
			if !slices.Contains(traits, Trait(trait)) {
				t.Errorf("--%s has the unknown trait %s", k, trait)
			}
		}
		for _, command := range d.commands {
			if !slices.Contains(commands, command) {
				t.Errorf("--%s is in the unknown command %s", k, command)
			}
		}
		text := cmp.Or(k.Default(), Defaults().Stating(FromFlag, k).Text(k))
		var s Settings
		if err := s.Parse(k, FromFlag, text); err != nil || s.Text(k) != text || s.IsOn(k) {
			t.Errorf("the default %q of --%s is read as %q: %v", text, k, s.Text(k), err)
		}
	}
}

func TestParseInvitation(t *testing.T) {
	for name, c := range map[string]struct{ message, want string }{
		"all five":                 {`serve --drop +a,b --person "nr" --groups 0 --here --members-only --join "L"`, " --drop a,b --groups 0 --here --members-only --person nr"},
		"other flags are ignored":  {`--data /x --lend --tunnel x --hand-out --upstream u`, ""},
		"nothing is loosened":      {`--here=false --groups 2 --drop= --person= --person none --groups -3`, ""},
		"a chat has changed it":    {"Hi! —drop “+A Secret”\u00a0—here\n—join “L” Bye", ` --drop "A Secret" --here`},
		"a mail has wrapped it":    {"--drop \"+A\r\nSecret\" --groups\n20", ` --drop "A Secret" --groups 20`},
		"a flag in a name is text": {`--label "x --here" --join L`, ""},
		"a name has a quote":       {`--drop '+it'\''s' --here`, ` --drop "it's" --here`},
	} {
		t.Run(name, func(t *testing.T) {
			if got := ParseInvitation(c.message).Flags(); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestWeightFlagsAdjustRunningNodeOnlyFromTerminal(t *testing.T) {
	typed := Settings{Trust: []string{"bo"}}.Stating(FromFlag, "trust")
	for frontEnd, want := range map[FrontEnd]bool{Terminal: true, Shell: false} {
		if got := (Change{FrontEnd: frontEnd, Typed: typed}).OnlyAdjusts(); got != want {
			t.Errorf("front end %d: got %v", frontEnd, got)
		}
	}
}

func TestANegativeGroupSizeIsTheSameRestrictionAsZero(t *testing.T) {
	for _, text := range []string{"-1", " -1"} { // the CLI pads negative numbers, which would pass for flags
		s := Settings{Groups: 5}
		if err := s.Parse(Groups, FromFile, text); err != nil || s.Groups != 0 {
			t.Errorf("%q gives %d, and the error %v", text, s.Groups, err)
		}
	}
}
