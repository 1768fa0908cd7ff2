package cli

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"caucus/cmd/caucus/terminal/describe"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/note"
)

func membersCommand(a *asker) *cobra.Command {
	return &cobra.Command{
		Use:     "members",
		Aliases: []string{"peers"},
		Short:   "List the team's members",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return ask(cmd, a, call((*api.Client).Members), func(team api.Members) {
				printTable(os.Stdout, memberTable(team))
				say("%s", scoreLegend(team.Members, a.checked.URL))
				showAbsent(team)
				showAdmin(team)
				showMemberNotes(team, a.checked.URL)
			})
		},
	}
}

func showMembers(team api.Members, nodeURL string) {
	printTable(os.Stdout, memberTable(team))
	showMemberNotes(team, nodeURL)
}

// memberTable returns the header and a row for each member. It has no column that would be empty.
func memberTable(team api.Members) [][]string {
	header := []string{"NAME", "MODEL", "ACCURACY", "95% CI", "STATE", "ADDRESS", "VERSION"}
	hasError := func(m api.Member) bool { return m.Error > 0 || m.Labelled != nil && m.Labelled.Error != nil }
	if slices.ContainsFunc(team.Members, hasError) {
		header[2] = "SCORE" // the cells of a regressor name their metric
	}
	hasOtherVersion := func(m api.Member) bool { return m.Program != "" && m.Program != team.Members[0].Program }
	members := slices.Concat(team.Members, slices.DeleteFunc(slices.Clone(team.Absent), isNotRunning))
	showsVersions := slices.ContainsFunc(members, hasOtherVersion)
	rows := [][]string{header}
	for _, m := range members {
		score, interval := describe.MemberScore(m)
		state := memberState(m)
		if m.ID == team.Self {
			state += " (this node)"
		}
		version := ""
		if showsVersions {
			version = m.Program
		}
		rows = append(rows, []string{m.Name, m.Model, score, interval, state, m.URL, version})
	}
	return withoutEmptyColumns(rows)
}

// isNotRunning reports whether one of Members.Absent is missing for no other reason.
func isNotRunning(absent api.Member) bool { return absent.Incompatible == "" }

var incompatibleStates = map[string]string{api.Older: "must update", api.Newer: "newer version"}

func memberState(m api.Member) string {
	state := cmp.Or(incompatibleStates[m.Incompatible], m.State)
	switch {
	case m.Excluded && m.FromFile:
		state = "from a file, excluded"
	case m.Excluded:
		state += ", excluded"
	case m.FromFile:
		state = "from a file"
	case m.Down:
		state = "down"
	case m.State != api.Offline || m.LentAnswers > 0:
	case !m.Copy.IsZero():
		state += ", its lent model votes"
	case !m.Since.IsZero() && m.Incompatible == "":
		state += " since " + api.TimeOrDay(m.Since)
	}
	if m.LentAnswers > 0 {
		state += ", lent predictions for " + ml.CountRows(m.LentAnswers)
	}
	return state
}

// scoreLegend says where the scores in memberTable come from, and how to get a missing one.
func scoreLegend(members []api.Member, nodeURL string) string {
	var sentences []string
	if slices.ContainsFunc(members, api.Member.ReportsScore) {
		sentences = append(sentences, "Members report their scores on their own held-out rows.")
	}
	if slices.ContainsFunc(members, func(m api.Member) bool { return m.Labelled != nil }) {
		sentences = append(sentences, "Scores on labelled rows are measured by this node.")
	}
	isUnscored := func(m api.Member) bool { return m.State == api.Online && !m.ReportsScore() && m.Labelled == nil }
	if slices.ContainsFunc(members, isUnscored) {
		const text = `For other scores, run "%s evaluate%s", or "%[1]s label FILE.csv%[2]s".`
		sentences = append(sentences, fmt.Sprintf(text, programName(), describe.NodeFlag(nodeURL)))
	}
	return strings.Join(sentences, " ")
}

// showAbsent names the teammates that the table omits.
func showAbsent(team api.Members) {
	var names []string
	for _, m := range team.Absent {
		if isNotRunning(m) {
			names = append(names, m.Name)
		}
	}
	if names != nil {
		say("Also in the team, but not running: %s", strings.Join(names, ", "))
	}
}

func showTunnelProblem(team api.Members) {
	if team.TunnelProblem != "" {
		const text = `the tunnel is NOT open, so other networks cannot reach this node. "%s doctor" says why`
		show(note.Notice(text, programName()))
	}
}

// showAdmin prints the team's administrator, and its recent removals.
func showAdmin(team api.Members) {
	if team.Admin != nil {
		show(note.Notice("%s", describe.Admin(team)))
	}
	for _, r := range slices.Backward(team.Removals) {
		say("%s: %s", r.Time.Local().Format("2 Jan 15:04"), r.Text)
	}
}

func showMemberNotes(team api.Members, nodeURL string) {
	for _, m := range team.Members { // below the table, which a long reason would widen
		if m.Down && !m.FromFile && m.Reason != "" {
			fmt.Println(clean(m.Name + " is down: " + m.Reason))
		}
	}
	for _, m := range team.IncompatibleMembers() {
		fmt.Println(clean(m.Reason + "."))
	}
	show(append(describe.MemberNotes(team), describe.FindingNotes(team.Differences, nodeURL)...)...)
	show(team.NoteList()...)
	showTunnelProblem(team)
	if team.JoinProblem != "" {
		say("NOT joined: %s", team.JoinProblem)
	}
}

func healthcheckCommand() *cobra.Command {
	var a asker
	cmd := &cobra.Command{
		Use:   "healthcheck",
		Short: "Check that a node is ready (exit code 0), for containers",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			running, err := api.FindRunning(thisHost.Machine) // a probe does not wait for a starting node
			if err != nil {
				return err
			}
			c, err := a.find(running)
			if err != nil {
				return err
			}
			return c.Ready(cmd.Context())
		},
	}
	cmd.Flags().StringVar(&a.node, "node", "", "`URL` of the node (default: the newest local node)")
	return cmd
}
