package weight

import (
	"maps"
	"math"
	"slices"
	"sync"

	"gonum.org/v1/gonum/floats"
)

// MemberData summarises the training rows of one member.
type MemberData struct {
	Has       []bool     // which of the team's columns the member has
	Centroids []Centroid // if empty, the member is weighted by Rows alone
	Rows      float64    // table size, or 0 if unknown; a member with neither Centroids nor Rows gets the average weight
	Digest    string     // hash of the training table; may be empty

	Discount float64 // the share of its rows that earn it no weight, below 1
}

// A Centroid is a cluster of similar training rows.
type Centroid struct {
	Rows   float64
	Means  []float64 // the centroid, with the team's columns encoded as in Cell
	Scores []float64 // how well each member's model predicts these rows, from 0 to 1, or -1 if not measured; may be nil
}

// A Cell is one encoded value of a row to predict. A number is one feature, scaled from 0 to 1. A category is one-hot
// encoded.
type Cell struct {
	Known   bool
	Feature int // index of the encoded feature that X belongs to; -1 for a category that is in no cluster
	X       float64
}

// A Location describes how close a row is to each member's training data.
type Location struct {
	Similarity []float64 // each member's share of the nearby training rows, blended with its share of all rows; sums to 1
	Weights    []float64 // vote weights: Similarity times the square of the member's score on nearby rows; sums to 1
	Density    []float64 // each member's share of the nearby rows divided by its share of all rows; 1 if it has no clusters
	OwnDensity float64   // this node's Density, by the columns that it has
}

// A Space estimates how many training rows each member has near a given row. It is a kernel density estimate over the
// members' clusters of training rows (Centroids), which are numbered member by member, starting with this node's.
//
// The nearest cluster counts in full. Another one counts less, the more its distance exceeds the nearest one's. The
// bandwidth, which sets how fast that happens, is wider where training rows are sparse.
type Space struct {
	members    []MemberData
	columns    int              // cells in a row
	first      []int            // index of each member's first group, followed by the number of groups
	rows       []float64        // size of each group
	means      [][]float64      // centroids, by feature and then by group
	squares    [][]float64      // each column's part of a centroid's squared norm, by column and then by group
	sums       []float64        // squared norm of each group's centroid
	total      float64          // rows in all groups
	share      []float64        // each member's share of all rows
	tables     map[string][]int // members that trained on the same table, keyed by its hash
	neighbours int              // number of nearest groups that set the bandwidth
	credit     bool             // true if any group has Scores
	lacks      bool             // this node has groups, but lacks some of the team's columns
	isUniform  bool             // see haveSameGroups
}

// NewSpace builds a Space. starts[c] is the index in Centroid.Means at which the encoded features of column c begin. If a
// member lacks a column, its clusters count as averagely distant in that column.
func NewSpace(starts []int, members []MemberData) *Space {
	s := &Space{members: members, columns: len(starts), share: make([]float64, len(members)), tables: map[string][]int{}}
	features := 0
	for j, m := range members {
		if m.Digest != "" {
			s.tables[m.Digest] = append(s.tables[m.Digest], j)
		}
		s.first = append(s.first, len(s.rows))
		for _, g := range m.Centroids {
			s.rows, features = append(s.rows, g.Rows), len(g.Means)
			s.share[j] += g.Rows
			s.credit = s.credit || g.Scores != nil
		}
	}
	maps.DeleteFunc(s.tables, func(_ string, members []int) bool { return len(members) < 2 })
	n := len(s.rows)
	s.first, s.sums, s.neighbours = append(s.first, n), make([]float64, n), min(nearGroups, n/5)
	s.total = floats.Sum(s.rows)
	for j := range s.share {
		s.share[j] /= max(s.total, 1)
	}
	if n == 0 {
		return s
	}
	s.isUniform = !s.credit && haveSameGroups(members)
	s.lacks = s.share[0] > 0 && slices.Contains(members[0].Has, false)
	for c, start := range starts {
		end := features
		if c+1 < len(starts) {
			end = starts[c+1]
		}
		for f := start; f < end; f++ {
			s.means = append(s.means, s.column(c, func(g Centroid) float64 { return g.Means[f] }))
		}
		squares := s.column(c, func(g Centroid) (sum float64) {
			for _, x := range g.Means[start:end] {
				sum += x * x
			}
			return sum
		})
		s.squares = append(s.squares, squares)
		floats.Add(s.sums, squares)
	}
	return s
}

