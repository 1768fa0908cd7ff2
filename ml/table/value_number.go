package table

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

const digits = "0123456789"

func hasDigit(s string) bool {
	return strings.ContainsFunc(s, func(r rune) bool { return '0' <= r && r <= '9' })
}

// isPlain reports whether s is a simple number such as -12.5, with the given decimal mark. It also returns the number of
// digits before and after the mark: 2 and 1 for -12.5, but 2 and -1 for 12, which has no mark.
func isPlain(s string, point byte) (whole, behind int, ok bool) {
	behind = -1
	for i := range len(s) {
		switch c := s[i]; {
		case c >= '0' && c <= '9':
			if behind >= 0 {
				behind++
			} else {
				whole++
			}
		case c == point && behind < 0:
			behind = 0
		case c != '-' || i > 0:
			return 0, 0, false
		}
	}
	return whole, behind, whole+behind > 0
}

// isAmbiguous reports whether the mark in a number such as 2.155 or 2,155 could also be a thousands separator.
func isAmbiguous(s string, whole, behind int) bool {
	return behind == 3 && whole >= 1 && whole <= 3 && strings.TrimPrefix(s, "-")[0] != '0'
}

// numberParts is a numeric cell, split into digits, multiplier and unit.
type numberParts struct {
	digits string  // including the decimal mark and thousands separators
	factor float64 // -1 for (12), 1000 for 12k
	unit   string  // the suffix, such as kg, unless it is a known multiplier or currency
}

// ignored removes the currency and comparison signs around a number, which do not change its value.
var ignored = strings.NewReplacer(" ", "", "$", "", "€", "", "£", "", "¥", "", "₹", "", "%", "",
	"EUR", "", "USD", "", "GBP", "", "CHF", "", "INR", "", "Rs.", "", "Rs", "",
	"<", "", ">", "", "=", "", "≤", "", "≥", "", "~", "", "+", "")

var (
	simplify   = strings.NewReplacer("’", "'", "−", "-", "–", "-")
	currencies = strings.Fields("RM Rp Rp. kr kr. Kr zł Ksh AED AUD BRL CAD CNY DKK JPY MXN NGN NOK PKR PLN RMB SEK ZAR")
	factors    = map[string]float64{"": 1, "-": -1, "k": 1e3, "K": 1e3, "M": 1e6}
)

// split finds the parts of -1.5e3, 12%, $12.50, (196.41), 1,234.5, 12k and 85 kg.
func split(s string) (n numberParts, ok bool) {
	if len(s) > 60 {
		return n, false
	}
	if !IsASCII(s) {
		s = simplify.Replace(norm.NFKC.String(s)) // NFKC maps Unicode spaces and digit variants to ASCII
	}
	if !hasDigit(s) {
		return n, false
	}
	n.factor = 1
	if inside, ok := strings.CutPrefix(s, "("); ok && strings.HasSuffix(s, ")") {
		s, n.factor = inside[:len(inside)-1], -1
	}
	start := strings.IndexAny(s, digits)
	if start > 0 && (s[start-1] == '.' || s[start-1] == ',') { // a leading decimal mark, as in .5
		start--
	}
	end := endOfNumber(s, start)
	n.digits = s[start:end]
	if len(strings.TrimSpace(s[:start])) > 12 { // a long prefix means prose that happens to contain a number
		return n, false
	}
	if start > 0 {
		switch withoutCurrency(s[:start]) {
		case "":
		case "-":
			n.factor = -n.factor
		default:
			return n, false
		}
	}
	if end == len(s) {
		return n, true
	}
	n.unit = strings.TrimSpace(strings.TrimLeft(s[end:], ".,"))
	if factor, ok := factors[ignored.Replace(n.unit)]; ok {
		n.factor, n.unit = n.factor*factor, ""
	}
	return n, n.unit == "" || isUnit(n.unit)
}

// withoutCurrency removes a currency such as RM, R$ or US$ from the text before a number.
func withoutCurrency(before string) string {
	rest := ignored.Replace(before)
	name := strings.Trim(rest, "-")
	isSign := func(r rune) bool { return unicode.Is(unicode.Sc, r) }
	if slices.Contains(currencies, name) || len(name) <= 3 && strings.ContainsFunc(before, isSign) && name == strings.ToUpper(name) && !strings.Contains(name, "(") {
		return strings.Replace(rest, name, "", 1)
	}
	return rest
}

