package algorithms

import "slices"

// Standardising makes a sparse column dense: a word that few rows have is a small negative input in all others. Subtracting
// such common inputs makes the rows sparse again, so that fitting a linear model costs what their values do.

// commonInputs returns the inputs that have one value in most rows, without the intercept. It returns nil
// if they are under a quarter of a row, which is not worth a copy of the rows.
func commonInputs(rows [][]input, width int) (common []input) {
	values, votes := make([]float32, width), make([]int, width) // Boyer-Moore majority vote; votes is a lower bound of the count
	for _, row := range rows {
		for _, in := range row {
			if votes[in.index] == 0 {
				values[in.index] = in.value
			}
			if in.value == values[in.index] {
				votes[in.index]++
			} else {
				votes[in.index]--
			}
		}
	}
	for j := 1; j < width; j++ {
		if 2*votes[j] > len(rows) {
			common = append(common, input{int32(j), values[j]})
		}
	}
	if 4*len(common) < width {
		return nil
	}
	return common
}

// subtractInputs returns each row minus common, without the zeros.
func subtractInputs(rows [][]input, common []input, width int) [][]input {
	if len(common) == 0 {
		return rows
	}
	out, dense := make([][]input, len(rows)), make([]float32, width)
	for i, row := range rows {
		for _, in := range row {
			dense[in.index] = in.value
		}
		for _, in := range common {
			dense[in.index] -= in.value
		}
		for _, in := range slices.Concat(row, common) {
			if value := dense[in.index]; value != 0 {
				out[i] = append(out[i], input{in.index, value})
				dense[in.index] = 0
			}
		}
	}
	return out
}