// haveSameGroups reports whether all members have the same clusters, as when they train on one file. Each then has the
// same share of the rows near any new row, so no distance is needed.
func haveSameGroups(members []MemberData) bool {
	isSame := func(a, b Centroid) bool { return a.Rows == b.Rows && slices.Equal(a.Means, b.Means) }
	return !slices.ContainsFunc(members, func(m MemberData) bool {
		return !slices.Equal(m.Has, members[0].Has) || !slices.EqualFunc(m.Centroids, members[0].Centroids, isSame)
	})
}

// column returns value(g) for each group. Groups of a member that lacks column c get the mean of the other groups.
func (s *Space) column(c int, value func(Centroid) float64) []float64 {
	values, sum, rows := make([]float64, len(s.rows)), 0.0, 0.0
	for j, m := range s.members {
		for i, g := range m.Centroids {
			if m.Has[c] {
				x := value(g)
				values[s.first[j]+i] = x
				sum, rows = sum+g.Rows*x, rows+g.Rows
			}
		}
	}
	for j, m := range s.members {
		for i := range m.Centroids {
			if !m.Has[c] {
				values[s.first[j]+i] = sum / max(rows, 1)
			}
		}
	}
	return values
}

// Locate returns how close each of so many rows is to each member's training data. encode sets the cells of a row, which
// are all unknown before; several goroutines may call it. For new rows, groups is nil. For this node's own training
// rows, groups[i] is the cluster of row i, or -1; the row is then left out of that centroid (leave-one-out).
func (s *Space) Locate(rows int, encode func(row int, cells []Cell), groups []int) []Location {
	const atOnce = 1000 // rows for each goroutine
	locations := make([]Location, rows)
	part := func(start int) {
		cells := make([]Cell, s.columns)
		var distances []float64
		for i := start; i < min(start+atOnce, rows); i++ {
			clear(cells)
			encode(i, cells)
			if s.isUniform && groups == nil && s.sharesColumn(0, cells) {
				locations[i] = s.location(nil, cells)
				continue
			}
			if distances == nil {
				distances = make([]float64, len(s.rows))
			}
			s.distances(distances, cells)
			if groups != nil && groups[i] >= 0 {
				s.leaveOut(distances, cells, groups[i])
			}
			locations[i] = s.location(distances, cells)
			if own := s.ownCells(cells); own != nil {
				s.distances(distances, own)
				locations[i].OwnDensity = s.location(distances, own).OwnDensity
			}
		}
	}
	var others sync.WaitGroup
	for start := atOnce; start < rows; start += atOnce {
		others.Go(func() { part(start) })
	}
	part(0)
	others.Wait()
	return locations
}

// leaveOut corrects the row's distance to its own group, as if the row were not in it. Removing one of n rows moves the
// group's mean away from that row, to n/(n-1) times the distance.
func (s *Space) leaveOut(distances []float64, row []Cell, group int) {
	squares := 0.0 // the x² term that Space.distances omits
	for _, cell := range row {
		if cell.Known {
			squares += cell.X * cell.X
		}
	}
	further := s.rows[group] / (s.rows[group] - 1)
	distances[group] = (distances[group]+squares)*further*further - squares
}

// ownCells blanks the columns that this node lacks, so that they cannot lower OwnDensity. It returns nil if nothing changes.
func (s *Space) ownCells(row []Cell) (own []Cell) {
	for c, cell := range row {
		if s.lacks && cell.Known && !s.members[0].Has[c] {
			if own == nil {
				own = slices.Clone(row)
			}
			own[c] = Cell{}
		}
	}
	return own
}

