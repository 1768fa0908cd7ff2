package status

import (
	"fmt"
	"strings"

	"caucus/node/api"
	"caucus/node/api/shell"
)

// invitation returns the "caucus serve" flags to send to a new teammate: --join with the links, and usually either a
// placeholder for --data or a --model that the team lacks.
func (r *Reporter) invitation(members []api.Member) string {
	settings := "--model " + api.NewKind(members)
	card := r.Team.CurrentView().Self.Card.Card
	switch {
	case r.HasHandOut():
		settings = "" // a student's node downloads the teacher's table; the model is chosen later
	case card.IsImageModel():
		settings = "--data YOUR-PICTURES/"
	case card.Target != "" && !card.IsIris():
		settings = "--data YOUR.csv" + shell.Flag("label", card.Target)
	}
	if strings.HasPrefix(settings, "--data") {
		settings += r.PrivacyFlags
	}
	if r.Switches.MembersOnly { // otherwise anyone could query this model through the teammate's node
		settings += " --members-only"
	}
	return strings.TrimSpace(settings + " " + r.joinFlag())
}

// joinFlag returns --join with the links of an invitation.
func (r *Reporter) joinFlag() string {
	return fmt.Sprintf("--join %q", strings.Join(r.JoinLinks(), ","))
}

// JoinLinks returns the node's join link, and the links to further tunnels of the team.
func (r *Reporter) JoinLinks() (links []string) {
	for _, link := range r.Cluster.Links() {
		links = append(links, link.String())
	}
	return links
}
