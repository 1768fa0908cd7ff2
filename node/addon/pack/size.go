package pack

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
)

// A small file must not need much memory, so its models have a limit together. How well they are compressed says
// nothing: bayes with 240 labels grows 97 times, to 10 MB.
const (
	freeMemory = 400 << 20 // bytes for the models of any file
	mostGrowth = 16        // more for each byte of the file: what a forest needs, which is compressed worst
)

// checkMemory adds up what all models would need, before any is kept. size is that of the file.
func (f file) checkMemory(size int) error {
	limit := freeMemory + mostGrowth*int64(size)
	left := limit
	for _, text := range f.Members {
		var m struct{ Model []byte }
		_ = json.Unmarshal(text, &m) // who reads a damaged member finds that out
		left -= memoryOf(m.Model, left)
		if left < 0 {
			return fmt.Errorf("the packed team is too large: its models need more than %d MB of memory. "+
				"Pack fewer or smaller ones, such as --model boost", limit>>20)
		}
	}
	return nil
}

// memoryOf returns about how many bytes a lent model needs when it is read. It stops counting over the limit.
func memoryOf(model []byte, limit int64) int64 {
	z, err := gzip.NewReader(bytes.NewReader(model))
	if err != nil {
		return int64(len(model)) // it is not compressed
	}
	var count jsonCount
	size, _ := io.Copy(&count, io.LimitReader(z, limit+1)) // who reads a damaged file finds that out
	const number, slice = 8, 24                            // bytes
	return max(size, number*count.commas+slice*count.lists)
}

type jsonCount struct{ commas, lists int64 }

func (c *jsonCount) Write(text []byte) (int, error) {
	c.commas += int64(bytes.Count(text, []byte(",")))
	c.lists += int64(bytes.Count(text, []byte("[")))
	return len(text), nil
}
