package picture

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"runtime"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"
)

// In a row, a picture is a text:
//
//	data:image/png;base64,iVBOR...     the file itself. What comes before the comma may be left out
//	file:SHA256:/home/ana/rose.jpg     a link to a file on the machine of the node
//
// A link opens only a file with that checksum. So it gives nobody a picture that they did not have.
const linkPrefix = "file:"

// Inline returns the cell that holds a file.
func Inline(file []byte) string {
	return "data:" + http.DetectContentType(file) + ";base64," + base64.StdEncoding.EncodeToString(file)
}

// Link returns the cell that links to a file.
func Link(path string) (string, error) {
	file, err := ReadFile(path)
	if err != nil {
		return "", err
	}
	path, err = filepath.Abs(path)
	return fmt.Sprintf("%s%x:%s", linkPrefix, sha256.Sum256(file), path), err
}

// IsLink reports whether a cell is a link.
func IsLink(cell string) bool { return strings.HasPrefix(cell, linkPrefix) }

// Content returns the file that a cell holds. It follows no link.
func Content(cell string) ([]byte, error) {
	file, err := base64.StdEncoding.DecodeString(cell[strings.IndexByte(cell, ',')+1:])
	if err != nil || len(file) == 0 {
		return nil, fmt.Errorf("%.40q is no picture: send the file itself, or its content in base64", cell)
	}
	return file, nil
}

// Open reads the picture that a cell holds, or links to.
func Open(ctx context.Context, cell string, withPixels bool) (Picture, error) {
	read := Content
	if IsLink(cell) {
		read = follow
	}
	file, err := read(cell)
	if err != nil {
		return Picture{}, err
	}
	return Decode(ctx, file, withPixels)
}

func follow(link string) ([]byte, error) {
	sum, path, _ := strings.Cut(strings.TrimPrefix(link, linkPrefix), ":")
	file, err := ReadFile(path)
	if err != nil || fmt.Sprintf("%x", sha256.Sum256(file)) != sum {
		return nil, errors.New("its file was moved or changed")
	}
	return file, nil
}

// Each calls read for n pictures on all cores, and returns the error of each. progress may be nil.
func Each(n int, progress func(part float64), read func(i int) error) []error {
	var group errgroup.Group
	var mu sync.Mutex
	group.SetLimit(runtime.GOMAXPROCS(0))
	problems, done := make([]error, n), 0
	for i := range n {
		group.Go(func() error {
			problems[i] = read(i)
			mu.Lock()
			defer mu.Unlock()
			if done++; progress != nil {
				progress(float64(done) / float64(n))
			}
			return nil
		})
	}
	_ = group.Wait() // the errors are in problems
	return problems
}
