package sniff

import (
	"regexp"
	"slices"
	"strings"

	"golang.org/x/net/html"

	"caucus/node/model/upstream/wire"
)

// This file proposes regular expressions for the text that differs between replies.

// A passage is a text between two tags of a page, or a string in JSON.
type passage struct {
	text    string // as it is written, without the spaces around it
	start   int
	anchors []string // expressions for what precedes it, the most specific first
}

const skipTags = `\s*(?:<[^>]*>\s*)+`

var jsonString = regexp.MustCompile(`(?:("\w+")\s*:\s*)?"((?:[^"\\]|\\.)*)"`)

func passagesOf(r wire.Reply) (passages []passage) {
	text := r.Text()
	if !r.IsJSON() {
		return passagesOfPage(text)
	}
	for _, at := range jsonString.FindAllStringSubmatchIndex(text, -1) {
		p := passage{text: text[at[4]:at[5]], start: at[4], anchors: []string{`^"`}}
		if at[2] >= 0 {
			p.anchors = []string{text[at[2]:at[3]] + `:\s*"`}
		}
		passages = append(passages, p)
	}
	return passages
}

func passagesOfPage(page string) (passages []passage) {
	tokens := html.NewTokenizer(strings.NewReader(page))
	anchors := []string{`^\s*`}
	end, isHidden := 0, false
	for kind := tokens.Next(); kind != html.ErrorToken; kind = tokens.Next() {
		raw := page[end : end+len(tokens.Raw())]
		end += len(raw)
		text := strings.TrimSpace(raw)
		switch {
		case kind == html.StartTagToken:
			tag := tokens.Token()
			anchors = anchorsOf(tag)
			isHidden = slices.Contains([]string{"script", "style", "option", "textarea"}, tag.Data)
		case kind != html.TextToken:
			anchors = nil
			isHidden = false
		case text != "" && !isHidden:
			if len(passages) > 0 {
				anchors = append(anchors, lastWords(passages[len(passages)-1].text)+skipTags)
			}
			passages = append(passages, passage{text: text, start: end - len(raw) + strings.Index(raw, text), anchors: anchors})
		}
	}
	return passages
}

func anchorsOf(tag html.Token) (anchors []string) {
	const rest = `[^>]*>\s*`
	for _, a := range tag.Attr {
		if a.Key == "id" || a.Key == "class" {
			first, _, _ := strings.Cut(a.Val, " ") // a second class often depends on the result
			anchors = append(anchors, a.Key+`="`+regexp.QuoteMeta(a.Val)+`"`+rest, a.Key+`="`+regexp.QuoteMeta(first)+" "+rest)
		}
	}
	return append(anchors, "<"+regexp.QuoteMeta(tag.Data)+`\b`+rest)
}

// VisibleText returns the texts of a page that a browser shows.
func VisibleText(page string) (texts []string) {
	for _, p := range passagesOfPage(page) {
		texts = append(texts, strings.Join(strings.Fields(html.UnescapeString(p.text)), " "))
	}
	return texts
}

var (
	endOfText = regexp.MustCompile(`(?:(?:&#?\w+;|[^\s\d])+\s*){1,3}$`)
	longSpace = regexp.MustCompile(`\s\s+|[\t\n\r]`)
	// numberInText also matches escapes, so that their digits are skipped. Group 1 is a number, and 2 its unit.
	numberInText = regexp.MustCompile(`&#?\w+;|\\u\w{4}|(-?\d(?:[.,]?\d|[\pZ'’]\d{3})*(?:e[-+]\d+)?)( ?(?:%|\pL+))?`)
)

// literal returns an expression that matches text.
func literal(text string) string {
	return longSpace.ReplaceAllLiteralString(regexp.QuoteMeta(text), `\s+`)
}

// lastWords returns an expression for the last few words of text that have no digits.
func lastWords(text string) string { return literal(endOfText.FindString(text)) }

