package weight

import (
	"maps"
	"math"
	"slices"
	"sync"

	"gonum.org/v1/gonum/floats"
)

// A Part is what is known about the rows of one member.
type Part struct {
	Has    []bool  // which of the team's columns it has
	Groups []Group // none: it counts by its rows
	Rows   float64 // 0 if that is not known; without groups, it then counts like the mean of the others
	Digest string  // the same for members with the same table; may be empty
}

// A Group is some similar rows.
type Group struct {
	Rows  float64
	Means []float64 // of each feature of the team
	Right []float64 // how right the model of each member is near here, from 0 to 1; -1: not measured. It may be nil
}

// A Cell is one value of a question. A number is the only feature of its column, from 0 to 1. A word is
// one feature of several, and is 1.
type Cell struct {
	Known   bool
	Feature int // -1: a word that no group has
	X       float64
}

// A Place is where a row lies among the rows of the members.
type Place struct {
	Knows   []float64 // how much each member knows about the row; they add up to 1
	Weights []float64 // that, times the square of how right its model is near the row; they add up to 1
	Near    []float64 // each member's share of the rows near it, over its share of all rows; 1 if it has no groups
	Like    float64   // how much the row is like those of the first member, from 0 to 1
}

// A Space is the groups of all members, ready for questions. All of its lists have a place for each group, those of
// the first member first.
//
// The groups that are about as near to a row as the nearest one count fully, those further away less and less. How
// far "near" reaches depends on the row: where rows are rare, it is further.
type Space struct {
	members []Part
	first   []int            // group of each member, and the end
	rows    []float64        // in each group
	means   [][]float64      // of each feature
	squares [][]float64      // of each column: the sum of the squares of its means
	sums    []float64        // of the squares of all columns
	total   float64          // rows in all groups
	share   []float64        // of each member: its part of all rows
	tables  map[string][]int // the members with each digest, if there are several
	radius  int              // how many groups tell how far "near" reaches
	credit  bool             // some group knows how right the models are
	lacks   bool             // the first member has groups, but not all columns
}

