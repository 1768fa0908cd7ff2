package labels

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"maps"
	"slices"

	"caucus/cluster/state"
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
	maxStored  = 20_000 // limit on the labelled rows that a node stores
	MaxRows    = 1000   // size of the sample that a node uses and shares
	labelsFile = "labels.jsonl"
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
	return storedRow{row, p.scope}.row()
}

// A storedRow is a line of labelsFile.
type storedRow struct {
	rowJSON
	Scope scope `json:"scope"`
}

func (stored storedRow) row() Row {
	row := stored.rowJSON.row()
	row.scope = localScope
	if stored.Scope == teamScope || stored.Scope == scoringScope { // only a row that says so may leave
		row.scope = stored.Scope
	}
	return row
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

// writeRows writes one line of JSON for each row.
func (s *Store) writeRows(file string, rows []Packed) error {
	size := 0
	for _, row := range rows {
		size += len(row.key) + len(row.Label) + len(`{"features":,"label":"","scope":"scoring"} `)
	}
	lines := bytes.NewBuffer(make([]byte, 0, size))
	for _, row := range rows {
		label, _ := json.Marshal(row.Label) // cannot fail for a string
		fmt.Fprintf(lines, "{\"features\":%s,\"label\":%s", row.key, label)
		if row.originals != "" {
			lines.WriteString(`,"originals":` + row.originals)
		}
		fmt.Fprintf(lines, ",\"scope\":%q}\n", row.scope)
	}
	return writeFile(s.folder, file, lines.Bytes())
}

func writeFile(folder *state.Folder, file string, data []byte) error {
	if err := folder.Write(file, data); err != nil {
		return fmt.Errorf("saving the labelled rows failed, so nothing has changed: %w", err)
	}
	return nil
}

// readFile treats a missing file as an empty one.
func readFile(folder *state.Folder, file string) ([]byte, error) {
	data, err := folder.ReadFile(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("cannot read this node's labelled rows: %w", err)
	}
	return data, nil
}

func readRows(folder *state.Folder, file string, log *slog.Logger) ([]Packed, error) {
	data, err := readFile(folder, file)
	if err != nil {
		return nil, err
	}
	var rows []Packed
	line := 0
	for text := range bytes.Lines(data) {
		line++
		var row storedRow
		if err := json.Unmarshal(text, &row); err != nil || row.Label == "" {
			log.Warn("skipping a damaged labelled row", "file", folder.Path(file), "line", line)
			continue
		}
		rows = append(rows, row.row().Pack())
	}
	return distinct(rows, Packed.Key), nil
}
