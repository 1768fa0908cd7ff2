package labels

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"caucus/ml"
	"caucus/ml/rowmatch"
)

// A Row is a row with its true label.
type Row struct {
	Features map[string]ml.Value // every column that was given, by name
	Label    string

	scope scope // stored, but never sent
}

const (
	maxStored = 20_000 // limit on the labelled rows that a node stores
	MaxRows   = 1000   // size of the sample that a node uses and shares
)

// Key identifies a row by its features. These include apartColumn, which separates rows that became equal through --drop.
func (r Row) Key() string { return rowmatch.FeatureKey(r.known()) }

func (r Row) isImage() bool { return !r.Features[ml.FirstEmbeddingColumn].IsUnknown() }

// A Packed is a Row with its features encoded as JSON, to save memory: the 220 numbers of an image take six times as much in
// a map. A node holds its rows in this form, and unpacks only the sample that it uses.
type Packed struct {
	Label string

	key       string // the features as JSON; equals Row.Key
	content   string // what makes two rows the same one: key, or for an image a hash of it without the file's path
	originals string // Row.Originals as JSON, or ""
	apart     string // id that distinguishes rows with equal features (see apartColumn), or ""
	isImage   bool
	scope     scope
}

func (r Row) Pack() Packed {
	p := Packed{Label: r.Label, key: r.Key(), apart: r.Features[apartColumn].String(), isImage: r.isImage()}
	p.scope = r.scope
	if p.content = p.key; p.isImage {
		embedding := r.known()
		delete(embedding, ml.ImageColumn().Name)
		p.content = fmt.Sprintf("%x", sha256.Sum256([]byte(rowmatch.FeatureKey(embedding))))
	}
	if originals := r.Originals(); originals != nil {
		text, _ := json.Marshal(originals) // cannot fail for strings
		p.originals = string(text)
	}
	return p
}

func (p Packed) unpack() Row {
	row := rowJSON{Label: p.Label}
	_ = json.Unmarshal([]byte(p.key), &row.Features) // cannot fail: Pack wrote the JSON
	if p.originals != "" {
		_ = json.Unmarshal([]byte(p.originals), &row.Originals)
	}
	return storedRow{rowJSON: row, Scope: p.scope}.row()
}

// Key returns the same key as Row.Key.
func (p Packed) Key() string { return p.key }

// Content identifies a row whatever its id: by its features, or for an image by its embedding.
func (p Packed) Content() string { return p.content }

func (p Packed) label() string { return p.Label }
func (r Row) label() string    { return r.Label }

// labelled is the type constraint for functions that accept both Row and Packed.
type labelled interface {
	Key() string
	label() string
}

// withApart returns the row tagged with a value that distinguishes it from rows with equal features; see apartColumn.
func (p Packed) withApart(value ml.Value) Packed {
	row := p.unpack()
	if row.Features == nil {
		row.Features = map[string]ml.Value{}
	}
	row.Features[apartColumn] = value
	return row.Pack()
}

func (p Packed) withScope(s scope) Packed {
	p.scope = s
	return p
}

// distinct returns one row for each key. If a row is labelled twice, the last label counts.
func distinct[R labelled](all []R, keyOf func(R) string) []R {
	kept, seen := []R{}, map[string]bool{}
	for _, row := range slices.Backward(all) {
		if key := keyOf(row); !seen[key] && row.label() != "" {
			seen[key] = true
			kept = append(kept, row)
		}
	}
	slices.Reverse(kept)
	return kept
}

// stableSample picks the n rows with the lowest hashes. Unlike a random sample, it changes little when rows are added, so
// most of the members' cached votes on it stay usable. Each label gets at least one row, unless there are over n/4 labels.
func stableSample[R labelled](rows []R, n int) []R {
	if len(rows) <= n {
		return rows
	}
	byHash := map[string]R{}
	for _, row := range rows {
		hash := rowmatch.ShortHash([]byte(row.Key()))
		byHash[string(hash[:])] = row
	}
	var all, firsts, rest []R
	seen := map[string]bool{}
	for _, hash := range slices.Sorted(maps.Keys(byHash)) {
		row := byHash[hash]
		if all = append(all, row); seen[row.label()] {
			rest = append(rest, row)
		} else {
			firsts, seen[row.label()] = append(firsts, row), true
		}
	}
	if len(firsts) <= n/4 {
		all = append(firsts, rest...)
	}
	return all[:min(n, len(all))]
}