// NewSpace makes a space. starts says for each column which feature is its first one. In a column that a member lacks, its
// groups are as far from a question as those of the others are on average.
func NewSpace(starts []int, members []Part) *Space {
	s := &Space{members: members, share: make([]float64, len(members)), tables: map[string][]int{}}
	features := 0
	for j, m := range members {
		if m.Digest != "" {
			s.tables[m.Digest] = append(s.tables[m.Digest], j)
		}
		s.first = append(s.first, len(s.rows))
		for _, g := range m.Groups {
			s.rows, features = append(s.rows, g.Rows), len(g.Means)
			s.share[j] += g.Rows
			s.credit = s.credit || g.Right != nil
		}
	}
	maps.DeleteFunc(s.tables, func(_ string, members []int) bool { return len(members) < 2 })
	n := len(s.rows)
	s.first, s.sums, s.radius = append(s.first, n), make([]float64, n), min(nearGroups, n/5)
	s.total = floats.Sum(s.rows)
	for j := range s.share {
		s.share[j] /= max(s.total, 1)
	}
	if n == 0 {
		return s
	}
	s.lacks = s.share[0] > 0 && slices.Contains(members[0].Has, false)
	for c, start := range starts {
		end := features
		if c+1 < len(starts) {
			end = starts[c+1]
		}
		for f := start; f < end; f++ {
			s.means = append(s.means, s.column(c, func(g Group) float64 { return g.Means[f] }))
		}
		squares := s.column(c, func(g Group) (sum float64) {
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

// column returns a value of each group. Who lacks the column gets the mean of the others.
func (s *Space) column(c int, value func(Group) float64) []float64 {
	values, sum, rows := make([]float64, len(s.rows)), 0.0, 0.0
	for j, m := range s.members {
		for i, g := range m.Groups {
			if m.Has[c] {
				x := value(g)
				values[s.first[j]+i] = x
				sum, rows = sum+g.Rows*x, rows+g.Rows
			}
		}
	}
	for j, m := range s.members {
		for i := range m.Groups {
			if !m.Has[c] {
				values[s.first[j]+i] = sum / max(rows, 1)
			}
		}
	}
	return values
}

// Places returns the place of each row. For rows that the first member has learnt from, groups has the group of each,
// or -1: then the place is the one that the row would have if it were new. Else groups is nil.
func (s *Space) Places(rows [][]Cell, groups []int) []Place {
	const atOnce = 1000 // rows
	places := make([]Place, len(rows))
	part := func(start int) {
		distances := make([]float64, len(s.rows))
		for i := start; i < min(start+atOnce, len(rows)); i++ {
			s.distances(distances, rows[i])
			if groups != nil && groups[i] >= 0 {
				s.leaveOut(distances, rows[i], groups[i])
			}
			places[i] = s.place(distances, rows[i])
			if own := s.ownCells(rows[i]); own != nil {
				s.distances(distances, own)
				places[i].Like = s.place(distances, own).Like
			}
		}
	}
	var others sync.WaitGroup
	for start := atOnce; start < len(rows); start += atOnce {
		others.Go(func() { part(start) })
	}
	part(0)
	others.Wait()
	return places
}

// leaveOut takes a row out of the mean of its group of n rows, which moves the mean n/(n-1) times as far away.
func (s *Space) leaveOut(distances []float64, row []Cell, group int) {
	squares := 0.0 // what distances leaves out
	for _, cell := range row {
		if cell.Known {
			squares += cell.X * cell.X
		}
	}
	further := s.rows[group] / (s.rows[group] - 1)
	distances[group] = (distances[group]+squares)*further*further - squares
}

// ownCells returns a row without the columns that the first member lacks: they cannot make it unlike its rows. It is
// nil if the row has none.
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

// distances finds how far each group is from a row: the sum of (x-m)² over the columns that are known, which is
// x² - 2xm + m². Only differences count, so x² is left out: it is the same for all groups.
func (s *Space) distances(out []float64, row []Cell) {
	copy(out, s.sums)
	if len(out) == 0 {
		return
	}
	for c, cell := range row {
		if !cell.Known {
			floats.Sub(out, s.squares[c])
		} else if cell.Feature >= 0 {
			floats.AddScaled(out, -2*cell.X, s.means[cell.Feature])
		}
	}
}

// shares reports whether a member has a column that the row has, too.
func (s *Space) shares(member int, row []Cell) bool {
	m := &s.members[member]
	for c, cell := range row {
		if len(m.Groups) > 0 && cell.Known && m.Has[c] {
			return true
		}
	}
	return false
}

// place turns the distances of all groups into a place.
func (s *Space) place(distances []float64, row []Cell) Place {
	n := len(s.members)
	lists := make([]float64, 2*n)
	p := Place{Knows: lists[:n:n], Near: lists[n:]}
	placed, placedRows := make([]bool, n), 0.0
	for j := range placed {
		if placed[j] = s.shares(j, row); placed[j] {
			placedRows += s.share[j] * s.total
		}
		for i := s.first[j]; i < s.first[j+1] && !placed[j]; i++ {
			distances[i] = math.Inf(1)
		}
	}
	near := s.countNear(distances)
	all := floats.Sum(near)
	for j := range placed {
		p.Knows[j], p.Near[j] = math.NaN(), 1
		if rows := s.members[j].Rows; rows > 0 && !placed[j] {
			p.Knows[j] = rows / max(placedRows, 1)
		} else if placed[j] {
			share := floats.Sum(near[s.first[j]:s.first[j+1]]) / all
			p.Knows[j], p.Near[j] = (1-bySize)*share+bySize*s.share[j], share/s.share[j]
		}
	}
	fillWithMean(p.Knows)
	s.evenOut(p.Knows)
	floats.Scale(1/floats.Sum(p.Knows), p.Knows)
	p.Weights = p.Knows
	if s.credit {
		p.Weights = s.right(near)
		for j, right := range p.Weights {
			p.Weights[j] = p.Knows[j] * max(right*right, Hardly)
		}
		floats.Scale(1/floats.Sum(p.Weights), p.Weights)
	}
	p.Like = min(1, p.Near[0]/unlike)
	return p
}

// evenOut lets members with the same rows know the same. Their groups differ with the order of their rows.
func (s *Space) evenOut(knows []float64) {
	for _, members := range s.tables {
		mean := 0.0
		for _, j := range members {
			mean += knows[j] / float64(len(members))
		}
		for _, j := range members {
			knows[j] = mean
		}
	}
}

// countNear turns the distance of each group into how many of its rows count as near, in the same list.
func (s *Space) countNear(distances []float64) []float64 {
	least, radius := s.near(distances)
	for i, d := range distances {
		distances[i] = 0
		if far := 2 * (d - least) / radius; far < farthest {
			distances[i] = s.rows[i] * decay(far)
		}
	}
	return distances
}

// right returns how right the model of each member is on the near rows.
func (s *Space) right(near []float64) []float64 {
	right, measured := make([]float64, len(s.members)), make([]float64, len(s.members))
	for j, m := range s.members {
		for i, rows := range near[s.first[j]:s.first[j+1]] {
			for k, r := range m.Groups[i].Right {
				if r >= 0 {
					right[k] += rows * r
					measured[k] += rows
				}
			}
		}
	}
	floats.Div(right, measured)
	fillWithMean(right)
	return right
}

// fillWithMean puts the mean of the other values in the place of each NaN, or 1 if there are none. So a member of
// which something is not known counts like the others.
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

// near returns the least distance, and how much further "near" reaches.
func (s *Space) near(distances []float64) (least, radius float64) {
	type group struct{ distance, rows float64 }
	var nearest [nearGroups]group // sorted; groups have 5 rows or more, so that these are enough
	n, limit := 0, math.Inf(1)
	for i, d := range distances {
		if !(d < limit) {
			continue
		}
		at := n
		if n < len(nearest) {
			n++
		} else {
			at--
		}
		for ; at > 0 && nearest[at-1].distance > d; at-- {
			nearest[at] = nearest[at-1]
		}
		if nearest[at] = (group{d, s.rows[i]}); n == len(nearest) {
			limit = nearest[n-1].distance
		}
	}
	if n == 0 {
		return 0, 1
	}
	rows := 0.0
	last := slices.IndexFunc(nearest[:n], func(g group) bool { rows += g.rows; return rows >= nearRows })
	if last < 0 {
		last = n - 1
	}
	last = min(max(last, s.radius-1), n-1)
	return nearest[0].distance, max(nearest[last].distance-nearest[0].distance, 1e-9)
}
