package team

import (
	"fmt"
	"slices"

	"caucus/internal/advice"
	"caucus/node/api/shell"
)

// A Warning is a finding that the node's owner can overrule. The zero value means none.
type Warning struct {
	Text   string        // for anyone who can see the members
	Advice advice.Advice // only for the owner, since it repeats the node's settings; may be zero
}

// ForOwner returns the text, followed by the advice.
func (w Warning) ForOwner() string {
	if w.Advice.Text == "" {
		return w.Text
	}
	return w.Text + ". " + w.Advice.Text
}

// Advice returns the advice in all warnings of the view, for clients that word it themselves.
func (v *View) Advice() (all []advice.Advice) {
	warnings := append([]Warning{v.DisputeWarning(), v.MutedWarning(v.Voters...)}, v.TrustWarnings...)
	for _, m := range v.Voters {
		warnings = append(warnings, v.MutedRemark(m))
	}
	for _, w := range warnings {
		isListed := slices.ContainsFunc(all, func(a advice.Advice) bool { return a.Text == w.Advice.Text })
		if w.Advice.Text != "" && !isListed {
			all = append(all, w.Advice)
		}
	}
	return all
}

// trustFlags returns the flags of "caucus set" that add entries to --trust.
func (v *View) trustFlags(added ...string) string {
	return v.setFlags("--trust", slices.Concat(v.trustList, added))
}

// WeightAdvice says how to give m the weight 1, and leave all others as they are.
func (v *View) WeightAdvice(m *Member) advice.Advice {
	var pairs []string
	for _, name := range v.Fixed.Names() {
		if name != m.Ref {
			pairs = append(pairs, fmt.Sprint(name, "=", v.Fixed[name]))
		}
	}
	return advice.SetWeight(v.setFlags("--weights", append(pairs, m.Ref+"=1")))
}

func (v *View) setFlags(flag string, list []string) string {
	flags := flag + " " + shell.List(list)
	if v.address != "" {
		flags += " --node " + v.address
	}
	return flags
}
