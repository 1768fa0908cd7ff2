package onnx

import "slices"

// This file has the operators that move numbers, and compute none.

func concat(c *call) *tensor {
	axis, shape := c.axis(1), slices.Clone(c.in[0].shape)
	for _, t := range c.in[1:] {
		shape[axis] += t.shape[axis]
	}
	result, at := c.empty(shape...), 0
	blocks := size(shape[:axis])
	for i := range blocks {
		for _, t := range c.in {
			length := len(t.nums) / blocks
			at += copy(result.nums[at:], t.nums[i*length:(i+1)*length])
		}
	}
	return result
}

func gather(c *call) *tensor {
	axis, shape := c.axis(0), c.in[0].shape
	return c.take(axis, slices.Concat(shape[:axis], c.in[1].shape, shape[axis+1:]))
}

// extractColumns picks columns of a table. A list counts as a table with one row.
func extractColumns(c *call) *tensor {
	last := len(c.in[0].shape) - 1
	shape := append(slices.Clone(c.in[0].shape[:last]), len(c.in[1].nums))
	if last == 0 {
		shape = []int{1, shape[0]}
	}
	return c.take(last, shape)
}

// take picks numbers by their place on an axis.
func (c *call) take(axis int, shape []int) *tensor {
	from, places := c.in[0], c.in[1].nums
	length, inner := from.shape[axis], size(from.shape[axis+1:])
	result, at := c.empty(shape...), 0
	for block := range size(from.shape[:axis]) {
		for _, p := range places {
			place := int(p)
			if place < 0 {
				place += length
			}
			start := (block*length + place) * inner
			at += copy(result.nums[at:], from.nums[start:start+inner])
		}
	}
	return result
}

func reshape(c *call) *tensor {
	known, open := 1, -1
	shape := make([]int, len(c.in[1].nums))
	for i, d := range c.in[1].nums {
		switch shape[i] = int(d); {
		case d == 0 && c.number("allowzero", 0) == 0:
			shape[i] = c.in[0].shape[i]
		case d == -1:
			open = i
			continue
		}
		known *= shape[i]
	}
	if open >= 0 {
		shape[open] = len(c.in[0].nums) / known
	}
	if size(shape) != len(c.in[0].nums) {
		panic(errMisfit)
	}
	return &tensor{shape: shape, nums: c.in[0].nums}
}

func shapeOf(c *call) *tensor {
	return &tensor{shape: []int{len(c.in[0].shape)}, nums: convert[float64](c.in[0].shape)}
}

// constant returns a tensor in which all numbers are the same.
func constant(c *call) *tensor {
	t, value := c.empty(convert[int](c.in[0].nums)...), c.number("value", 0)
	for i := range t.nums {
		t.nums[i] = value
	}
	return t
}

// flatten makes a table of a tensor: the dimensions from the axis on become columns.
func flatten(c *call) *tensor {
	axis, shape := c.axis(1), c.in[0].shape
	return &tensor{shape: []int{size(shape[:axis]), size(shape[axis:])}, nums: c.in[0].nums}
}

// split cuts each row in two, which is all that Python's exporters need.
func split(c *call) *tensor {
	width, lengths := c.width(c.number("axis", 0)), c.list("split")
	if len(c.in) > 1 {
		lengths = c.in[1].nums
	}
	if len(lengths) != 2 || lengths[0]+lengths[1] != float64(width) {
		panic(errMisfit)
	}
	outer, cut := c.in[0].shape[:len(c.in[0].shape)-1], int(lengths[0])
	first := c.empty(slices.Concat(outer, []int{cut})...)
	c.second = c.empty(slices.Concat(outer, []int{width - cut})...)
	for i := range len(c.in[0].nums) / width {
		row := c.in[0].nums[i*width : (i+1)*width]
		copy(first.nums[i*cut:], row[:cut])
		copy(c.second.nums[i*(width-cut):], row[cut:])
	}
	return first
}
