package onnx

import "slices"

// This file has the operators that reshape, select or join tensors without arithmetic.

func concat(c *call) *tensor {
	axis, shape := c.axis(1), slices.Clone(c.in[0].shape)
	for _, t := range c.in[1:] {
		shape[axis] += t.shape[axis]
	}
	result, at := c.zeros(shape...), 0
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

// extractColumns implements ArrayFeatureExtractor, which selects along the last axis. A vector counts as one row.
func extractColumns(c *call) *tensor {
	last := len(c.in[0].shape) - 1
	shape := append(slices.Clone(c.in[0].shape[:last]), len(c.in[1].nums))
	if last == 0 {
		shape = []int{1, shape[0]}
	}
	return c.take(last, shape)
}

// take selects from the first input along axis, at the indexes in the second input, like numpy.take.
func (c *call) take(axis int, shape []int) *tensor {
	from, indexes := c.in[0], c.in[1].nums
	length, inner := from.shape[axis], size(from.shape[axis+1:])
	result, at := c.zeros(shape...), 0
	for block := range size(from.shape[:axis]) {
		for _, p := range indexes {
			index := int(p)
			if index < 0 {
				index += length
			}
			if index < 0 || index >= length { // or it would read another row
				panic(errUnsupported)
			}
			start := (block*length + index) * inner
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
		panic(errUnsupported)
	}
	return &tensor{shape: shape, nums: c.in[0].nums}
}

func shapeOf(c *call) *tensor {
	return &tensor{shape: []int{len(c.in[0].shape)}, nums: convert[float64](c.in[0].shape)}
}

// constant implements ConstantOfShape: a tensor filled with one value.
func constant(c *call) *tensor {
	t, value := c.zeros(convert[int](c.in[0].nums)...), c.number("value", 0)
	for i := range t.nums {
		t.nums[i] = value
	}
	return t
}

// flatten reshapes a tensor to a matrix. The dimensions from the axis onwards become its columns.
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
		panic(errUnsupported)
	}
	outer, cut := c.in[0].shape[:len(c.in[0].shape)-1], int(lengths[0])
	first := c.zeros(slices.Concat(outer, []int{cut})...)
	c.second = c.zeros(slices.Concat(outer, []int{width - cut})...)
	for i := range len(c.in[0].nums) / width {
		row := c.in[0].nums[i*width : (i+1)*width]
		copy(first.nums[i*cut:], row[:cut])
		copy(c.second.nums[i*(width-cut):], row[cut:])
	}
	return first
}
