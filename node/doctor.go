package node

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"caucus/cluster/reach"
	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/ml/images"
	"caucus/ml/metric"
	"caucus/node/api"
)

// The questions that doctor answers.
const (
	canReach  = "Can the others reach me?"
	amIIn     = "Am I in?"
	withModel = "Is anything wrong with my model?"
)

// doctor serves "caucus doctor": it checks the node's address, team and model, and suggests a fix for each problem.
func (n *Node) doctor() []api.Finding {
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second) // a language model may need 15 s
	defer cancel()
	n.cluster.RedialSoon()
	here, missing := n.others()
	in, status := n.status(here, missing)
	found := append([]api.Finding{n.checkAddress(ctx, here)}, findingsOf(canReach, n.soleRelayNote())...)
	membership := api.Finding{Question: amIIn, OK: in, What: status}
	missed := findingsOf(amIIn, append(n.lostRelayNote(), n.replicasNote(n.team.CurrentView())...))
	missed = append(n.checkVersions(), missed...)
	split := n.splitNote()
	if split != "" {
		missed = append(missed, api.Finding{Question: amIIn, What: split})
	}
	if len(here) == 0 && missed == nil {
		if in { // after a failed join, the invitation would lead to a separate team with only this node
			membership.Do = "Teammates join with: caucus serve " + n.Members(ctx).Invitation
		}
		if help := n.searchHelp(here, missing); help != "" {
			membership.Do = help
		}
	}
	found = append(append(found, membership), missed...)
	if len(here) == 0 && split == "" && n.provenLockout() == nil {
		for _, m := range n.cluster.Away() {
			if m.Problem != nil && m.Incompatible == nil {
				found = append(found, api.Finding{Question: amIIn, What: m.Name + ": " + m.Problem.Error()})
			}
		}
	}
	return append(found, n.checkModel(ctx)...)
}

// checkVersions returns a failed check for each member with another protocol.
func (n *Node) checkVersions() (found []api.Finding) {
	for _, m := range n.cluster.Incompatible() {
		const do = "Update Caucus here, and restart this node."
		f := api.Finding{Question: amIIn, What: m.Incompatible.Error() + ".", Do: do}
		if m.Incompatible.IsPeerOlder() {
			f.Do = "Ask " + m.Name + " to update Caucus, and to restart the node."
		}
		found = append(found, f)
	}
	return found
}

// checkAddress tests whether teammates can reach this node, by calling its public tunnel URL. Without a tunnel, it cannot
// tell whether a firewall blocks them.
func (n *Node) checkAddress(ctx context.Context, here []string) api.Finding {
	f := api.Finding{Question: canReach, OK: true}
	url := n.public.PublicURL()
	local := n.cluster.Self().URL
	switch closed := n.public.TunnelProblem(); {
	case closed != nil:
		f.OK, f.What, f.Do = false, "Not from other networks: the tunnel is not open.", closed.Error()
	case url != "":
		f.What = "Yes, from everywhere: " + url
		if problem := reach.Check(ctx, n.machine, url); problem != "" {
			f.OK, f.What = false, fmt.Sprintf("No. %s does not reach this node: %s.", url, problem)
			f.Do = "Restart your tunnel. If its URL has changed, set it once: " + n.restartCommand("public-url", "NEW")
			if n.public.HasTunnel() {
				f.Do = "A new address may need a minute. Your own SSH server needs GatewayPorts clientspecified, and the port open in its firewall."
			}
		} else if err := n.cluster.CheckAddress(ctx, url); err != nil {
			f.OK, f.What = false, "No. HTTP requests arrive, but teammates cannot join: "+err.Error()+"."
			f.Do = "The tunnel or proxy must lead to this node, and pass WebSockets for /gossip. For nginx, use configs/nginx/caucus.conf."
		}
	case len(here) > 0:
		f.What = "Yes. Connected: " + phrase.First(here, 3) + "."
	case strings.HasPrefix(local, "http://127.0.0.1:"):
		f.OK, f.What = false, "No. This node listens only on the loopback interface."
		f.Do = "To let others in, restart it with: " + n.restartCommand("listen", n.url[strings.LastIndex(n.url, ":"):])
		if n.machine.Address().IsLoopback() {
			f.What = "No. This machine has no network connection."
			f.Do = "Connect it to a network. The node needs no restart."
		}
	case n.LinkNote() != "":
		f.OK, f.What, f.Do = false, "No. Only other containers can.", outsideContainer
	default:
		f.What = "On your local network, yes, unless a firewall blocks them: " + local
		f.Do = "For other networks, restart it with a tunnel: " + n.withTunnel()
	}
	return f
}

