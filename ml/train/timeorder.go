package train

import (
	"slices"

	"caucus/ml/algorithms"
	"caucus/ml/rowmatch"
	"caucus/ml/table"
)

// foldCount is the number of folds that together cover a table.
const foldCount = 5

// A TimeOrder is the order in time of a table's rows. Folds that follow it keep a row's neighbours out of its training set.
type TimeOrder struct {
	FollowsDates bool // else it follows the file

	// series has the rows of each series, oldest first. A table that is sorted by site has one series for each site.
	series [][]int
	units  []int32 // see algorithms.Data.Units
}

// Folds returns the test rows of five folds that cover the table. Each has a fifth of each series.
func (o *TimeOrder) Folds() [][]int { return withoutEmpty(o.deal(foldCount, foldCount)) }

// testFolds is the counterpart of newFolds. A large table is tested only in part, and its newest rows are the last to be held
// out, since the model of a fold may become the final one.
func (o *TimeOrder) testFolds() [][]int {
	rows := len(slices.Concat(o.series...))
	units := rows
	if o.units != nil {
		units = len(rowmatch.Count(o.units))
	}
	all, tested := countFolds(rows, units)
	blocks := all
	if all > foldCount { // the few tested rows should come from all over the table
		blocks *= foldCount
	}
	folds := o.deal(blocks, all)
	slices.Reverse(folds[:all-1])
	folds = withoutEmpty(folds)
	return folds[:min(len(folds), tested)]
}

// deal cuts each series into blocks of consecutive rows, and deals them to the folds in turn. Rows that must be held out
// together go where the first of them goes.
func (o *TimeOrder) deal(blocks, count int) [][]int {
	folds := make([][]int, count)
	foldOf := map[int32]int{} // by unit
	dealt := 0
	for _, rows := range o.series {
		firsts := o.firstsOfUnits(rows, foldOf)
		for at, row := range firsts {
			fold := at * blocks / len(firsts) % count
			if len(firsts) < blocks { // too short to cut; dealing in turn might resonate with a factorial design
				fold = int(table.Mix(uint64(dealt+at)) % uint64(count))
			}
			if o.units == nil {
				folds[fold] = append(folds[fold], row)
			} else {
				foldOf[o.units[row]] = fold
			}
		}
		dealt += len(firsts)
	}
	for row, unit := range o.units {
		folds[foldOf[unit]] = append(folds[foldOf[unit]], row)
	}
	return folds
}

// firstsOfUnits returns the first row of each unit that is not in seen, and adds those units to it.
func (o *TimeOrder) firstsOfUnits(rows []int, seen map[int32]int) (firsts []int) {
	if o.units == nil {
		return rows
	}
	for _, row := range rows {
		if _, ok := seen[o.units[row]]; !ok {
			seen[o.units[row]] = 0
			firsts = append(firsts, row)
		}
	}
	return firsts
}

// byClass returns o with a series for each class in each of its series, as for StratifiedKFold without shuffling.
func (o *TimeOrder) byClass(y []int) *TimeOrder {
	if y == nil {
		return o
	}
	var series [][]int
	for _, rows := range o.series {
		series = append(series, groupBy(rows, func(row int) int { return y[row] })...)
	}
	return &TimeOrder{FollowsDates: o.FollowsDates, series: series, units: o.units}
}

// hasFewEpisodes reports whether the class changes so rarely that blocks of time cannot give each class to each fold.
func (o *TimeOrder) hasFewEpisodes(y []int, classes int) bool {
	if y == nil {
		return false
	}
	episodes := slices.Compact(table.Pick(y, slices.Concat(o.series...)))
	return len(episodes) < foldCount*classes
}

// groupBy returns the rows with each key, in the order of their first rows.
func groupBy(rows []int, key func(row int) int) (groups [][]int) {
	indexOf := map[int]int{}
	for _, row := range rows {
		index, ok := indexOf[key(row)]
		if !ok {
			index = len(groups)
			indexOf[key(row)] = index
			groups = append(groups, nil)
		}
		groups[index] = append(groups[index], row)
	}
	return groups
}

func withoutEmpty(folds [][]int) [][]int {
	return slices.DeleteFunc(folds, func(fold []int) bool { return len(fold) == 0 })
}

// foldsFor returns the test rows of d's folds. order is nil unless the rows are in time order.
func foldsFor(d algorithms.Data, order *TimeOrder, seed uint64) [][]int {
	if order == nil {
		return newFolds(d, seed)
	}
	return fewerIfHeavy(d, order.testFolds())
}
