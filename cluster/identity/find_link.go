package identity

import (
	"regexp"
	"strings"
)

var wholeLink = regexp.MustCompile(`https?://[^\s"'<>#]+#join=[\w-]{43}`)

// FindLinks returns the join links in pasted text: a comma-separated list, a command line, or a whole chat message.
func FindLinks(text string) (links []Link, problem error) {
	comma := func(r rune) bool { return r == ',' }
	for _, piece := range strings.FieldsFunc(text, comma) {
		link, err := ParseLink(piece)
		if err != nil {
			problem = err
			break
		}
		links = append(links, link)
	}
	if problem == nil {
		return links, nil
	}
	found := wholeLink.FindString(text)
	if found == "" { // a chat program may have put spaces or line breaks into the link
		found = wholeLink.FindString(strings.Map(dropPasteNoise, text))
	}
	if link, err := ParseLink(found); err == nil {
		return []Link{link}, nil
	}
	return nil, problem
}