// distances sets out to each group's squared distance from a row, minus a constant. For a known cell x and a group mean m,
// (x-m)² = x² - 2xm + m². The x² is left out: it is the same for all groups, and only differences between groups matter.
func (s *Space) distances(out []float64, row []Cell) {
	copy(out, s.sums)
	if len(out) == 0 {
		return
	}
	for c, cell := range row {
		if !cell.Known {
			floats.Sub(out, s.squares[c])
		} else if cell.Feature >= 0 && cell.X != 0 {
			floats.AddScaled(out, -2*cell.X, s.means[cell.Feature])
		}
	}
}

// sharesColumn reports whether the row's distance to a member's data can be measured: the member must have clusters, and at
// least one of the columns that are filled in the row.
func (s *Space) sharesColumn(member int, row []Cell) bool {
	m := &s.members[member]
	for c, cell := range row {
		if len(m.Centroids) > 0 && cell.Known && m.Has[c] {
			return true
		}
	}
	return false
}

// location computes how near a row is to each member's data, from its distances to their cluster means.
// It overwrites distances. If they are nil, all groups are equally near.
func (s *Space) location(distances []float64, row []Cell) Location {
	n := len(s.members)
	lists := make([]float64, 2*n)
	p := Location{Similarity: lists[:n:n], Density: lists[n:]}
	placed, placedRows := make([]bool, n), 0.0
	for j := range placed {
		if placed[j] = s.sharesColumn(j, row); placed[j] {
			placedRows += s.share[j] * s.total
		}
		for i := s.first[j]; i < s.first[j+1] && !placed[j]; i++ {
			distances[i] = math.Inf(1)
		}
	}
	near := s.rows
	if distances != nil {
		near = s.countNear(distances)
	}
	all := floats.Sum(near)
	for j := range placed {
		p.Similarity[j], p.Density[j] = math.NaN(), 1
		if rows := s.members[j].Rows; rows > 0 && !placed[j] {
			p.Similarity[j] = rows / max(placedRows, 1)
		} else if placed[j] {
			share := floats.Sum(near[s.first[j]:s.first[j+1]]) / all
			p.Similarity[j], p.Density[j] = (1-bySize)*share+bySize*s.share[j], share/s.share[j]
		}
		p.Similarity[j] *= 1 - s.members[j].Discount
	}
	fillWithMean(p.Similarity)
	s.evenOut(p.Similarity)
	floats.Scale(1/floats.Sum(p.Similarity), p.Similarity)
	p.Weights = p.Similarity
	if s.credit {
		p.Weights = s.localCredit(near)
		for j, scores := range p.Weights {
			p.Weights[j] = p.Similarity[j] * max(scores*scores, Negligible)
		}
		floats.Scale(1/floats.Sum(p.Weights), p.Weights)
	}
	p.OwnDensity = p.Density[0]
	return p
}

// evenOut gives members with the same training table the same similarity, their mean. They know the same rows, but their
// clusters may differ because clustering depends on the order of the rows.
func (s *Space) evenOut(similarity []float64) {
	for _, members := range s.tables {
		mean := 0.0
		for _, j := range members {
			mean += similarity[j] / float64(len(members))
		}
		for _, j := range members {
			similarity[j] = mean
		}
	}
}

// localCredit returns how well each member predicts near a row: the mean of Centroid.Scores, weighted by countNear's
// result.
func (s *Space) localCredit(near []float64) []float64 {
	scores, measured := make([]float64, len(s.members)), make([]float64, len(s.members))
	for j, m := range s.members {
		for i, rows := range near[s.first[j]:s.first[j+1]] {
			for k, r := range m.Centroids[i].Scores {
				if r >= 0 {
					scores[k] += rows * r
					measured[k] += rows
				}
			}
		}
	}
	floats.Div(scores, measured)
	fillWithMean(scores)
	return scores
}

// fillWithMean replaces each NaN by the mean of the other values, or by 1 if all are NaN.
func fillWithMean(values []float64) {
	mean, known := 1.0, 0.0
	for _, x := range values {
		if !math.IsNaN(x) {
			known++
			mean += (x - mean) / known
		}
	}
	for i, x := range values {
		if math.IsNaN(x) {
			values[i] = mean
		}
	}
}
