package tablefile

import (
	"errors"
	"regexp"
	"slices"
	"strings"
)

var (
	startOfWeka = regexp.MustCompile(`^(?:\s*%.*\n)*\s*@(?i:relation)\s`)
	attribute   = regexp.MustCompile(`^(?i:@attribute)\s+('(?:\\.|[^'])*'|"[^"]*"|[^\s{]+)`)
)

func isComment(line string) bool {
	line = strings.TrimSpace(line)
	return line == "" || line[0] == '%'
}

// wekaNames reads the header of a Weka ARFF file up to "@data", and returns the attribute names. For any other file it
// consumes nothing and returns nil.
func (r *textRows) wekaNames() (names []string, err error) {
	if start, _ := r.buffer.Peek(r.buffer.Size()); !startOfWeka.Match(start) {
		return nil, nil
	}
	r.weka, r.inQuotes, r.separator, r.left = true, false, ',', maxRowBytes
	for line := ""; !strings.HasPrefix(strings.ToLower(line), "@data") || names == nil; {
		if line, err = r.readLine(); err != nil {
			return nil, errors.New(`this ARFF file has no "@data" line below its attributes`)
		}
		line = strings.TrimSpace(line)
		if found := attribute.FindStringSubmatch(line); found != nil {
			names = append(names, unescape.Replace(strings.Trim(found[1], `'"`)))
		}
	}
	start, _ := r.buffer.Peek(r.buffer.Size())
	switch rows := slices.DeleteFunc(splitLines(string(start)), isComment); {
	case len(rows) == 0:
	case strings.TrimSpace(rows[0])[0] == '{':
		return nil, errors.New("this ARFF file has sparse rows, in { }: open it in Weka, and save it as CSV")
	case !strings.Contains(rows[0], ","):
		r.separator = ' '
	}
	return names, nil
}
