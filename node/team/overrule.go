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

// bindNames binds the free names of the set to the members of v that have them, and reports whether it bound any. A
// name that two members share stays free, since the view shows neither under it.
func (n *Named) bindNames(v *View) (isChanged bool) {
	for _, m := range v.Members {
		if n.Bind(m.Name, m.ID) {
			isChanged = true
		}
	}
	return isChanged
}

// trustNotes warns of the names in --trust that mean no member, or not the member that now has them.
func (v *View) trustNotes(trusted *Named) (notes []string) {
	if trusted == nil {
		return nil
	}
	const taken = "%s is not trusted, since an earlier node had that name. To trust it, name its id (--trust %s)"
	for _, m := range v.Members {
		if !m.IsTrusted && trusted.IsTaken(m.Name, m.ID) {
			notes = append(notes, fmt.Sprintf(taken, m.Name, m.ID))
		}
	}
	const unknown = "no member is named %.40q yet, so nobody is trusted under that name (--trust)"
	for _, name := range trusted.names {
		isMeant := func(m *Member) bool { return trusted.means(name, m.ID) }
		if trusted.bound[name] == "" && !slices.ContainsFunc(slices.Concat(v.Members, v.Away), isMeant) {
			notes = append(notes, fmt.Sprintf(unknown, name))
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

// WithWeights returns the view in which w replaces the weights of --weights, or v itself if w is empty. It ignores
// unknown names: see CheckWeights.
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

// CheckWeights returns an error if w has a name that is not a member's, online or offline, or if it excludes every
// voter.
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

// addSettingNotes warns if --trust or --weights does not fit the team. That is no error, since a member may join later.
func (v *View) addSettingNotes(f Facts) {
	if f.isPublic { // a note could name a hidden member
		return
	}
	v.Notes = append(v.Notes, v.trustNotes(f.Trusted)...)
	if err := v.Asked.CheckWeights(f.Fixed); err != nil { // with weights, Asked is v or a copy of the pack's view
		v.Asked.Notes = append(slices.Clip(v.Asked.Notes), "in the node's fixed weights (--weights), "+err.Error())
	}
}
