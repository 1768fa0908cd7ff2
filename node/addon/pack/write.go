// Package pack keeps a team in one model file: the facts of a view with copies alone, which needs no network.
//
// The file is JSON, packed with gzip. Members have their place in it as their id, so it has nothing of their keys.
package pack

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/ml/groups"
	"caucus/ml/onnx"
	"caucus/ml/train"
	"caucus/node/addon/lend"
	"caucus/node/api"
	"caucus/node/team"
)

const (
	name    = "caucus team"  // in the header of gzip
	format  = "caucus model" // so that earlier releases say that they are too old
	version = 5              // the newest: for pictures. 4 is for members with several units, which 0.3.0 would mix; else 3

	// A file from a stranger must not need much memory.
	maxSize   = 60 << 20 // bytes of JSON
	maxValues = 1 << 20  // in all cards
	maxMeans  = 10 << 20 // groups x features of the whole team
)

type file struct {
	Format  string            `json:"format"`
	Version int               `json:"version"`
	Trust   team.Trust        `json:"trust"`
	Columns []ml.Column       `json:"columns"` // of who packed it: values without names come in this order
	LeftOut []int             `json:"left_out,omitempty"`
	Members []json.RawMessage `json:"members"` // the first one is asked
}

type member struct {
	Name  string    `json:"name"`
	Card  team.Card `json:"card"`
	Lent  time.Time `json:"lent"`
	Model []byte    `json:"model"` // as it was lent
}

func idOf(place int) identity.ID { return identity.ID(strconv.Itoa(place + 1)) }

// Write packs the lent models of a view, and the own one if it can be lent. own is its file, if it is lent.
func Write(v *team.View, own []byte) (*api.Pack, error) {
	out := &api.Pack{Learnt: len(v.Trust.Of) > 0}
	var members []member
	needs := 3
	ids := map[identity.ID]identity.ID{}
	away := slices.DeleteFunc(slices.Clone(v.Away), func(m *team.Member) bool { return v.Member(m.ID) != nil })
	for _, m := range slices.Concat(v.Members, away) {
		copied, err := copyOf(v, m, own)
		if err != nil {
			out.Missing = append(out.Missing, m.Name+": "+err.Error())
			continue
		}
		if m.IsConverted() {
			needs = 4
		}
		ids[m.ID] = idOf(len(members))
		members = append(members, member{m.Name, m.Original(), copied.Time, copied.File})
		set := cmp.Or(m.Groups, &groups.Set{})
		out.Members = append(out.Members, api.PackedMember{Name: m.Name, Model: m.Kind, Bytes: len(copied.File), Groups: len(set.Rows)})
		for _, c := range m.Columns {
			out.Members[len(out.Members)-1].Rare += c.Hidden
		}
	}
	if members == nil {
		return nil, fmt.Errorf("there is no model to pack. %s", strings.Join(out.Missing, ". "))
	}
	if v.Form.IsPictures() {
		needs = version
	}
	f := file{Format: format, Version: needs, Trust: v.Trust, Columns: v.Form.Columns, LeftOut: v.Form.LeftOut}
	if out.Learnt && len(members) < len(v.Voters) { // both were about more members
		f.Trust.Reason, f.Trust.Off = "each vote counts as was learnt from labelled rows", 0
	}
	f.Trust.Of, f.Trust.Best = renamed(v.Trust.Of, ids), ids[v.Trust.Best]
	f.Trust.Disbelieved = nil
	for _, id := range v.Trust.Disbelieved {
		f.Trust.Disbelieved = append(f.Trust.Disbelieved, ids[id])
	}
	for _, m := range members {
		m.Card.Credit, m.Card.Asks = renamed(m.Card.Credit, ids), ""
		if digest := m.Card.Digest; digest != "" { // it is for members only. The pack needs to know whose are the same
			m.Card.Digest = string(idOf(slices.IndexFunc(members, func(o member) bool { return o.Card.Digest == digest })))
		}
		if order := m.Card.Order; order != "" {
			m.Card.Order = string(idOf(slices.IndexFunc(members, func(o member) bool { return o.Card.Order == order })))
		}
		text, _ := json.Marshal(m) // cards travel as JSON
		f.Members = append(f.Members, text)
	}
	var err error
	out.File, err = f.encode()
	return out, err
}

func (f file) encode() ([]byte, error) {
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	z.Name = name
	if err := cmp.Or(json.NewEncoder(z).Encode(f), z.Close()); err != nil {
		return nil, err
	}
	_, err := Read(packed.Bytes()) // now, and not in two years
	return packed.Bytes(), err
}

// copyOf returns the model of a member as it may be packed.
func copyOf(v *team.View, m *team.Member, own []byte) (c *team.Copy, err error) {
	switch {
	case m.OtherTask != "":
		return nil, errors.New(m.OtherTask)
	case m.Doubt.Stops || m.Doubt.Coded:
		return nil, errors.New("it " + m.Doubt.Text)
	case m != v.Self && m.Profile != nil && m.MembersOnly:
		return nil, errors.New("it is for members only, and a pack answers anybody")
	case m.Lent != nil:
		return m.Lent, nil
	case m != v.Self:
		return nil, errors.New("it has lent no copy. For that, its owner adds --lend")
	case own == nil:
		switch m.Model.(type) {
		case *onnx.Model:
			return nil, errors.New("its model file is not lent. Add --lend")
		case *train.Model, team.Packed:
		default:
			return nil, errors.New("its model runs in another program. In a notebook, share it with lend=True")
		}
		own, err = lend.Pack(m.Model, "")
	}
	return &team.Copy{Time: time.Now(), File: own}, err
}

// renamed returns what is about the packed members, under their new ids.
func renamed[T any](of map[identity.ID]T, ids map[identity.ID]identity.ID) map[identity.ID]T {
	out := map[identity.ID]T{}
	for old, id := range ids {
		if x, ok := of[old]; ok {
			out[id] = x
		}
	}
	return out
}
