package settings_test

import (
	"strings"
	"testing"

	"caucus/cmd/caucus/settings"
)

func TestPrivacyFlagsSurviveCorruptSettingsFile(t *testing.T) {
	const (
		monday = "--data a.csv --drop name --groups 50 --here --members-only"
		asWas  = "data=a.csv drop=name groups=50 here=true members-only=true"
		closed = "groups=0 here=true members-only=true"
	)
	for _, c := range []struct{ why, first, yaml, found, want, note string }{
		{"no YAML", monday, "{{{\x00", "", asWas, "from a backup"},
		{"empty", monday, " ", "", asWas, "from a backup"},
		{"cut at the end of a line", monday, "drop: name\ngroups: \"50\"\n", "", asWas, "from a backup"},
		{"cut in a line", monday, "drop: name\ngroups: \"50\"\nhere: true\nmembers-only: tr", "", asWas, "from a backup"},
		{"it was open", "--data a.csv", "{{{", "", "data=a.csv", "from a backup"},
		{"both files", monday, "{{{", "{{{", closed, "privacy settings are lost"},
		{"of 0.4.0", monday, " ", `{"target":"sick"}`, closed, "privacy settings are lost"},
		{"of 0.4.0, cut in a line", monday, "here: tr", `{"target":"sick"}`, closed, "privacy settings are lost"},
		{"of 0.4.0, and whole", monday, "model: svm", `{"target":"sick"}`, "model=svm", ""},
		{"its own file is gone", "--config closed.yaml", "config: gone.yaml", "", "members-only=true", "from a backup"},
		{"its own file has changed", "--config closed.yaml", "config: open.yaml", "", "model=svm", ""},
	} {
		root := t.TempDir()
		t.Chdir(root)
		putFile(t, "closed.yaml", "members-only: true")
		putFile(t, "open.yaml", "model: svm")
		start(t, root, c.first)
		if putFile(t, "node/serve.yaml", c.yaml); c.found != "" {
			putFile(t, "node/found.json", c.found)
		}
		today, notes := start(t, root, "")
		tomorrow, _ := start(t, root, "")
		if reported := strings.Join(notes, "\n"); today != c.want || tomorrow != c.want || !strings.Contains(reported, c.note) || c.note == "" && reported != "" {
			t.Errorf("%s: %s, then %s, want %s. Notes: %s", c.why, today, tomorrow, c.want, reported)
		}
	}
}

func TestPrivacyFlagIsSavedDespiteEqualEnvVar(t *testing.T) {
	root := t.TempDir()
	t.Setenv("CAUCUS_HERE", "true")
	start(t, root, "--here --join http://a:1")
	t.Setenv("CAUCUS_HERE", "")
	if got, _ := start(t, root, ""); got != "here=true" {
		t.Errorf("got %q", got)
	}
}

func TestEnvVarRestrictionLastsUntilItIsLifted(t *testing.T) {
	for variable, c := range map[string]struct{ value, want, lift string }{
		"CAUCUS_HERE":         {"true", "here=true", "--here=false"},
		"CAUCUS_MEMBERS_ONLY": {"true", "members-only=true", "--members-only=false"},
		"CAUCUS_GROUPS":       {"30", "groups=30", "--groups=5"},
		"CAUCUS_DROP":         {"town", "drop=town", "--drop="},
	} {
		root := t.TempDir()
		t.Setenv(variable, c.value)
		start(t, root, "")
		start(t, root, "")
		t.Setenv(variable, "")
		kept, _ := start(t, root, "")
		start(t, root, c.lift)
		if lifted, _ := start(t, root, ""); kept != c.want || lifted == c.want {
			t.Errorf("without %s: %q, and after %s: %q", variable, kept, c.lift, lifted)
		}
	}
}

func TestEnvVarRelaxesSavedRestrictionForOneStart(t *testing.T) {
	for value, wantNotes := range map[string]int{"10": 1, "20": 0} {
		root := t.TempDir()
		start(t, root, "--groups 20")
		t.Setenv("CAUCUS_GROUPS", value)
		today, notes := start(t, root, "")
		t.Setenv("CAUCUS_GROUPS", "")
		if tomorrow, _ := start(t, root, ""); today != "groups="+value || tomorrow != "groups=20" || len(notes) != wantNotes {
			t.Errorf("with %s: %s, then %s. Notes: %q", value, today, tomorrow, notes)
		}
	}
}

func TestConfigFileLiftingInvitationRestrictionWarns(t *testing.T) {
	root := t.TempDir()
	t.Chdir(root)
	putFile(t, "open.yaml", "members-only: false")
	start(t, root, "--config open.yaml --members-only --join http://a:1")
	if _, notes := start(t, root, "--config open.yaml"); !strings.Contains(strings.Join(notes, ""), "--members-only=false replaces --members-only;") {
		t.Errorf("got %q", notes)
	}
}

