package agent

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"caucus/cluster/state"
	"caucus/cmd/caucus/settings"
	"caucus/node/note"
)

// leftFile has hashes of the join settings that "caucus leave" has ended. A config file, a variable or a service's
// command line repeats them at each start.
const leftFile state.File[[]string] = "left.json"

func hashOfJoin(s settings.Settings) string {
	return fmt.Sprintf("%x", sha256.Sum256([]byte(s.Text(settings.Join))))
}

// withoutLeftTeam returns c without links that would undo "caucus leave", unless a person has just typed them.
func (h *Host) withoutLeftTeam(folder *state.Folder, c settings.Change) settings.Change {
	given := c.Given()
	left := leftFile.LoadOrZero(folder)
	ended := slices.Index(left, hashOfJoin(given))
	isTyped := c.Typed.Has(settings.Join) && h.service.LogFormat == ""
	switch {
	case ended < 0 || given.TokenFile != "":
	case isTyped:
		_ = leftFile.Save(folder, slices.Delete(left, ended, ended+1)) // after an error, only the notice below remains
	default:
		const text = "the join setting is ignored, since this node has left that team. To join it again, delete %s"
		h.Terminal.Show(note.Notice(text, folder.Path(string(leftFile))).Logged())
		c.Typed.Join = nil
		c.Typed = c.Typed.Stating(settings.FromFlag, settings.Join) // as --join= does
	}
	return c
}

// onLeave makes "caucus leave" outlast a restart, or says why it will not. file has the entries of the saved config file.
func (h *runner) onLeave(file settings.Settings) (warning string) {
	c := h.command
	if c.Given().TokenFile != "" {
		return "To keep a restart from joining again, remove --token-file."
	}
	left := leftFile.LoadOrZero(h.folder)
	before := len(left)
	for _, source := range []settings.Settings{file, c.File, c.Environment, c.Typed} {
		if source.IsOn(settings.Join) && !slices.Contains(left, hashOfJoin(source)) {
			left = append(left, hashOfJoin(source))
		}
	}
	if len(left) == before {
		return ""
	}
	if err := leftFile.Save(h.folder, left); err != nil {
		return fmt.Sprintf("A restart with the same link will join again: %v.", err)
	}
	return ""
}
