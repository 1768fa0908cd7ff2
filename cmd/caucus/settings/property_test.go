//go:build full

package settings_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"caucus/cluster/state"
	"caucus/cmd/caucus/settings"
	"caucus/internal/must"
)

// An owner is a plain model of what a user expects to hold.
type owner struct {
	here, membersOnly bool
	groups            int
	person            string
	drop              []string
}

// state applies the restrictions that the owner types.
func (o *owner) state(s settings.Settings) {
	if s.Has(settings.Here) {
		o.here = s.Here
	}
	if s.Has(settings.MembersOnly) {
		o.membersOnly = s.MembersOnly
	}
	if s.Has(settings.Groups) {
		o.groups = s.Groups
	}
	if s.Has(settings.Person) {
		o.person = s.Person
	}
	if s.Has(settings.Drop) && len(s.Drop) == 0 {
		o.drop = nil
	}
	for _, column := range s.Drop {
		o.drop = append(o.drop, strings.TrimPrefix(column, "+"))
	}
}

// accept applies an invitation.
func (o *owner) accept(s settings.Settings) {
	o.here = o.here || s.Here
	o.membersOnly = o.membersOnly || s.MembersOnly
	o.person = cmp.Or(o.person, s.Person)
	listsNoMore := max(s.Groups, 5) >= o.groups
	if s.Has(settings.Groups) && o.groups != 0 && listsNoMore {
		o.groups = s.Groups
	}
	o.state(s.Only(settings.Drop))
}

func (o owner) String() string {
	return fmt.Sprint(o.here, o.membersOnly, o.groups, " ", o.person, " ", slices.Compact(slices.Sorted(slices.Values(o.drop))))
}

// pick returns at most one flag of each group, whose alternatives are separated by |.
func pick(random *rand.Rand, groups ...string) (line string) {
	for _, group := range groups {
		if flags := strings.Split(group, "|"); random.IntN(4) == 0 {
			line += " --" + flags[random.IntN(len(flags))]
		}
	}
	return line
}

// randomChange returns a change from a front end, and applies it to o.
func (o *owner) randomChange(t *testing.T, random *rand.Rand, from settings.FrontEnd, isShared bool) settings.Change {
	line := pick(random, "weights=bo=2", "lend|lend=false")
	if !isShared {
		line += pick(random, "data=a.csv|data=b.csv|data=iris|data=", "model=tree|model-file=m|model-file=n|upstream=u", "label=y|label=z")
	}
	own := pick(random, "here|here=false", "members-only|members-only=false", "groups=0|groups=5|groups=30", "person=nr|person=", "drop=a|drop=+b|drop=")
	invited := ""
	if random.IntN(3) == 0 {
		own = ""
		invited = pick(random, "here", "members-only", "groups=0|groups=20", "person=case", "drop=+c") + " --join=http://a:1"
	}
	c := command(t, line+own+invited)
	if invited != "" && (from == settings.API || from == settings.Notebook) {
		c = command(t, line)
		_ = c.Typed.Parse(settings.Join, settings.FromFlag, "caucus serve --tunnel=x --groups=1"+invited)
	}
	c.FrontEnd = from
	c.OtherTask = !isShared && random.IntN(4) == 0
	if from == settings.API && strings.Contains(own, "drop=a") {
		o.drop = nil // a request replaces the list
	}
	o.state(command(t, own).Typed)
	o.accept(command(t, invited).Typed)
	return c
}

// interruptStart begins a start that never saves its settings, and applies it to o. It only tightens.
func (o *owner) interruptStart(t *testing.T, random *rand.Rand, folder *state.Folder, from settings.FrontEnd) string {
	line := pick(random, "here|here=false", "members-only|members-only=false", "groups=0|groups=20")
	line += pick(random, "person=case", "tunnel=x")
	stricter := command(t, line).Typed
	c := command(t, line+pick(random, "drop=+d|drop="))
	c.FrontEnd = from
	record := settings.ReadLast(folder).Record
	record.Stored = settings.Apply(record.Stored, c).Stored
	undo := record.SaveRestrictions(folder)
	if random.IntN(3) == 0 {
		undo()
		return "\nfailed:" + c.Typed.Flags()
	}
	if len(c.Typed.Drop) > 0 {
		stricter = stricter.Merge(c.Typed.Only(settings.Drop))
	}
	o.accept(stricter)
	return "\ninterrupted:" + c.Typed.Flags()
}

func TestOnlyTheOwnerLiftsARestriction(t *testing.T) {
	t.Parallel()
	for seed := range uint64(50) {
		random := rand.New(rand.NewPCG(seed, 0))
		folder := openFolder(t, t.TempDir())
		want := owner{groups: 5}
		var record settings.Record
		var history string
		isShared := false
		for range 20 {
			from := settings.FrontEnd(random.IntN(4))
			if from != settings.API { // a new process
				record = settings.ReadLast(folder).Record
				isShared = from == settings.Notebook
			}
			if from != settings.API && random.IntN(3) == 0 {
				history += want.interruptStart(t, random, folder, from)
				record = settings.ReadLast(folder).Record
			}
			c := want.randomChange(t, random, from, isShared)
			history += fmt.Sprintf("\nfront end %d:%s", from, c.Typed.Flags())
			result := settings.Apply(record.Stored, c)
			var got owner
			got.state(result.Settings.Stating(settings.FromFlag, settings.All()...))
			if got.String() != want.String() || result.Settings.Tunnel != "" {
				t.Fatalf("seed %d: got %v, want %v, after:%s", seed, got, want, history)
			}
			if from == settings.Notebook && result.Settings.Lend != c.Typed.Lend {
				t.Fatalf("seed %d: a notebook has restored lend, after:%s", seed, history)
			}
			record.Stored = result.Stored
			must.NoError(t, record.Write(folder))
		}
		folder.Close()
	}
}
