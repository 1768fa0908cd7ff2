package team

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/internal/phrase"
	"caucus/node/api"
	"caucus/node/note"
)

// These files, in the state directory, store the keys that the names in --trust and --weights have matched.
const (
	trustedFile  = "trusted.json"
	weightedFile = "weighted.json"
)

// Overrule sets the members of --trust and the weights of --weights. address is the value of --node with which a command
// changes them. Call it before the cluster starts.
func (t *Team) Overrule(trust []string, weights api.FixedWeights, address string) {
	trusted := OpenNamed(trust, FirstKey, t.Folder, trustedFile, t.Log)
	trusted.forgetRemoved()
	weighted := OpenNamed(weights.Names(), EveryKey, t.Folder, weightedFile, t.Log)
	weighted.forgetRemoved()
	t.Update(func(f *Facts) {
		f.Fixed = weights
		f.trusted = trusted
		f.weighted = weighted
		f.address = address
	})
	t.Refresh() // bind the names that the teammates had last, before they return under others
}

// Entries says how --weights and --trust refer to a member.
type Entries struct {
	WeightEntry string // the name in --weights that covers it, or ""
	TrustEntry  string // likewise for --trust
	Ref         string // the entry that would mean only this member: its name if that is safe, else its id

	isNameTaken bool // --trust has its name, but means an earlier node
}

var plainWord = regexp.MustCompile(`^\w[\w.-]*$`)

// applySettings gives m its fixed weight, its trust and its Entries.
func (f Facts) applySettings(m *Member) {
	m.WeightEntry = cmp.Or(m.entryIn(f.Fixed), f.weighted.latestName(m.ID))
	m.Fixed = weightOf(m.WeightEntry, f.Fixed)
	m.TrustEntry = f.trusted.entryFor(m.ID)
	m.IsTrusted = m.TrustEntry != ""
	m.isNameTaken = f.trusted.IsTaken(m.Name, m.ID)

	isNamesake := func(other cluster.Member) bool { return other.Name == m.Name && other.ID != m.ID }
	hasNamesake := isNamesake(f.Self) || slices.ContainsFunc(f.Others, isNamesake) || slices.ContainsFunc(f.Away, isNamesake)
	meansOthers := hasNamesake || m.isNameTaken || f.weighted.IsTaken(m.Name, m.ID)
	isMisread := !plainWord.MatchString(m.Name) || m.Name == Me || m.Name == AllMembers || isID(m.Name)
	isOutranked := m.WeightEntry == string(m.ID) || m.WeightEntry == m.qualifiedName()
	m.Ref = m.Name
	if meansOthers || isMisread || isOutranked {
		m.Ref = string(m.ID)
	}
}

func isID(entry string) bool {
	_, err := identity.ParseID(entry)
	return err == nil
}

// Known returns v.Members, and then the offline members that it no longer lists.
func (v *View) Known() []*Member {
	isListed := func(m *Member) bool { return v.Member(m.ID) != nil }
	return slices.Concat(v.Members, slices.DeleteFunc(slices.Clone(v.Away), isListed))
}

// isAmbiguous reports whether m's name could as well mean another member. One that v.Members lists has precedence.
func (v *View) isAmbiguous(m *Member) bool {
	isNamesake := func(other *Member) bool { return other.ID != m.ID && other.PlainName() == m.PlainName() }
	if slices.ContainsFunc(v.Members, isNamesake) {
		return true
	}
	return v.Member(m.ID) == nil && slices.ContainsFunc(v.Away, isNamesake)
}

// IsFixed reports whether the user has fixed the vote weights.
func (v *View) IsFixed() bool { return len(v.Fixed) > 0 }

// IsExcluded reports whether the user has given the member the weight 0.
func (m *Member) IsExcluded() bool { return m.Fixed != nil && *m.Fixed == 0 }

// PlainName returns the member's name without the suffix that tells namesakes apart.
func (m *Member) PlainName() string { return strings.TrimSuffix(m.Name, " ("+m.ID.Short()+")") }

// qualifiedName returns the member's name with that suffix.
func (m *Member) qualifiedName() string { return m.PlainName() + " (" + m.ID.Short() + ")" }

// spellings returns the entries that mean m now, the most specific first. A plain name stands for all that have it.
func (m *Member) spellings() (entries []string) {
	if isID(string(m.ID)) { // a pack only numbers its members
		entries = append(entries, string(m.ID))
	}
	entries = append(entries, m.qualifiedName())
	if !isID(m.PlainName()) { // or it could pose as the member with that id
		entries = append(entries, m.PlainName())
	}
	return entries
}

// entryIn returns the most specific name in w that means m now, or "".
func (m *Member) entryIn(w api.FixedWeights) string {
	for _, entry := range m.spellings() {
		if _, ok := w[entry]; ok {
			return entry
		}
	}
	return ""
}

// weightOf returns the weight of a member with this entry in w, or with none. It returns nil if w fixes nothing.
func weightOf(entry string, w api.FixedWeights) *float64 {
	switch {
	case len(w) == 0:
		return nil
	case entry == "":
		return new(1.0)
	}
	return new(w[entry])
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
			copied.Fixed = weightOf(m.entryIn(w), w)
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
func (v *View) CheckWeights(w api.FixedWeights) error { return v.checkWeights(w, nil) }

// checkWeights is CheckWeights, where a name also means the members that it is bound to.
func (v *View) checkWeights(w api.FixedWeights, bound *Named) error {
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
		isMeant := func(m *Member) bool { return slices.Contains(m.spellings(), name) || bound.hasMatched(name, m.ID) }
		if !slices.ContainsFunc(members, isMeant) {
			return fmt.Errorf("no member is named %.40q: use %s", name, phrase.Names(names))
		}
	}
	hasWeight := func(m *Member) bool {
		return m.OtherTask == "" && *weightOf(cmp.Or(m.entryIn(w), bound.latestName(m.ID)), w) > 0
	}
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
	v.addTrustNotes(f.trusted)
	if err := v.Asked.checkWeights(f.Fixed, f.weighted); err != nil { // with weights, Asked is v or a copy of the pack's view
		v.Asked.Notes = append(slices.Clip(v.Asked.Notes), note.UnfitWeights.With("problem", err.Error()))
	}
}

// addTrustNotes warns of the names in --trust that mean no member, or not the member that now has them.
func (v *View) addTrustNotes(trusted *Named) {
	for _, m := range v.Members {
		if m.isNameTaken && !m.IsTrusted {
			v.Untrusted = append(v.Untrusted, m)
		}
	}
	for _, name := range v.TrustList {
		isMeant := func(m *Member) bool { return m.TrustEntry == name }
		isBound := trusted.IsTaken(name, "")
		if name != Me && name != AllMembers && !isBound && !slices.ContainsFunc(v.Known(), isMeant) {
			v.Notes = append(v.Notes, note.UnknownTrusted.With("name", name))
		}
	}
}
