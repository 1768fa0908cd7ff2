package team

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"caucus/node/api"
	"caucus/node/question"
)

// trustedFile, in the state directory, stores the node id of each name in --trust.
const trustedFile = "trusted.json"

// SetTrusted sets the members of --trust: see Member.IsTrusted. Call it before the cluster starts.
func (t *Team) SetTrusted(names []string) {
	trusted := OpenNamed(names, t.Folder, trustedFile, t.Log)
	t.Update(func(f *Facts) { f.Trusted = trusted })
}

// bindNames binds the free names of the set to the members of v that have them, and reports whether it bound any. A name
// that two members share stays free, since the view shows neither under it.
func (n *Named) bindNames(v *View) (isChanged bool) {
	for _, m := range v.Members {
		if n.Bind(m.Name, m.ID) {
			isChanged = true
		}
	}
	return isChanged
}

// trustNotes names the members that have a name in --trust, but are not the node that it is bound to.
func trustNotes(trusted *Named, members []*Member) (notes []string) {
	const text = "%s is not trusted: --trust means an earlier node of that name. To trust this one, use --trust %s"
	for _, m := range members {
		if !m.IsTrusted && trusted.IsTaken(m.Name, m.ID) {
			notes = append(notes, fmt.Sprintf(text, m.Name, m.ID))
		}
	}
	return notes
}

// SetFixedWeights sets the weights of --weights. Call it before the cluster starts.
func (t *Team) SetFixedWeights(w api.FixedWeights) { t.Update(func(f *Facts) { f.Fixed = w }) }

// IsFixed reports whether the user has fixed the vote weights.
func (v *View) IsFixed() bool { return len(v.Fixed) > 0 }

// IsExcluded reports whether the user has given the member the weight 0.
func (m *Member) IsExcluded() bool { return m.Fixed != nil && *m.Fixed == 0 }

// plainName returns the member's name without the suffix that tells namesakes apart.
func (m *Member) plainName() string { return strings.TrimSuffix(m.Name, " ("+m.ID.Short()+")") }

// fixedWeight returns m's weight in w, or nil if w fixes nothing. A plain name stands for all members that have it.
func (m *Member) fixedWeight(w api.FixedWeights) *float64 {
	if len(w) == 0 {
		return nil
	}
	for _, name := range []string{m.Name, m.plainName()} {
		if weight, ok := w[name]; ok {
			return &weight
		}
	}
	return new(1.0)
}

// WithWeights returns the view in which w replaces the weights of --weights, or v itself if w is empty. It ignores unknown
// names: see CheckWeights.
func (v *View) WithWeights(w api.FixedWeights) *View {
	if len(w) == 0 {
		return v
	}
	reweighted := func(members []*Member) (copies []*Member) {
		for _, m := range members {
			copied := *m
			copied.Fixed = m.fixedWeight(w)
			copies = append(copies, &copied)
		}
		return copies
	}
	fixed := *v
	fixed.Fixed = w
	fixed.Members = reweighted(v.Members)
	fixed.Voters = slices.DeleteFunc(slices.Clone(fixed.Members), func(m *Member) bool { return m.OtherTask != "" })
	fixed.Away = reweighted(v.Away)
	fixed.Self = fixed.Members[0]
	fixed.Asked = &fixed
	return &fixed
}

// CheckWeights returns an error if w has a name that is not a member's, online or offline, or if it excludes every voter.
func (v *View) CheckWeights(w api.FixedWeights) error {
	if len(w) == 0 {
		return nil
	}
	members := slices.Concat(v.Members, v.Away)
	var names []string
	for _, m := range members {
		if !slices.Contains(names, m.Name) {
			names = append(names, m.Name)
		}
	}
	for _, name := range w.Names() {
		if !slices.ContainsFunc(members, func(m *Member) bool { return m.Name == name || m.plainName() == name }) {
			return fmt.Errorf("no member is named %.40q: use %s", name, question.ListNames(names))
		}
	}
	hasWeight := func(m *Member) bool { return m.OtherTask == "" && *m.fixedWeight(w) > 0 }
	if !slices.ContainsFunc(members, hasWeight) {
		return errors.New("every member has the weight 0: give one a positive weight")
	}
	return nil
}

// addWeightsNote warns if --weights does not fit the team. That is no error, since a member may join later.
func (v *View) addWeightsNote(w api.FixedWeights) {
	if err := v.CheckWeights(w); err != nil {
		v.Notes = append(slices.Clip(v.Notes), "in the node's fixed weights (--weights), "+err.Error())
	}
}
