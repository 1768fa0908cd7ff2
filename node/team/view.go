package team

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/question"
	"caucus/node/team/compare"
	"caucus/node/vote/similarity"
)

// Facts are all that a view is made of.
type Facts struct {
	Self         cluster.Member
	Others, Away []cluster.Member         // as Members and Away of the cluster
	Cards        map[identity.ID]*Profile // of all, with this node
	Copies       map[identity.ID]*Copy
	Labelled     int // counts how often the labelled rows have changed, or a file has settled something
	Trust        Trust
	Weights      api.Weights // the same for people
	Own          Own
	For          string   // whose row it is if a question does not say
	Form         *Profile // as in View; nil: that of this node
	LookUp       LookUp   // nil if this node cannot look rows up
}

// A View is the team at one moment, with all that does not depend on the question. Nobody may change it.
type View struct {
	Self     *Member
	Members  []*Member // this node first, then by name
	Voters   []*Member // the same without those that have another task
	Away     []*Member // who was here in the last days, and is not now
	Labels   []string  // of all voters, in the order in which answers count them
	Notes    []string  // what each joint answer should say about the team
	Labelled int       // as in Facts, and so are the next four
	Trust    Trust
	Weights  api.Weights
	Own      Own
	For      string
	Measured bool                         // Own is about the team as it is now
	Models   uint64                       // differs when the voters, their models or the labelled rows do
	Knows    func() *similarity.Knowledge // of the voters that can vote now; made at its first use, since most views get no question
	Findings func() []api.Difference      // where the files of members differ; likewise

	Form  *Profile // has the columns of a question, in their order: those of this node, or of who packed its team
	Asked *View    // for joint answers: this one, or that of a packed team which has no teammates

	Outside *View // for who has no password: this one, or one without the teammates that are for members only
	IsAlone bool  // no teammate is known, here or away
	Guarded bool  // somebody of the team is for members only, perhaps this node

	usual    []ml.Span                    // see usualNumbers
	wish     time.Duration                // the longest time that a voter asks for
	skew     float64                      // as in weigh.Formula
	missed   []*Member                    // those of Away that would vote, and have no copy here
	whole    func() *similarity.Knowledge // of those, and then of the voters
	replaced chan struct{}
}

// Packed is a model that is a whole team.
type Packed interface {
	ml.Model
	View() *View
}

// Build makes a view. It calls nobody, and reads no clock.
func Build(f Facts) *View {
	v := &View{Labelled: f.Labelled, Trust: f.Trust, Weights: f.Weights, Own: f.Own, For: f.For}
	v.replaced, v.IsAlone = make(chan struct{}), len(f.Cards) <= 1
	uses := map[string]int{} // of each name
	for _, m := range append([]cluster.Member{f.Self}, f.withLenders()...) {
		uses[m.Name]++
		v.Members = append(v.Members, f.member(m))
	}
	v.Self = v.Members[0]
	leaveOutMisfits(v.Members)
	v.Labels = numberLabels(v.Members)
	matchTables(v.Members, f.Trust)
	addDoubts(v.Members, f.Own.Doubts)
	var outdated []string
	for _, m := range v.Members {
		if uses[m.Name] > 1 {
			m.Name += " (" + m.ID.Short() + ")"
		}
		m.Factors = f.Trust.Factors(m, m.Doubt, v.Members)
		if m.OtherTask != "" {
			continue
		}
		v.Voters, v.wish = append(v.Voters, m), max(v.wish, m.wish)
		if m.Online && m.Profile != nil && m.Format == 0 {
			outdated = append(outdated, m.Name)
		}
	}
	if outdated != nil {
		v.Notes = append(v.Notes, question.ListNames(outdated)+" should update Caucus: version 0.1.0 does not tell what rows a member knows")
	}
	v.Knows = sync.OnceValue(func() *similarity.Knowledge { return Knowledge(v.Voters, (*Member).CanVote) })
	v.Findings = sync.OnceValue(func() []api.Difference { return compare.Differences(v.files()) })
	v.Models, v.skew = v.fingerprint(), meanSkew(v.Voters)
	v.Measured = v.Own.Models == 0 && v.Labelled == 0 || v.Own.Models == v.Models && !v.awaitsFolds()
	v.addAway(f)
	v.Asked, v.Form = v, cmp.Or(f.Form, v.Self.Profile)
	if packed, ok := v.Self.Model.(Packed); ok {
		if v.Form = packed.View().Form; len(v.Voters) == 1 {
			v.Asked = packed.View()
		}
	}
	v.usual = v.usualNumbers()
	v.addOutside(f)
	return v
}

