// Package pack saves a team's models, model cards and vote weights in one model file, which predicts without a network.
//
// The file is gzipped JSON. Members are identified by their position in it, so it reveals nothing about their keys.
package pack

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/ml/centroids"
	"caucus/ml/modelfile"
	"caucus/ml/onnx"
	"caucus/node/api"
	"caucus/node/consensus/wording"
	"caucus/node/model/lent"
	"caucus/node/team"
	"caucus/node/team/compare"
)

const (
	format = "caucus model" // as in all model files

	// Limits on the memory that an untrusted file can use.
	maxSize   = 60 << 20 // bytes of JSON
	maxValues = 1 << 20  // JSON values in all model cards together
	maxMeans  = 10 << 20 // size of the matrix of cluster means: all members' row clusters times all features
)

type file struct {
	Format  string              `json:"format"`
	Version int                 `json:"version"`
	Learned team.LearnedWeights `json:"trust"`
	Columns []ml.Column         `json:"columns"` // the packing node's columns, which give the order of values sent without names
	LeftOut []int               `json:"left_out,omitempty"`
	Fixed   api.FixedWeights    `json:"weights,omitempty"` // replaces Learned
	Members []json.RawMessage   `json:"members"`           // when the file is loaded, the first member plays the local node (View.Self)

	Spelling ml.Spelling `json:"spelling,omitzero"` // that of the packing node
}

type member struct {
	Name  string    `json:"name"`
	Card  team.Card `json:"card"`
	Lent  time.Time `json:"lent"`
	Model []byte    `json:"model"` // the model file, as lent.Encode wrote it
}

func idOf(index int) identity.ID { return identity.ID(strconv.Itoa(index + 1)) }

// Own is what this node lends.
type Own struct {
	File    []byte // nil if it lends nothing
	Refusal error  // why not, if its owner has asked for that
}

// Write packs the copies of teammates' models that this node holds, and its own model if that can be exported.
func Write(v *team.View, own Own, policy Policy) (*api.Pack, error) {
	out := &api.Pack{Learnt: len(v.Learned.Of) > 0}
	var members []member
	ids := map[identity.ID]identity.ID{}
	for _, m := range v.Known() {
		copied, err := lentModelOf(v, m, own, policy)
		if err != nil {
			out.Missing = append(out.Missing, m.Name+": "+err.Error())
			continue
		}
		if m == v.Self {
			out.Notes = policy.Warnings()
		}
		ids[m.ID] = idOf(len(members))
		card := m.Original()
		card.RowIDs = nil // a pack has no table to match, and the sketch is private
		card.Signature = compare.Signature{}
		card.PersonProof = nil
		card.Credit = withoutOverruledDoubts(card.Credit, v)
		if v.IsAlone {
			card.Number = withSpread(card.Number, v.OwnValidation.Spread)
		}
		if m.Match == team.SameIDs {
			card.Digest = v.Self.Digest
		}
		if m.HasOtherColumns || m == v.Self && slices.ContainsFunc(v.Voters, hasOtherColumns) { // the pack has no ids to show that
			card.Order = cmp.Or(v.Self.Order, v.Self.Digest)
		}
		members = append(members, member{m.Name, card, copied.Time, copied.File})
		set := cmp.Or(m.Groups, &centroids.Set{})
		out.Members = append(out.Members, api.PackedMember{Name: m.Name, Model: m.Kind, Bytes: len(copied.File), Groups: len(set.Rows)})
		out.Members[len(out.Members)-1].Rare = countUnlisted(m.Columns, copied.File)
	}
	if members == nil {
		return nil, fmt.Errorf("there is no model to pack. %s", strings.Join(out.Missing, ". "))
	}
	out.OmittedWeight = omittedWeight(v, ids)
	f := file{Format: format, Version: modelfile.Format, Learned: v.Learned, Columns: v.Schema.Columns, LeftOut: v.Schema.LeftOut}
	f.Spelling = v.Schema.Spelling
	if v.IsFixed() {
		if err := f.fixWeights(v, ids); err != nil {
			return nil, err
		}
		out.Learnt = false
		out.Notes = append(out.Notes, "the pack keeps this node's fixed weights (--weights)")
	}
	if out.Learnt && len(members) < len(v.Voters) { // Reason and Margin described the full team, and some voters are missing
		f.Learned.Reason, f.Learned.Margin = "the weights were fitted on labelled rows", 0
	}
	out.Notes = slices.Concat(out.Notes, v.Notes.Texts()) // such as a misspelt name in --weights, which the pack cannot repeat
	f.renumberWeights(ids)
	packed := slices.DeleteFunc(slices.Clone(v.Voters), func(m *team.Member) bool { return ids[m.ID] == "" })
	out.Notes = append(out.Notes, wording.Muted(v, packed...).Texts()...)
	for _, m := range members {
		m.Card.Credit, m.Card.Asks, m.Card.Edition = withNewIDs(m.Card.Credit, ids), "", team.Edition{}
		if digest := m.Card.Digest; digest != "" { // the table's hash is private: replace it by an id that is equal for equal tables
			m.Card.Digest = string(idOf(slices.IndexFunc(members, func(o member) bool { return o.Card.Digest == digest })))
		}
		if order := m.Card.Order; order != "" {
			m.Card.Order = string(idOf(slices.IndexFunc(members, func(o member) bool { return o.Card.Order == order })))
		}
		text, _ := json.Marshal(m) // cannot fail: model cards already travel between nodes as JSON
		f.Members = append(f.Members, text)
	}
	var err error
	out.File, err = f.encode()
	return out, err
}