// endOfNumber returns the end index of the number that begins at start, including its separators and exponent.
func endOfNumber(s string, start int) int {
	isDigit := func(i int) bool { return i < len(s) && s[i] >= '0' && s[i] <= '9' }
	for i := start; ; i++ {
		switch {
		case isDigit(i):
		case i < len(s) && strings.IndexByte("., '", s[i]) >= 0 && isDigit(i+1):
		case i < len(s) && (s[i] == 'e' || s[i] == 'E') && isDigit(i+1):
		case i < len(s)-1 && (s[i] == 'e' || s[i] == 'E') && (s[i+1] == '+' || s[i+1] == '-') && isDigit(i+2):
			i++
		default:
			return i
		}
	}
}

// isUnit reports whether s can be a unit: kg, years, °C, km/h, m2. The suffixes of 3rd and 4x4 are not units.
func isUnit(s string) bool {
	first, _ := utf8.DecodeRuneInString(s)
	return len(s) <= 20 && (unicode.IsLetter(first) || strings.ContainsRune(`°"'`, first)) &&
		!strings.ContainsAny(s[:len(s)-1], digits) && !slices.Contains([]string{"st", "nd", "rd", "th"}, s) &&
		!(unicode.ToLower(first) == 'x' && hasDigit(s))
}

// unitKey normalises a unit, so that Year and years compare equal.
func unitKey(unit string) string {
	if unit = strings.TrimSuffix(strings.ToLower(unit), "."); len(unit) > 2 {
		unit = strings.TrimSuffix(unit, "s")
	}
	return unit
}

// value parses digits such as 1,234.5, 1'234.5 or 1 234.5. If comma is set, the decimal mark is a comma, as in 1.234,5.
func (n numberParts) value(comma bool) (float64, bool) {
	if n.digits == "" {
		return 0, false
	}
	mark := "."
	if comma {
		mark = ","
	}
	whole, part, _ := strings.Cut(n.digits, mark)
	if i := strings.IndexAny(whole, "., '"); i >= 0 {
		groups := strings.Split(whole, whole[i:i+1])
		if !areGroups(groups) {
			return 0, false
		}
		whole = strings.Join(groups, "")
	}
	if strings.ContainsAny(part, "., '") {
		return 0, false
	}
	if part != "" {
		whole += "." + part
	}
	x, err := strconv.ParseFloat(whole, 64)
	return x * n.factor, err == nil
}

// areGroups reports whether groups are valid thousands groups, as in 1,234,567 or the Indian 12,34,567.
func areGroups(groups []string) bool {
	last := len(groups) - 1
	for i, g := range groups {
		if len(g) == 0 || len(g) > 3 || i == 0 && g[0] == '0' || i > 0 && len(g) < 2 || i == last && len(g) < 3 || strings.ContainsAny(g, "., 'eE") {
			return false
		}
	}
	return true
}

// Shift moves the decimal point to the right. 0.07 becomes exactly 7, which 0.07 * 100 does not.
func Shift(x float64, places int) float64 {
	x, _ = strconv.ParseFloat(strconv.FormatFloat(x*math.Pow10(places), 'g', 15, 64), 64)
	return x
}

// ParseDecimal parses a number that has a decimal point or a decimal comma, and no thousands separator.
func ParseDecimal(cell string) (float64, error) {
	return strconv.ParseFloat(strings.Replace(strings.TrimSpace(cell), ",", ".", 1), 64)
}

// StartsWithNumber reports whether a cell begins like a number or a date.
func StartsWithNumber(s string) bool {
	if s != "" && s[0] > '9' && s[0] < 0x80 { // fast path: an ASCII letter cannot start a number
		return false
	}
	s = strings.TrimLeft(s, " \u00a0+-\u2212(<>=~.,'$€£₹¥")
	return s != "" && '0' <= s[0] && s[0] <= '9'
}

// IsASCII reports whether s has only ASCII characters.
func IsASCII(s string) bool {
	for i := range len(s) {
		if s[i] >= utf8.RuneSelf {
			return false
		}
	}
	return true
}
