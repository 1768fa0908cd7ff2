package pack

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"maps"
	"slices"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/ml/modelfile"
	"caucus/node/api"
	"caucus/node/model/lent"
	"caucus/node/team"
)

// Read loads a packed team. The file is treated as untrusted input.
func Read(packed []byte) (team.Packed, error) {
	_, facts, err := read(packed)
	if err != nil {
		return nil, err
	}
	return model{team.Build(*facts)}, nil
}

// A Member is one model of a pack.
type Member struct {
	Name  string
	Lent  time.Time
	Card  team.Card
	File  []byte
	Model ml.Model // File, loaded
}

// ReadMembers is like Read, but returns each model as a separate member. The vote weights saved in the pack are not used.
func ReadMembers(packed []byte) (members []Member, _ error) {
	f, facts, err := read(packed)
	if err != nil {
		return nil, err
	}
	view, prefix := team.Build(*facts), fmt.Sprintf("%x-", crc32.ChecksumIEEE(packed))
	for i, text := range f.Members {
		var m member
		_ = json.Unmarshal(text, &m) // cannot fail: read has decoded it
		card, loaded := facts.Cards[idOf(i)].Card, view.Self.Model
		if i > 0 {
			loaded = facts.LentModels[idOf(i)].Model
		}
		for _, digest := range []*string{&card.Digest, &card.Order} { // in a pack, a digest is only a serial number: make it unique
			if *digest != "" {
				*digest = prefix + *digest
			}
		}
		members = append(members, Member{Name: m.Name, Lent: m.Lent, Card: card, File: m.Model, Model: loaded})
	}
	return members, nil
}

func read(packed []byte) (*file, *team.Facts, error) {
	var text []byte
	z, err := gzip.NewReader(bytes.NewReader(packed))
	if err == nil {
		text, err = io.ReadAll(io.LimitReader(z, maxSize+1))
	}
	if len(text) > maxSize || bytes.Count(text, []byte(",")) > maxValues {
		return nil, nil, fmt.Errorf("the packed team is too large: its models may total about %d MB. Lend smaller ones, such as --model boost", maxSize*3/4>>20)
	}
	var f file
	if err = cmp.Or(err, json.Unmarshal(text, &f)); f.Version > modelfile.Format {
		return nil, nil, fmt.Errorf("the team was packed by a newer version of caucus (format %d, this one reads up to %d): update caucus", f.Version, modelfile.Format)
	}
	var facts team.Facts
	if err == nil {
		if err := f.checkMemory(len(packed)); err != nil {
			return nil, nil, err
		}
		facts, err = f.facts()
	}
	if err != nil {
		return nil, nil, fmt.Errorf("the packed team is damaged: %w. Get the file again", err)
	}
	return &f, &facts, nil
}

func (f file) facts() (team.Facts, error) {
	facts := team.Facts{Learned: f.Learned, For: api.ForAnyone, Cards: map[identity.ID]*team.Profile{}, LentModels: map[identity.ID]*team.LentModel{}}
	facts.Fixed = f.Fixed
	facts.Learned.IsPacked = true
	if len(f.Members) == 0 || len(f.Members) > lent.MaxCopies+1 {
		return facts, fmt.Errorf("it has %d members", len(f.Members))
	}
	for _, x := range append(slices.Collect(maps.Values(f.Learned.Of)), 10*f.Learned.Power, 1+f.Learned.Margin/1e100) {
		if !(x > 1e-9 && x < 1000) {
			return facts, errors.New("its weights are out of range")
		}
	}
	var form ml.Card
	var first team.Card
	for i, text := range f.Members {
		var m member
		if err := cmp.Or(json.Unmarshal(text, &m), m.Card.Check()); err != nil {
			return facts, err
		}
		loaded, err := lent.Read(m.Model, m.Card.Card)
		if err == nil {
			err = lent.CheckSpeed(loaded, m.Card.Card)
		}
		if err != nil {
			return facts, fmt.Errorf("the model of %.40q: %w", m.Name, err)
		}
		if i == 0 {
			form = m.Card.Card
			first = m.Card
		}
		if facts.Cards[idOf(i)] = team.NewProfile(redacted(m.Card), 0, loaded); i == 0 {
			facts.Self = cluster.Member{ID: idOf(i), Name: m.Name, Kind: m.Card.Kind, Online: true}
		} else {
			facts.LentModels[idOf(i)] = &team.LentModel{Name: m.Name, Time: m.Lent, Model: loaded}
		}
	}
	if form.Columns, form.LeftOut = f.Columns, f.LeftOut; len(f.Columns) == 0 {
		return facts, errors.New("it has no features")
	}
	form.Spelling = f.Spelling
	if form.Least == 0 {
		form = form.WithZeroCounts()
	}
	facts.Schema = team.NewProfile(team.Card{Card: form, Digest: first.Digest, Order: first.Order}, 0, nil)
	return facts, cmp.Or(form.Check(), checkMeans(facts))
}

// redacted hides the categories on a model card that was packed unredacted. Such a card lists even rare categories, which
// could identify a person. card.Groups keeps its own list, because its cluster centroids have one value per category.
func redacted(card team.Card) team.Card {
	if card.Least > 0 {
		return card
	}
	if card.Groups != nil {
		card.Groups.Columns = card.Groups.ColumnsOf(card.Card)
	}
	card.Identifying = card.PersonNames()
	card.Least = ml.MinRows // keeps the ranges, on which the pack's predictions depend
	card.Card = card.WithZeroCounts().Redacted(0)
	return card
}

// checkMeans refuses a team whose cluster centroids would need too much memory. Each centroid takes one value for every
// column and every category that any member has.
func checkMeans(facts team.Facts) error {
	groups, features := 0, map[[2]string]bool{}
	for _, p := range facts.Cards {
		if p.Groups == nil {
			continue
		}
		groups += len(p.Groups.Rows)
		for _, c := range slices.Concat(p.Columns, p.Groups.Columns, p.Groups.Same) {
			for _, category := range append([]string{""}, c.CommonCategories()...) {
				features[[2]string{c.Name, category}] = true
			}
		}
	}
	if groups*len(features) > maxMeans {
		return fmt.Errorf("it has too many centroids: %d, with %d values each. The limit is %d values in all", groups, len(features), maxMeans)
	}
	return nil
}
