package algorithms

import (
	"context"
	"encoding/json"
	"errors"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"

	"github.com/sjwhitworth/golearn/base"
	"github.com/sjwhitworth/golearn/trees"
	"gonum.org/v1/gonum/floats"
)

// cart is a single decision tree, grown by golearn.
type cart struct {
	Bins   bins        `json:"bins"`
	Tree   tree        `json:"tree"`   // each leaf stores its index in Counts
	Counts [][]float64 `json:"counts"` // per leaf: the rows per label or, for regression, {row count, target sum}
	Number *scale      `json:"number,omitempty"`
}

func (m *cart) fit(ctx context.Context, d Data, o Options) error {
	// golearn recounts all rows for every threshold that it tries, and cannot be cancelled. So limit the rows and the number
	// of bins, to keep its run at a second or two.
	const maxRows, maxCells, maxWork = 5000, 250_000, 8_000_000
	columns := len(d.Categories)
	few := limitRows(d, max(300, min(maxRows, maxCells/columns)), rand.New(rand.NewPCG(o.Seed, 0)))
	*m = cart{Bins: newBins(d, max(32, min(missing, maxWork/columns/len(few.X)))), Number: d.scale}
	grown, order, err := m.grow(few, int64(o.Params["max_depth"]))
	if err != nil {
		return err
	}
	m.copyNodes(grown, order)
	m.fillLeaves(d, rareWeights(d, o.NoClassWeights))
	return ctx.Err()
}

// golearnNode mirrors a node of golearn's classification and regression trees. Their node types are unexported, so they are
// copied through JSON.
type golearnNode struct {
	Left, Right *golearnNode
	Threshold   float64 // 0 if there is no cut
	Feature     int
}

// grow fits a golearn tree. It returns the root, and the columns in the order that golearnNode.Feature indexes.
func (m *cart) grow(d Data, depth int64) (*golearnNode, []base.AttributeSpec, error) {
	table := base.NewDenseInstances()
	var columns []base.AttributeSpec
	for j := range d.Categories {
		columns = append(columns, table.AddAttribute(base.NewFloatAttribute(strconv.Itoa(j))))
	}
	class := base.NewFloatAttribute("class")
	target := table.AddAttribute(class)
	if err := errors.Join(table.AddClassAttribute(class), table.Extend(len(d.X))); err != nil {
		return nil, nil, err
	}
	for i, row := range m.imputedRows(d.X) {
		for j, bin := range row {
			table.Set(columns[j], i, base.PackFloatToBytes(float64(bin)))
		}
		if d.Numbers != nil {
			table.Set(target, i, base.PackFloatToBytes(d.Numbers[i]))
		} else {
			table.Set(target, i, base.PackFloatToBytes(float64(d.Y[i]+1))) // golearn reserves class 0
		}
	}
	var grower interface {
		Fit(base.FixedDataGrid) error
	} = trees.NewDecisionTreeRegressor(trees.MSE, depth)
	if d.Numbers == nil {
		names := make([]int64, d.Labels)
		for k := range names {
			names[k] = int64(k + 1)
		}
		grower = trees.NewDecisionTreeClassifier(trees.GINI, depth, names)
	}
	if err := grower.Fit(table); err != nil {
		return nil, nil, err
	}
	var grown struct{ RootNode golearnNode }
	b, err := json.Marshal(grower)
	if err == nil {
		err = json.Unmarshal(b, &grown)
	}
	return &grown.RootNode, base.ResolveAttributes(table, base.NonClassFloatAttributes(table)), err
}

// imputedRows returns the bins of each row. A missing value gets the middle bin of its column.
func (m *cart) imputedRows(x [][]float64) [][]uint8 {
	rows := m.Bins.rows(x)
	for _, row := range rows {
		for j, bin := range row {
			if bin == missing {
				row[j] = uint8(len(m.Bins.Cuts[j]) / 2)
			}
		}
	}
	return rows
}

// copyNodes converts golearn's tree to m.Tree.
func (m *cart) copyNodes(root *golearnNode, order []base.AttributeSpec) {
	m.Tree = tree{{leaf}}
	if root.Threshold == 0 {
		return // golearn found no useful split
	}
	indexes := []int32{0}
	for nodes := []*golearnNode{root}; len(nodes) > 0; nodes, indexes = nodes[1:], indexes[1:] {
		n := nodes[0]
		column, _ := strconv.Atoi(order[n.Feature].GetAttribute().GetName())
		left := m.Tree.split(indexes[0], candidate{column: int32(column), cut: int32(math.Ceil(n.Threshold)) - 1})
		if n.Left != nil {
			nodes, indexes = append(nodes, n.Left), append(indexes, left)
		}
		if n.Right != nil {
			nodes, indexes = append(nodes, n.Right), append(indexes, left+1)
		}
	}
}

