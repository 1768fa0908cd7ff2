package batch

import (
	"fmt"
	"hash/crc32"
	"math"
	"os"
	"strconv"
	"strings"

	"caucus/ml"
	"caucus/ml/table"
)

// A compactLayout is a plainLayout with a checksum in place of each row's input cells. It serves a Parquet output of a
// Parquet input, whose values are copied from there.
type compactLayout struct{ plainLayout }

func newCompactLayout(in *source, c *columns) compactLayout {
	sum := crc32.ChecksumIEEE([]byte(strings.Join(in.rows.Header(), "\n")))
	return compactLayout{plainLayout{in: in, columns: c, inputHeader: []string{fmt.Sprintf("checksum_%08x", sum)}}}
}

// checksum identifies a row of raw values. A later release may resume the output, so it must not change.
func checksum(raw ml.Row) string {
	var sum uint64
	for _, v := range raw {
		if x, ok := v.Number(); ok {
			sum = table.Mix(^sum ^ math.Float64bits(x))
		} else {
			sum = table.Mix(sum ^ uint64(crc32.ChecksumIEEE([]byte(v.String()))))
		}
	}
	return strconv.FormatUint(sum, 36)
}

func (l compactLayout) format(r reply, withHeader bool) (string, error) {
	added := len(l.added(l.columns.header))
	cells := make([]string, 1+added)
	row := func(i int) []string {
		replied := r.rows[i]
		cells[0] = checksum(r.raw[i])
		copy(cells[1:], replied[max(0, len(replied)-added):])
		return cells
	}
	return l.formatRows(len(r.rows), row, withHeader), nil
}

func (l compactLayout) separator(*os.File) (rune, error) { return ',', nil }

func (l compactLayout) finalColumns() (final []finalColumn) {
	inputs := len(l.in.rows.Header())
	for i := range inputs {
		final = append(final, finalColumn{source: i}) // the file's own names may have decomposed accents
	}
	for i, name := range l.added(l.columns.header) {
		final = append(final, finalColumn{name: name, source: inputs + i, cell: 1 + i})
	}
	return final
}

func (l compactLayout) skip(saved []string) (savedRow, error) {
	raw, err := l.in.rows.NextRaw()
	return savedRow{output: saved, prediction: l.columns.prediction(saved), input: []string{checksum(raw)}, raw: raw}, err
}

func (l compactLayout) locate(line int) string {
	return fmt.Sprintf("row %d: restore the input", line-1)
}