// patterns returns an expression for each number and phrase that differs between the replies.
func patterns(replies []wire.Reply) (found []string) {
	const maxPassages, maxLength = 30, 500
	varying := varyingPassages(replies)
	for _, p := range varying[0][:min(len(varying[0]), maxPassages)] {
		if len(p.text) > maxLength {
			continue
		}
		for _, choices := range append(phraseChoices(p, replies[0].IsJSON()), numberChoices(p, varying)...) {
			matches := func(pattern string) bool { return matchesAll(pattern, p, replies, varying) }
			if i := slices.IndexFunc(choices, matches); i >= 0 {
				found = append(found, choices[i])
			}
		}
	}
	if anyOf := alternatives(varying); anyOf != "" && !replies[0].IsJSON() {
		found = append(found, anyOf)
	}
	return found
}

// varyingPassages returns, for each reply, the passages that not all replies have equally often.
func varyingPassages(replies []wire.Reply) [][]passage {
	all := make([][]passage, len(replies))
	counts := make([]map[string]int, len(replies))
	for i, r := range replies {
		all[i] = passagesOf(r)
		counts[i] = map[string]int{}
		for _, p := range all[i] {
			counts[i][p.text]++
		}
	}
	for i := range all {
		all[i] = filter(all[i], func(p passage) bool {
			return !every(counts, func(count map[string]int) bool { return count[p.text] == counts[i][p.text] })
		})
	}
	return all
}

// matchesAll reports whether a pattern selects from p in the first reply, and from a varying passage in every other.
func matchesAll(pattern string, p passage, replies []wire.Reply, varying [][]passage) bool {
	expression, err := regexp.Compile(pattern)
	if err != nil {
		return false
	}
	for i, r := range replies {
		at := expression.FindStringSubmatchIndex(r.Text())
		contains := func(p passage) bool { return at != nil && at[2] >= p.start && at[2] < p.start+len(p.text) }
		if i == 0 && !contains(p) || !slices.ContainsFunc(varying[i], contains) {
			return false
		}
	}
	return true
}

// phraseChoices returns expressions for the end of a passage, and for its words up to a number. Each list starts with
// the longest prefix.
func phraseChoices(p passage, isJSON bool) (lists [][]string) {
	end := "<"
	if isJSON {
		end = `"`
	}
	words := p.text
	if i := strings.IndexAny(words, "0123456789("); i >= 0 {
		words = words[:i]
	}
	for _, group := range []string{`([^` + end + `]+)`, `([^` + end + `\d(]+)`} {
		var choices []string
		for i := len(strings.TrimSpace(words)) - 1; i > 0; i-- {
			if words[i-1] == ' ' && words[i] != ' ' {
				choices = append(choices, literal(words[:i])+group)
			}
		}
		for _, anchor := range p.anchors {
			choices = append(choices, anchor+group)
		}
		lists = append(lists, choices)
	}
	return lists
}

var hasRareNumber = regexp.MustCompile(`\d([\pZ'’]\d{3}|e[-+]\d)`).MatchString

// numberChoices returns a list of expressions for each number in a passage. They include its unit, so that a reply in
// another unit is no vote.
func numberChoices(p passage, varying [][]passage) (lists [][]string) {
	group := `(-?\d[\d.,e+-]*)`
	if slices.ContainsFunc(slices.Concat(varying...), func(p passage) bool { return hasRareNumber(p.text) }) {
		group = `(-?\d[\d.,\pZ'’]*(?:e[-+]\d+)?)`
	}
	for _, at := range numberInText.FindAllStringSubmatchIndex(p.text, 10) {
		if at[2] < 0 {
			continue
		}
		before := p.text[:at[2]]
		number := group + literal(p.text[at[3]:at[1]])
		var choices []string
		if words := lastWords(before); len(words) > 3 {
			choices = append(choices, words+number)
		}
		for _, anchor := range p.anchors {
			choices = append(choices, anchor+literal(before)+number)
		}
		lists = append(lists, append(choices, lastWords(before)+number))
	}
	return lists
}

// alternatives returns an expression that lists the first varying passage of each page, or "" if there are many. It
// suits an app that has a page of its own for each class.
func alternatives(varying [][]passage) string {
	const maxAlternatives = 5
	var texts []string
	for _, passages := range varying {
		if len(passages) == 0 {
			return ""
		}
		if text := literal(passages[0].text); !slices.Contains(texts, text) {
			texts = append(texts, text)
		}
	}
	if len(texts) > maxAlternatives || 2*len(texts) > len(varying) {
		return ""
	}
	return `>\s*(` + strings.Join(texts, "|") + `)\s*<`
}
