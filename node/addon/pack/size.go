package pack

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
)

// All models in a pack share one memory limit, as a defence against decompression bombs. A limit on the compression ratio
// would refuse good files: a bayes model with 240 labels unpacks to 97 times its size, which is only 10 MB.
const (
	baseMemory = 400 << 20 // bytes allowed for any file, however small
	maxGrowth  = 16        // extra memory allowed per byte of the file; enough for forests, which compress worst
)

// checkMemory refuses a file whose models would need too much memory, without loading them. size is the file's length.
func (f file) checkMemory(size int) error {
	limit := baseMemory + maxGrowth*int64(size)
	left := limit
	for _, text := range f.Members {
		var m struct{ Model []byte }
		_ = json.Unmarshal(text, &m) // ignore the error: file.facts reports damaged members
		left -= memoryOf(m.Model, left)
		if left < 0 {
			return fmt.Errorf("the packed team is too large: its models need more than %d MB of memory. "+
				"Pack fewer or smaller ones, such as --model boost", limit>>20)
		}
	}
	return nil
}

// memoryOf estimates the bytes that a model needs once it is loaded. It stops counting above limit.
func memoryOf(model []byte, limit int64) int64 {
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
