package settings

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"caucus/ml"
)

// invitedFlag matches a flag, and its value if it has one. Chat programs may have changed the dashes and quotes.
var invitedFlag = regexp.MustCompile(`(?:^|\s)(?:--|[—–])([a-z-]+)` +
	`(?:(?:=|\s+)(?:["“„«]([^"“”»]*)["“”»]|['‘]((?:'\\''|''|[^'’])*)['’]|([^-—–\s]\S*)))?`)

var escapedQuotes = strings.NewReplacer(`'\''`, "'", "''", "'")

// ParseInvitation returns the restrictions in a teammate's line or message. It ignores all other flags, and whatever
// would let more leave.
func ParseInvitation(message string) (invited Settings) {
	message = strings.Join(strings.Fields(message), " ") // mail programs wrap lines, and add no-break spaces
	for _, match := range invitedFlag.FindAllStringSubmatch(message, -1) {
		k := Key(match[1])
		if !k.Exists() || !k.Is(Restriction) {
			continue
		}
		text := match[2] + escapedQuotes.Replace(match[3]) + match[4]
		if k.IsBool() {
			text = strconv.FormatBool(!strings.EqualFold(text, "false"))
		}
		var one Settings
		if one.Parse(k, FromInvitation, text) == nil {
			invited = invited.tightened(one.withoutPlus())
		}
	}
	return invited
}

// mayBeInvited reports whether an invitation can have a flag with the typed value.
func (c Change) mayBeInvited(k Key) bool {
	if k == Drop {
		return len(c.OwnDrop) < len(c.Typed.Drop)
	}
	return Settings{}.isTightenedBy(c.Typed, k)
}

// declinedNotes says which of the owner's settings stay instead of an invitation's.
func declinedNotes(own, invited Settings) (notes []string) {
	if invited.Has(Groups) && invited.Groups != own.Groups {
		effect := "others see no centroid or category of fewer rows"
		if own.Groups == 0 {
			effect = effectOfNoGroups
		}
		const text = "your own minimum group size of %d stays: %s (--groups without --join changes it)"
		notes = append(notes, fmt.Sprintf(text, own.Groups, effect))
	}
	if invited.Has(Person) && ml.ColumnKey(invited.Person) != ml.ColumnKey(own.Person) {
		const text = "your persons are still those of %s, and not of %s (--person without --join changes that)"
		notes = append(notes, fmt.Sprintf(text, own.Person, invited.Person))
	}
	return notes
}