// withLenders returns the other members, and those that are away but have left a copy of their model.
func (f Facts) withLenders() []cluster.Member {
	members := slices.Clone(f.Others)
	for id, c := range f.Copies {
		if p := f.Cards[id]; p != nil && !slices.ContainsFunc(members, func(m cluster.Member) bool { return m.ID == id }) {
			members = append(members, cluster.Member{ID: id, Name: c.Name, Kind: p.Kind, Version: c.Version})
		}
	}
	slices.SortFunc(members, func(a, b cluster.Member) int { return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.ID, b.ID)) })
	return members
}

// member puts together what is known of one member.
func (f Facts) member(where cluster.Member) *Member {
	m := &Member{Member: where}
	p := f.Cards[m.ID]
	if m.ID == f.Self.ID {
		m.Profile, m.lookUp = p, f.LookUp
		return m.By(nil)
	}
	m.Awaited = m.Online && (p == nil || p.version != m.Version)
	if p == nil || p.model == nil {
		return m
	}
	m.chooseLentModel(f.Copies[m.ID], p)
	m.restarted = m.Awaited && m.HasRestartedSince(p.version) // then it may have other columns and labels
	if m.restarted && m.Copy == nil {
		m.Lent = nil
		return m
	}
	own := cmp.Or(f.Form, f.Cards[f.Self.ID])
	m.Profile = p.inUnitOf(own.Card.Card)
	m.OtherTask = otherTask(own, m.Profile)
	return m.By(m.Copy)
}

// chooseLentModel lets a copy vote if it fits the card. Who is online with a newer model is asked itself.
func (m *Member) chooseLentModel(c *Copy, p *Profile) {
	if c == nil || !p.Lends || !Fits(c.Model, p.Card.Card) {
		return
	}
	if m.Lent = c; !m.Online || c.Version == p.version {
		m.Copy = c
	}
}

func (v *View) addAway(f Facts) {
	here := slices.DeleteFunc(slices.Clone(v.Voters), func(m *Member) bool { return !m.CanVote() })
	for _, where := range f.Away {
		m := f.member(where)
		v.Away = append(v.Away, m)
		if m.SharesTask() && m.Groups != nil && !slices.ContainsFunc(here, func(h *Member) bool { return h.ID == m.ID }) {
			v.missed = append(v.missed, m)
		}
	}
	v.whole = sync.OnceValue(func() *similarity.Knowledge { return Knowledge(slices.Concat(v.missed, here), (*Member).SharesTask) })
}

// Knowledge brings together what those members know that count.
func Knowledge(members []*Member, counts func(*Member) bool) *similarity.Knowledge {
	summaries := make([]*similarity.Summary, len(members))
	for i, m := range members {
		if counts(m) {
			summaries[i] = &similarity.Summary{Card: m.Card.Card, Names: m.Names, Groups: m.Groups, Digest: m.Digest, Right: m.right(members, counts)}
		}
	}
	return similarity.NewKnowledge(summaries)
}

// AreAway reports whether this node has teammates, and none of them can vote now.
func (v *View) AreAway() bool {
	return !v.IsAlone && !slices.ContainsFunc(v.Voters[1:], (*Member).CanVote)
}

// Replaced is closed when there is a newer view.
func (v *View) Replaced() <-chan struct{} { return v.replaced }

// Member returns the member with this id, or nil.
func (v *View) Member(id identity.ID) *Member {
	if i := slices.IndexFunc(v.Members, func(m *Member) bool { return m.ID == id }); i >= 0 {
		return v.Members[i]
	}
	return nil
}

// LabelOf returns the index of an answer among the labels of the team, or -1.
func (v *View) LabelOf(answer string) int {
	if label := slices.Index(v.Labels, answer); label >= 0 || answer == "" {
		return label
	}
	return ml.MatchLabel(v.Labels, v.Self.Label(answer))
}