func hasOtherColumns(m *team.Member) bool { return m.HasOtherColumns }

// withSpread gives a card without errors, such as a notebook's, those that its node has measured. number may be nil.
func withSpread(number *ml.NumberCard, spread ml.Spread) *ml.NumberCard {
	if number == nil || number.Most > 0 {
		return number
	}
	measured := *number
	measured.Spread = spread
	return ml.Card{Number: &measured}.Rounded().Number
}

// withoutOverruledDoubts drops a member's reports that a trusted member has swapped classes. A pack has no --trust, so
// it would act on them.
func withoutOverruledDoubts(credit map[identity.ID]team.Credit, v *team.View) map[identity.ID]team.Credit {
	credit = maps.Clone(credit)
	for id, c := range credit {
		if m := v.Member(id); m != nil && m.IsTrusted {
			credit[id] = team.Credit{Right: c.Right}
		}
	}
	return credit
}

// renumberWeights gives f.Learned the pack's own ids, and drops the members that have none.
func (f *file) renumberWeights(ids map[identity.ID]identity.ID) {
	old := f.Learned
	f.Learned = team.LearnedWeights{Reason: old.Reason, Power: old.Power, Margin: old.Margin, Best: ids[old.Best]}
	f.Learned.Of = withNewIDs(old.Of, ids)
	for _, id := range old.Muted {
		if ids[id] != "" {
			f.Learned.Muted = append(f.Learned.Muted, ids[id])
		}
	}
	for _, id := range old.Disbelieved {
		f.Learned.Disbelieved = append(f.Learned.Disbelieved, ids[id])
	}
	copies := map[identity.ID][]identity.ID{}
	for id, original := range withNewIDs(old.CopyOf, ids) {
		copies[original] = append(copies[original], id)
	}
	f.Learned.CopyOf = map[identity.ID]identity.ID{}
	for _, same := range copies {
		for i := 0; i < len(same) && len(same) > 1; i++ {
			f.Learned.CopyOf[same[i]] = slices.Min(same)
		}
	}
}