// checkModel has this node's model predict an example row. It also reports mismatches with the teammates' tables.
func (n *Node) checkModel(ctx context.Context) (found []api.Finding) {
	wrong := func(what, do string) {
		found = append(found, api.Finding{Question: withModel, What: what, Do: do})
	}
	view := n.team.CurrentView()
	model, card := view.Self.Model, view.Self.Card
	row := make(ml.Row, len(card.Columns))
	for i, c := range card.Columns {
		row[i] = ml.Parse(c.Example())
	}
	if card.TakesFile() {
		row[0] = images.Sample()
	}
	answers, err := model.Predict(ctx, []ml.Row{row})
	switch {
	case err != nil:
		wrong("Prediction fails: "+err.Error(), "Check the model server's log.")
	case len(answers) == 1 && answers[0].Abstain != "":
		wrong("It abstains on a typical row: "+answers[0].Abstain, "Check its training data. For an app, run: caucus probe URL")
	}
	if what := n.whyUseless(card.Facts); what != "" {
		wrong(what, "Check that the targets belong to their rows. Otherwise it needs more rows, or better features.")
	}
	members := n.recent.Members(view)
	if note, taken := n.addOns.namesNote(); note != "" && !taken {
		wrong("Its features have no names.", note)
	}
	for _, d := range view.Findings()[:min(len(view.Findings()), 5)] {
		wrong(d.Text, "To compare the members' tables, run: caucus compare --node "+n.team.CurrentView().Address)
	}
	if err == nil { // if Predict failed, the model's notes would only repeat that error
		for _, note := range members[0].Notes {
			if m, ok := model.(ml.External); ok && ml.PropertiesOf(m).NotesAreUsage && slices.Contains(m.Notes(), note) {
				continue
			}
			wrong("Perhaps: "+note, "Compare your features with a teammate's.")
		}
	}
	if len(found) == 0 {
		what := "No."
		if card.Accuracy > 0 {
			what = fmt.Sprintf("No. Its accuracy is %.0f%%.", 100*card.Accuracy)
		}
		if r := card.AccuracyRange(); r != nil {
			what += fmt.Sprintf(" The sample is small: 95%% CI %.0f to %.0f%%.", 100*r[0], 100*r[1])
		}
		found = []api.Finding{{Question: withModel, OK: true, What: what, Do: n.addOns.labels().Note}}
	}
	return found
}

// whyUseless says that this node's model is not clearly better than the baseline, or returns "". facts may be nil.
func (n *Node) whyUseless(facts *ml.Facts) string {
	const text = "It is not clearly better than the baseline"
	lead, isMeasured := n.addOns.overBaseline()
	switch {
	case facts.KnowsReliance() && !facts.NoBetter:
	case facts.KnowsReliance() && facts.AUC > 0:
		return fmt.Sprintf("%s: its AUC is %.2f.", text, facts.AUC)
	case facts.KnowsReliance():
		return text + "."
	case isMeasured && !lead.IsSignificant() && lead.Metric != metric.Accuracy:
		return fmt.Sprintf("%s: its %s is %s.", text, lead.Metric.Name(), lead.Metric.Format(lead.Score))
	}
	return ""
}
