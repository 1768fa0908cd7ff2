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
	"caucus/node/note"
	"caucus/node/queue"
	"caucus/node/team/compare"
	"caucus/node/vote/similarity"
)

// Facts are the mutable state from which Build makes a View.
type Facts struct {
	Self          cluster.Member
	Others, Away  []cluster.Member         // the teammates, and those that went offline: see Cluster.MembersAndAway
	Cards         map[identity.ID]*Profile // every member's card, including this node's
	LentModels    map[identity.ID]*LentModel
	MailedNotes   []string // warnings about mailed copies
	Labelled      int      // incremented when labelled rows or test results change, to trigger a new evaluation
	Learned       LearnedWeights
	Weights       Weights
	OwnValidation OwnValidation
	For           string        // default of --for: whether answers favour this node's vote (api.ForMe) or not
	Schema        *Profile      // the columns that requests have; nil means those of this node's model
	LookUp        OutOfFoldFunc // finds this node's out-of-fold predictions for its training rows; may be nil

	IsTrainingRow IsTrainingRow // nil without a table or an id column

	queue        *queue.Queue // for this node's model
	personHashes PersonHashes // of this node's table

	Fixed    api.FixedWeights // the weights of --weights
	weighted *Named           // the members of --weights; may be nil
	trusted  *Named           // the members of --trust; may be nil
	address  string           // see Team.Overrule
	isPublic bool             // the facts omit teammates with --members-only
}

// A View is an immutable snapshot of the team, with everything precomputed that does not depend on the request.
type View struct {
	Self          *Member
	Members       []*Member // this node first, then by name
	Voters        []*Member // Members, except those whose model predicts something else
	Away          []*Member // offline members that were seen in the last days
	Labels        []string  // the union of the voters' labels; ballots index into it
	Notes         note.List // about the team, added to each ensemble prediction
	Labelled      int       // this field and the next three are copied from Facts
	Learned       LearnedWeights
	OwnValidation OwnValidation
	For           string
	Role          string                   // this node's role in a class, or ""
	Measured      bool                     // OwnValidation, the evaluation on this node's rows, is up to date
	Fingerprint   uint64                   // changes with the voters, their models and the labelled rows
	Similarity    func() *similarity.Index // finds the available voters whose data resembles a row; built lazily, as it is often unused
	Findings      func() []api.Difference  // mismatches between the members' tables; built lazily

	Fixed api.FixedWeights // the weights that the user has fixed, by --weights or for one request; see Member.Fixed

	Untrusted []*Member // those that have the name of a trusted one, and are not that node
	TrustList []string  // the entries of --trust
	Address   string    // see Team.Overrule

	Schema *Profile // the columns that requests have: those of this node's model, or those saved in a Packed model
	Asked  *View    // the view to ask: this one or, if this node's model is Packed and votes alone, the packed team's

	Public         *View // the view for clients without the password: it omits teammates with --members-only
	IsAlone        bool  // no teammate is known, online or offline
	HasMembersOnly bool  // some member, possibly this node, uses --members-only

	weights  Weights                  // see MeanWeights
	usual    []ml.Span                // for each column, the range of numbers that all voters accept unchanged
	timeout  time.Duration            // the longest timeout that a voter's card asks for
	skew     float64                  // the voters' mean class imbalance
	missed   []*Member                // offline members whose vote is lost, as no copy of their model is here
	withAway func() *similarity.Index // like Similarity, but with missed first, to tell if an offline member knows a row best
	replaced chan struct{}

	isTrainingRow IsTrainingRow
}

// Packed is a model that contains a whole team, saved as one ensemble.
type Packed interface {
	ml.Model
	View() *View
	// WithWeights returns the ensemble with fixed weights. It is unchanged if they name none of its members.
	WithWeights(api.FixedWeights) Packed
}