// fillLeaves computes m.Counts from all training rows. rare holds the class weights.
func (m *cart) fillLeaves(d Data, rare []float64) {
	start := []float64{0, 0}
	if d.Numbers == nil {
		start = slices.Repeat([]float64{1 / float64(d.Labels)}, d.Labels)
	}
	for i, n := range m.Tree {
		if n[column] == leaf {
			m.Tree[i][cut] = int32(len(m.Counts))
			m.Counts = append(m.Counts, slices.Clone(start))
		}
	}
	new(walker).walk([]tree{m.Tree}, m.imputedRows(d.X), func(i, _ int, leaves []node) {
		counts := m.Counts[leaves[0][cut]]
		if d.Numbers != nil {
			counts[0]++
			counts[1] += d.Numbers[i]
		} else {
			counts[d.Y[i]] += rare[d.Y[i]]
		}
	})
	if d.Numbers != nil {
		m.shrinkLeaves()
	}
	for _, counts := range m.Counts {
		for k, n := range counts {
			counts[k] = round(n)
		}
	}
}

// shrinkLeaves pulls each leaf of a regression tree towards its parent's mean, so that small leaves overfit less. It adds one
// imaginary row with that mean to the leaf. The parent's mean is pulled towards the grandparent's in the same way.
func (m *cart) shrinkLeaves() {
	rows, sums := make([]float64, len(m.Tree)), make([]float64, len(m.Tree))
	for i, n := range slices.Backward(m.Tree) { // children come after their parent
		if left := n[next]; n[column] > leaf {
			rows[i], sums[i] = rows[left]+rows[left+1], sums[left]+sums[left+1]
		} else {
			rows[i], sums[i] = m.Counts[n[cut]][0], m.Counts[n[cut]][1]
		}
	}
	parentMean := make([]float64, len(m.Tree))
	for i, n := range m.Tree {
		count, sum := rows[i]+1, sums[i]+parentMean[i]
		if left := n[next]; n[column] > leaf {
			parentMean[left], parentMean[left+1] = sum/count, sum/count
		} else {
			m.Counts[n[cut]] = []float64{count, sum}
		}
	}
}

func (m *cart) Size() (columns, labels int) {
	return len(m.Bins.Cuts), m.Number.labels(len(m.Counts[0]))
}

func (m *cart) Predict(x [][]float64, _ [][]string) [][]float64 {
	out := make([][]float64, len(x))
	for i, row := range m.Bins.rows(x) {
		counts := make([]float64, len(m.Counts[0]))
		m.add(counts, row)
		if m.Number != nil {
			out[i] = m.Number.answer([]float64{counts[1] / counts[0]})
		} else {
			floats.Scale(1/floats.Sum(counts), counts)
			out[i] = counts
		}
	}
	return out
}

// add adds the counts of the row's leaf to counts. At a split on a missing value, the row follows both branches, so it may
// reach several leaves.
func (m *cart) add(counts []float64, row []uint8) {
	for todo := []int32{0}; len(todo) > 0; {
		n := m.Tree[todo[len(todo)-1]]
		todo = todo[:len(todo)-1]
		if n[column] <= leaf {
			floats.Add(counts, m.Counts[n[cut]])
			continue
		}
		bin := row[n[column]]
		if bin == missing || goesLeft(bin, n[cut]) {
			todo = append(todo, n[next])
		}
		if bin == missing || !goesLeft(bin, n[cut]) {
			todo = append(todo, n[next]+1)
		}
	}
}

func (m *cart) check() error {
	if len(m.Counts) == 0 || !validVectors(len(m.Counts[0]), m.Counts...) {
		return errors.New("it has no counts")
	}
	if err := errors.Join(m.Bins.check(len(m.Counts[0])), m.Tree.check(len(m.Bins.Cuts)), m.Number.check()); err != nil {
		return err
	}
	if m.Number != nil && len(m.Counts[0]) != 2 {
		return errors.New("its leaves have no values")
	}
	free := int32(1) // where the next children must start; if nodes shared a child, add could visit it many times
	for _, n := range m.Tree {
		switch {
		case n[column] > leaf && n[next] != free:
			return errors.New("its tree is out of order")
		case n[column] > leaf:
			free += 2
		case n[cut] < 0 || int(n[cut]) >= len(m.Counts),
			m.Number == nil && slices.Min(m.Counts[n[cut]]) <= 0,
			m.Number != nil && m.Counts[n[cut]][0] < 1:
			return errors.New("a leaf has no counts")
		}
	}
	return nil
}

// limitRows returns a stratified sample of about limit rows, or d itself if it is small enough.
func limitRows(d Data, limit int, random *rand.Rand) Data {
	if len(d.X) <= limit {
		return d
	}
	rows := make([][]int, max(1, d.Labels))
	for _, i := range random.Perm(len(d.X)) {
		rows[d.Label(i)] = append(rows[d.Label(i)], i)
	}
	s := Data{Labels: d.Labels, Categories: d.Categories, Dates: d.Dates, MinRows: d.MinRows, scale: d.scale}
	for _, r := range rows {
		for _, i := range r[:(len(r)*limit+len(d.X)-1)/len(d.X)] {
			s.X = append(s.X, d.X[i])
			if d.Individuals != nil {
				s.Individuals = append(s.Individuals, d.Individuals[i])
			}
			if d.Numbers != nil {
				s.Numbers = append(s.Numbers, d.Numbers[i])
			} else {
				s.Y = append(s.Y, d.Y[i])
			}
		}
	}
	return s
}