func TestSavedDropIsOptionalInNextTableIgnoringCase(t *testing.T) {
	first := settings.Apply(settings.Stored{}, command(t, "--data a.csv --drop TOWN"))
	next := settings.Apply(first.Stored, command(t, "--data b.csv --drop town,age"))
	if got := strings.Join(next.Optional, ","); got != "TOWN,town" {
		t.Errorf("the table may lack %q", got)
	}
}

func TestInterruptedStartKeepsOnlyWhatSharesLess(t *testing.T) {
	for _, c := range []struct{ first, interrupted, want string }{
		{"--lend", "--lend=false", "lend=false"},
		{"--hand-out", "--hand-out=false", "hand-out=false"},
		{"--test t.csv", "--test=", "test=t.csv"},
		{"--id case", "--id=", "id=case"},
		{"--tunnel ngrok", "--tunnel=", "tunnel="},
		{"--allow-guessing", "--allow-guessing=false", "allow-guessing=false"},
		{"--allow-origin *", "--allow-origin=", "allow-origin="},
		{"--lend", "--answers new.csv", "lend=false"},
		{"--lend --answers new.csv", "--answers new.csv", "answers=new.csv lend=true"},
		{"--lend --answers new.csv", "--answers=", "answers=new.csv lend=true"},
		{"--here", "--here=false --lend --test t.csv --tunnel ngrok", "here=true"},
	} {
		t.Run(c.first+" then "+c.interrupted, func(t *testing.T) {
			root := t.TempDir()
			start(t, root, "--data a.csv "+c.first)
			folder := openFolder(t, root)
			record := settings.ReadLast(folder).Record
			record.Stored = settings.Apply(record.Stored, command(t, c.interrupted)).Stored
			record.SaveRestrictions(folder)
			folder.Close()
			all, _ := start(t, root, "")
			if got := strings.Fields(strings.Replace(all, "data=a.csv", "", 1)); strings.Join(got, " ") != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestSendRowsLastsForOneTable(t *testing.T) {
	t.Parallel()
	const link = " --join=http://a:1"
	for name, c := range map[string]struct {
		line          string
		from          settings.FrontEnd
		otherTask     bool
		runs, isSaved bool
	}{
		"a restart keeps it":               {runs: true, isSaved: true},
		"another model keeps it":           {line: "--model=tree", runs: true, isSaved: true},
		"a link to the same team keeps it": {line: link, runs: true, isSaved: true},
		"another table ends it":            {line: "--data=b.csv"},
		"another sheet ends it":            {line: "--sheet=2026"},
		"another target ends it":           {line: "--label=z", otherTask: true},
		"a notebook does not inherit it":   {from: settings.Notebook, isSaved: true},
	} {
		t.Run(name, func(t *testing.T) {
			stored := settings.Apply(settings.Stored{}, command(t, "--data=a.csv --send-rows")).Stored
			change := command(t, c.line)
			change.FrontEnd = c.from
			change.OtherTask = c.otherTask
			r := settings.Apply(stored, change)
			if r.Settings.SendRows != c.runs || r.Stored.Effective.SendRows != c.isSaved {
				t.Errorf("it runs with %v, and saves %v", r.Settings.SendRows, r.Stored.Effective.SendRows)
			}
		})
	}
}

func TestSavedSettingsLastForTheTableOfTheConfigFile(t *testing.T) {
	const monday = "data: a.csv\nlabel: y\nsheet: s\n"
	for name, c := range map[string]struct {
		file, line     string
		sends, ignores bool
	}{
		"a restart keeps both":              {monday, "", true, true},
		"the same file keeps both":          {monday, "--config c.yaml", true, true},
		"another table ends sending":        {"data: b.csv\nlabel: y\nsheet: s\n", "", false, true},
		"another sheet ends sending":        {"data: a.csv\nlabel: y\nsheet: t\n", "", false, true},
		"another target ends sending":       {"data: a.csv\nlabel: z\nsheet: s\n", "", false, true},
		"a named file with another table":   {"data: b.csv\n", "--config c.yaml", false, false},
		"sending is stated for a new table": {"data: b.csv\n", "--send-rows", true, true},
	} {
		t.Run(name, func(t *testing.T) {
			root := t.TempDir()
			t.Chdir(root)
			putFile(t, "a.csv", "")
			putFile(t, "b.csv", "")
			putFile(t, "c.yaml", monday)
			start(t, root, "--config c.yaml --send-rows --ignore ward")
			putFile(t, "c.yaml", c.file)
			today, notes := start(t, root, c.line)
			tomorrow, _ := start(t, root, "")
			for _, all := range []string{today, tomorrow} {
				if strings.Contains(all, "send-rows=true") != c.sends || strings.Contains(all, "ignore=ward") != c.ignores {
					t.Errorf("it runs with %s", all)
				}
			}
			if (len(notes) == 0) != c.sends {
				t.Errorf("notes: %q", notes)
			}
		})
	}
}

func TestInvitationCannotTurnOnSendRows(t *testing.T) {
	t.Parallel()
	if invited := settings.ParseInvitation("caucus serve --send-rows --join http://a:1"); !invited.IsEmpty() {
		t.Errorf("it sets%s", invited.Flags())
	}
}
