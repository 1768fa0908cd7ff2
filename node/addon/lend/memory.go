package lend

import (
	"bytes"
	"compress/gzip"
	"io"
)

// MemoryOf estimates the bytes that a model needs once it is loaded. It stops counting above limit.
func MemoryOf(model []byte, limit int64) int64 {
	z, err := gzip.NewReader(bytes.NewReader(model))
	if err != nil {
		return int64(len(model)) // the model is not compressed
	}
	var count jsonCount
	size, _ := io.Copy(&count, io.LimitReader(z, limit+1)) // ignore the error: loading the model reports damage
	const number, slice = 8, 24                            // bytes of a float64 and of a slice header
	return max(size, number*count.commas+slice*count.lists)
}

type jsonCount struct{ commas, lists int64 }

func (c *jsonCount) Write(text []byte) (int, error) {
	c.commas += int64(bytes.Count(text, []byte(",")))
	c.lists += int64(bytes.Count(text, []byte("[")))
	return len(text), nil
}