// fixWeights saves the fixed weights of the packed members, which are the keys of ids.
func (f *file) fixWeights(v *team.View, ids map[identity.ID]identity.ID) error {
	f.Fixed = api.FixedWeights{}
	hasWeight := false
	var first *team.Member
	for _, m := range v.Members {
		if ids[m.ID] != "" {
			first = cmp.Or(first, m)
			f.Fixed[m.Name] = *m.Fixed
			hasWeight = hasWeight || !m.IsExcluded()
		}
	}
	if !hasWeight {
		return fmt.Errorf("every model that can be packed has the weight 0. %w", wording.WeightAdvice(v, cmp.Or(first, v.Self)))
	}
	return nil
}

// countUnlisted returns how many categories a model file reveals beyond the columns of its card.
func countUnlisted(columns []ml.Column, file []byte) (n int) {
	model, err := onnx.Load(file, onnx.Options{FeatureNames: ml.Names(columns)}) // it fails for a built-in model
	for j, c := range columns {
		unlisted := c.Hidden
		if err == nil && c.Text && len(c.Values) == 0 { // the card has no count for free text or a private column
			unlisted = max(unlisted, len(model.Categories(j)))
		}
		n += unlisted
	}
	return n
}

func (f file) encode() ([]byte, error) {
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	z.Name = modelfile.PackName
	if err := cmp.Or(json.NewEncoder(z).Encode(f), z.Close()); err != nil {
		return nil, err
	}
	_, err := Read(packed.Bytes()) // check now that the file can be read back
	return packed.Bytes(), err
}

// lentModelOf returns the model file to pack for m, or the reason why m is left out.
func lentModelOf(v *team.View, m *team.Member, own Own, policy Policy) (*team.LentModel, error) {
	switch {
	case m.OtherTask != "":
		return nil, errors.New(m.OtherTask)
	case !v.IsFixed() && m.Mismatch.Swapped:
		return nil, errors.New("it " + m.Mismatch.Text)
	case m != v.Self && m.Profile != nil && m.MembersOnly:
		return nil, errors.New("it is for members only, and anyone can query a pack")
	case m.Lent.IsPredictions() || m == v.Self && m.LentAnswers > 0:
		return nil, errors.New("it lends only predictions, and a pack needs a model")
	case m.Lent != nil && m.Lent.Mailed:
		return nil, errors.New("it came as an exported model file, which is not passed on. " +
			"To pack it, its owner must join your team with --lend. Until then, predict with this node")
	case m.Lent != nil:
		profile := cmp.Or(m.Lent.Profile, m.Profile) // an unsigned copy has no card of its own
		return m.Lent, policy.CheckBorrowed(m.ID, profile.Card.Card)
	case m != v.Self && m.Profile != nil && m.Lends:
		return nil, errors.New("it has not lent this node a usable copy yet. See: caucus members")
	case m != v.Self:
		return nil, errors.New("it has not lent its model. Its owner must add --lend, or has been told why that failed")
	}
	if err := policy.CheckModel(); err != nil {
		return nil, err
	}
	switch {
	case own.File != nil:
		return &team.LentModel{Time: time.Now(), File: own.File}, nil
	case !ml.IsBuiltIn(m.Model):
		return nil, cmp.Or(own.Refusal, lent.WhyNot(m.Model))
	}
	file, err := lent.Encode(m.Model, "")
	return &team.LentModel{Time: time.Now(), File: file}, err
}

// omittedWeight returns the share of the team's vote that belongs to members without an entry in packed.
func omittedWeight(v *team.View, packed map[identity.ID]identity.ID) (share float64) {
	for _, w := range v.MeanWeights().Members {
		if packed[identity.ID(w.Node)] == "" {
			share += w.Counts
		}
	}
	return share
}

// withNewIDs returns the entries of the packed members, keyed by their new ids. ids maps old ids to new ones.
func withNewIDs[T any](of map[identity.ID]T, ids map[identity.ID]identity.ID) map[identity.ID]T {
	out := map[identity.ID]T{}
	for old, id := range ids {
		if x, ok := of[old]; ok {
			out[id] = x
		}
	}
	return out
}
