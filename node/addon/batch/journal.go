package batch

import (
	"bytes"
	"encoding/json"
	"io"
	"os"
	"strings"

	"caucus/node/api"
)

// A journal records the uncertain rows of an unfinished run, one JSON line each. --resume needs it, because the output
// alone does not show which rows were uncertain.
type journal struct {
	file  *os.File
	lines *json.Decoder
	next  *api.Doubt // an entry that was read but is for a later row; Row counts from the start of the input
	end   int64      // file offset after the last entry that was taken or added
}

// isJournal reports whether a file is a journal, and not a file of the user that happens to have its name.
func isJournal(path string) bool {
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()
	const beginning = "\n{\"row\":"
	start, err := io.ReadAll(io.LimitReader(file, int64(len(beginning))))
	return err == nil && strings.HasPrefix(beginning, string(start))
}

func openJournal(path string, flags int) (*journal, error) {
	file, err := os.OpenFile(path, os.O_RDWR|flags, 0o666)
	if err != nil {
		return nil, err
	}
	return &journal{file: file, lines: json.NewDecoder(file)}, nil
}

// take returns a row's journal entry, or nil if the row was not uncertain. Call it with increasing row numbers.
func (j *journal) take(row int) *api.Doubt {
	if j.next == nil && j.lines.Decode(&j.next) != nil { // end of file, or a truncated line
		j.next = nil
	}
	d := j.next
	if d == nil || d.Row != row {
		return nil
	}
	j.next = nil
	j.end = j.lines.InputOffset()
	return d
}

// add appends a chunk's uncertain rows; first is the index of the chunk's first row in the input. It overwrites any
// entries of an interrupted run that take has not returned, since those rows are being predicted again.
func (j *journal) add(first int, doubts []api.Doubt) error {
	var text bytes.Buffer
	for _, d := range doubts {
		line, _ := json.Marshal(api.Doubt{Row: first + d.Row, Sure: d.Sure}) // cannot fail: the values were decoded from JSON
		text.WriteString("\n" + string(line))
	}
	if err := j.file.Truncate(j.end); err != nil {
		return err
	}
	n, err := j.file.WriteAt(text.Bytes(), j.end)
	j.end += int64(n)
	return err
}
