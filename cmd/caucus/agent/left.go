package agent

import (
	"crypto/sha256"
	"fmt"

	"caucus/cluster/state"
	"caucus/cmd/caucus/settings"
	"caucus/node/note"
)

// leftFile has the standingJoin that "caucus leave" has ended.
const leftFile state.File[string] = "left.json"

// standingJoin returns a hash of the links that each start repeats without the user: those of a config file, a variable
// or a service's command line. It returns "" if there are none, or if a token file decides on the team.
func (h *Host) standingJoin(c settings.Change) string {
	given := c.Given()
	isTyped := c.Typed.Has(settings.Join) && h.service.LogFormat == ""
	if isTyped || !given.IsOn(settings.Join) || given.TokenFile != "" {
		return ""
	}
	return fmt.Sprintf("%x", sha256.Sum256([]byte(given.Text(settings.Join))))
}

// withoutLeftTeam returns c without links that would undo "caucus leave".
func (h *Host) withoutLeftTeam(folder *state.Folder, c settings.Change) settings.Change {
	left := leftFile.LoadOrZero(folder)
	switch {
	case left == "" || !c.Given().IsOn(settings.Join):
	case left != h.standingJoin(c):
		_ = folder.Remove(string(leftFile)) // a leftover only keeps the earlier links from joining
	default:
		const text = "the join setting is ignored, since this node has left that team. To join it again, delete %s"
		h.Terminal.Show(note.Notice(text, folder.Path(string(leftFile))).Logged())
		c.File = c.File.Without(settings.Join)
		c.Environment = c.Environment.Without(settings.Join)
		c.Typed = c.Typed.Without(settings.Join)
	}
	return c
}

// onLeave makes "caucus leave" outlast a restart, or says why it will not.
func (h *runner) onLeave() (warning string) {
	if h.command.Given().TokenFile != "" {
		return "To keep a restart from joining again, remove --token-file."
	}
	standing := h.standingJoin(h.command)
	if standing == "" {
		return ""
	}
	if err := leftFile.Save(h.folder, standing); err != nil {
		return fmt.Sprintf("A restart will join again: %v.", err)
	}
	return ""
}