// Build computes a view from the facts. It uses no network and no clock.
func Build(f Facts) *View {
	f.Cards = f.cardsWithLentModels()
	v := &View{Labelled: f.Labelled, Learned: f.Learned, weights: f.Weights, OwnValidation: f.OwnValidation, For: f.For, Role: f.role()}
	v.replaced, v.IsAlone = make(chan struct{}), len(f.Cards) <= 1
	v.warn(f.MailedNotes...)
	v.isTrainingRow = f.IsTrainingRow
	v.Fixed = f.Fixed
	v.Address = f.address
	if f.trusted != nil {
		v.TrustList = f.trusted.names
	}
	uses := map[string]int{} // how many members have each name
	for _, m := range append([]cluster.Member{f.Self}, f.withLenders()...) {
		uses[m.Name]++
		v.Members = append(v.Members, f.member(m))
	}
	v.Self = v.Members[0]
	for _, m := range f.Away {
		v.Away = append(v.Away, f.member(m))
	}
	if !f.Learned.IsPacked { // whoever packed the team has left out or trusted such members
		excludeConflicts(slices.Concat(v.Members, v.Away))
	}
	v.Labels = mergeLabels(v.Members)
	matchTables(v.Members, f.Learned)
	addMismatches(v.Members, f.OwnValidation.Mismatches)
	namesakes := findNamesakes(v.Members)
	for _, m := range v.Members {
		if uses[m.Name] > 1 {
			m.Name += " (" + m.ID.Short() + ")"
			m.Ref = string(m.ID)
		}
		m.Factors = f.Learned.Factors(m, m.Mismatch, v.Members)
		if m.OtherTask != "" {
			if m.LentInUse != nil && m.LentInUse.Mailed && ml.ColumnKey(m.Target) != ml.ColumnKey(v.Self.Target) {
				v.Notes = append(v.Notes, v.unfitExportNote(m))
			}
			continue
		}
		v.Voters, v.timeout = append(v.Voters, m), max(v.timeout, m.timeout)
	}
	for _, m := range namesakes {
		m.HasNamesake = true
		v.warn(m.Name + ": " + m.NamesakeNote(v.Address))
	}
	v.warn(v.noGainNotes()...)
	v.Similarity = sync.OnceValue(func() *similarity.Index { return SimilarityIndex(v.Voters, (*Member).CanVote) })
	v.Findings = sync.OnceValue(func() []api.Difference { return compare.Differences(filesOf(v.Members)) })
	v.Fingerprint, v.skew = v.fingerprint(), meanSkew(v.Voters)
	v.Measured = v.OwnValidation.Fingerprint == 0 && v.Labelled == 0 || v.OwnValidation.Fingerprint == v.Fingerprint && !v.awaitsFolds()
	v.addMissed()
	v.Asked, v.Schema = v, cmp.Or(f.Schema, v.Self.Profile)
	if packed, ok := v.Self.Model.(Packed); ok {
		if v.Schema = packed.View().Schema; len(v.Voters) == 1 {
			v.Asked = packed.View().WithWeights(f.Fixed)
		}
	}
	v.addSettingNotes(f)
	v.usual = v.usualNumbers()
	v.addPublicView(f)
	return v
}

// unfitExportNote says why an exported model for another target does not vote, in the words of the finding, which
// predictions show only for the same target. Only the owner is told of another target.
func (v *View) unfitExportNote(m *Member) note.Note {
	n := note.Warning("%s does not vote here: %s", m.Name, m.OtherTask)
	if v.HasOtherTarget(m) {
		return n
	}
	return n.Public()
}

// warn adds warnings that anyone may read who can see this view.
func (v *View) warn(texts ...string) { v.Notes = append(v.Notes, note.Warnings(texts...).Public()...) }

func (f Facts) member(where cluster.Member) *Member {
	m := &Member{Member: where}
	f.applySettings(m)
	p := f.Cards[m.ID]
	if m.ID == f.Self.ID {
		m.Profile, m.lookUp = p, f.LookUp
		m.queue = f.queue
		return m.VotingWith(nil)
	}
	m.CardPending = m.Online && (p == nil || p.version != m.Version)
	if p == nil || p.model == nil {
		return m
	}
	m.chooseLentModel(f.LentModels[m.ID], p)
	m.restarted = m.CardPending && m.HasRestartedSince(p.version) // a restart may change the columns and labels
	if m.restarted && m.LentInUse == nil {
		m.Lent = nil
		return m
	}
	own := cmp.Or(f.Schema, f.Cards[f.Self.ID])
	m.Profile = p.inUnitOf(own.Card.Card)
	m.OtherTask = otherTask(own, m.Profile)
	m.checkPersons(f.personHashes)
	return m.VotingWith(m.LentInUse)
}

func (v *View) addMissed() {
	here := slices.DeleteFunc(slices.Clone(v.Voters), func(m *Member) bool { return !m.CanVote() })
	for _, m := range v.Away {
		if m.SharesTask() && m.Groups != nil && !slices.ContainsFunc(here, func(h *Member) bool { return h.ID == m.ID }) {
			v.missed = append(v.missed, m)
		}
	}
	v.withAway = sync.OnceValue(func() *similarity.Index { return SimilarityIndex(slices.Concat(v.missed, here), (*Member).SharesTask) })
}

// SimilarityIndex builds a similarity.Index of the members for which include returns true.
func SimilarityIndex(members []*Member, include func(*Member) bool) *similarity.Index {
	summaries := make([]*similarity.Summary, len(members))
	for i, m := range members {
		if include(m) {
			summaries[i] = &similarity.Summary{Card: m.Card.Card, Names: m.Names, Centroids: m.Groups, Scores: m.groupScores(members, include)}
			summaries[i].Digest = cmp.Or(m.tableDigest, m.Digest)
			summaries[i].Discount = m.sizeDiscount(members, include)
		}
	}
	return similarity.NewIndex(summaries)
}

// AllTeammatesAway reports whether this node has teammates, and none of them can vote now.
func (v *View) AllTeammatesAway() bool {
	return !v.IsAlone && !slices.ContainsFunc(v.Voters[1:], (*Member).CanVote)
}

// Replaced returns a channel that is closed when there is a newer view.
func (v *View) Replaced() <-chan struct{} { return v.replaced }

// Member returns the member with this id, or nil.
func (v *View) Member(id identity.ID) *Member {
	if i := slices.IndexFunc(v.Members, func(m *Member) bool { return m.ID == id }); i >= 0 {
		return v.Members[i]
	}
	return nil
}

// ClassIndex returns the index of an answer among the labels of the team, or -1.
func (v *View) ClassIndex(answer string) int {
	if label := slices.Index(v.Labels, answer); label >= 0 || answer == "" {
		return label
	}
	return ml.MatchLabel(v.Labels, v.Self.Label(answer))
}
