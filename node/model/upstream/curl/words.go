package curl

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"unicode/utf8"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/syntax"
)

var (
	errNotOneCommand = errors.New("it must be a single command, without |, ; or >. Put a URL with & between quotes")
	errLostLetters   = errors.New(`the browser has replaced non-ASCII letters by "^ ". ` +
		`Use "Copy as cURL (bash)", also on Windows: save it in a file, and pass @FILE`)
	errExpansion = errors.New("variables and $(...) are not expanded. Write the value itself, between single quotes")
)

// maxBrackets bounds the recursion of the shell parser.
const maxBrackets = 20_000

// splitWords returns the words of one simple shell command.
func splitWords(command string) ([]string, error) {
	if strings.Count(command, "(")+strings.Count(command, "{") > maxBrackets {
		return nil, fmt.Errorf("it has over %d brackets", maxBrackets)
	}
	command = fromCmdExe(strings.ReplaceAll(command, "\r\n", "\n"))
	file, err := syntax.NewParser().Parse(strings.NewReader(command), "")
	if problem, ok := errors.AsType[syntax.ParseError](err); ok {
		return nil, fmt.Errorf("invalid syntax in line %d, column %d. Check its quotes", problem.Pos.Line(), problem.Pos.Col())
	}
	if err != nil || len(file.Stmts) != 1 {
		return nil, errNotOneCommand
	}
	call, isCall := file.Stmts[0].Cmd.(*syntax.CallExpr)
	if !isCall || len(call.Args) == 0 || len(file.Stmts[0].Redirs) > 0 {
		return nil, errNotOneCommand
	}
	words := make([]string, len(call.Args))
	for i, word := range call.Args {
		if words[i], err = unquote(word.Parts, escapedOutsideQuotes); err != nil {
			return nil, err
		}
	}
	return words, nil
}

var (
	escapedOutsideQuotes = regexp.MustCompile(`(?s)\\(.)`)
	escapedInQuotes      = regexp.MustCompile("\\\\([$`\"\\\\])")
)

// unquote joins the parts of a word, and removes the backslashes that escaped matches. It expands nothing.
func unquote(parts []syntax.WordPart, escaped *regexp.Regexp) (string, error) {
	var word strings.Builder
	for _, part := range parts {
		var text string
		var err error
		switch part := part.(type) {
		case *syntax.Lit:
			text = escaped.ReplaceAllString(part.Value, "$1")
		case *syntax.SglQuoted: // also $'a\r\n'
			if part.Dollar {
				part.Value = joinSurrogates(part.Value)
			}
			text, err = expand.Literal(&expand.Config{}, &syntax.Word{Parts: []syntax.WordPart{part}})
		case *syntax.DblQuoted:
			text, err = unquote(part.Parts, escapedInQuotes)
		default:
			err = errExpansion
		}
		if err != nil {
			return "", err
		}
		word.WriteString(text)
	}
	return fromLatin1(word.String()), nil
}

// fromLatin1 decodes the bytes that are invalid in UTF-8. Firefox writes â as \xe2, though it has sent UTF-8.
func fromLatin1(text string) string {
	var decoded strings.Builder
	for text != "" {
		r, size := utf8.DecodeRuneInString(text)
		if size == 1 {
			r = rune(text[0])
		}
		decoded.WriteRune(r)
		text = text[size:]
	}
	return decoded.String()
}

var surrogatePair = regexp.MustCompile(`\\ud[89ab][[:xdigit:]]{2}\\ud[c-f][[:xdigit:]]{2}`)

// joinSurrogates decodes the two UTF-16 escapes that Firefox writes for an emoji.
func joinSurrogates(text string) string {
	return surrogatePair.ReplaceAllStringFunc(text, func(pair string) (emoji string) {
		_ = json.Unmarshal([]byte(`"`+pair+`"`), &emoji) // the pattern allows only valid JSON
		return emoji
	})
}

var (
	isForCmdExe = regexp.MustCompile(`^curl(\.exe)?( --url)? \^"| \^\n`).MatchString
	caretEscape = regexp.MustCompile(`(?s)\^\n?(.)`)
	quotedText  = regexp.MustCompile(`(?s)"(?:[^"\\]|\\.)*"`)
)

// hasLostLetters reports whether a command for cmd.exe has "^ " in quotes, as Chromium writes for any non-ASCII letter.
func hasLostLetters(command string) bool {
	const lost = "\x00"
	marked := strings.NewReplacer("^^", "", "^ ", lost, "^", "").Replace(command)
	return isForCmdExe(command) && strings.Contains(strings.Join(quotedText.FindAllString(marked, -1), ""), lost)
}

// fromCmdExe rewrites a command that a browser has quoted for cmd.exe, with carets, as one for bash.
func fromCmdExe(command string) string {
	if !isForCmdExe(command) {
		return command
	}
	return strings.NewReplacer("$", `\$`, "`", "\\`").Replace(caretEscape.ReplaceAllString(command, "$1"))
}
