package contract

import (
	"errors"
	"regexp"
	"strconv"
	"strings"
	"unicode"

	"caucus/ml"
)

// A Decimal says how a server writes numbers in text.
type Decimal int

// All but Plain allow thousands separators and a currency sign.
const (
	Plain     Decimal = iota // 4250.5
	Point                    // 4,250.5
	Comma                    // 4.250,5
	Undecided                // either mark, but a number with two readings, such as 4.250, is no vote
)

// ErrAmbiguous means that a number depends on the decimal mark, which is Undecided.
var ErrAmbiguous = errors.New("the server's decimal mark is ambiguous, as in 4.250. " +
	"State it with --reply-decimal point, or --reply-decimal comma")

var errNoNumber = errors.New("not a number")

var (
	// withPoint allows groups of two digits too, as in India.
	withPoint  = regexp.MustCompile(`^[-+]?(\d*|[1-9]\d{0,2}(,\d{2,3})*,\d{3})(\.\d+)?([eE][-+]?\d+)?$`)
	swapMarks  = strings.NewReplacer(".", ",", ",", ".")
	separators = strings.NewReplacer(" ", ",", "\u00a0", ",", "\u202f", ",", "'", ",", "’", ",", "−", "-")
)

// Parse reads a finite number.
func (d Decimal) Parse(text string) (float64, error) {
	if d == Undecided {
		return parseEither(text)
	}
	if d != Plain {
		text = strings.Map(withoutCurrency, text)
		text = strings.TrimRight(strings.TrimSpace(text), ".,") // the end of a sentence
		if d == Comma {
			text = swapMarks.Replace(text)
		}
		if text = separators.Replace(text); !withPoint.MatchString(text) {
			return 0, errNoNumber
		}
		text = strings.ReplaceAll(text, ",", "")
	}
	x, err := strconv.ParseFloat(strings.TrimSpace(text), 64)
	if err != nil || ml.Number(x).IsUnknown() {
		return 0, errNoNumber
	}
	return x, nil
}

func withoutCurrency(r rune) rune {
	if unicode.Is(unicode.Sc, r) {
		return -1
	}
	return r
}

func parseEither(text string) (float64, error) {
	x, pointErr := Point.Parse(text)
	y, commaErr := Comma.Parse(text)
	switch {
	case pointErr != nil:
		return y, commaErr
	case commaErr == nil && x != y:
		return 0, ErrAmbiguous
	}
	return x, nil
}
