package cli

import (
	"cmp"
	"fmt"
	"go/doc/comment"
	"slices"
	"strings"
)

// In this file, a width of 0 means a pipe. There, each flag and command has one line, for grep.

// A helpItem is a command or a flag in a list.
type helpItem struct{ name, about string }

// twoColumns lists items, with their descriptions aligned. A name that would leave too little room gets its own line.
func twoColumns(items []helpItem, width int) string {
	const margins = len("  " + "  ")
	column := 0
	for _, item := range items {
		if needed := len(item.name) + margins; width == 0 || needed <= width*2/5 {
			column = max(column, needed)
		}
	}
	indent := strings.Repeat(" ", cmp.Or(column, 2*margins))
	var list strings.Builder
	for _, item := range items {
		about := wrap(item.about, indent, width)
		if len(item.name)+margins > len(indent) {
			fmt.Fprintf(&list, "  %s\n%s", item.name, about)
		} else {
			fmt.Fprintf(&list, "%-*s%s", len(indent), "  "+item.name, strings.TrimPrefix(about, indent))
		}
	}
	return list.String()
}

// wrapProse fills each paragraph anew, to at most 80 columns. In a paragraph with indented lines, each line is wrapped
// alone, except a command after a tab.
func wrapProse(text string, width int) string {
	const readable = 80
	width = min(cmp.Or(width, readable), readable)
	var paragraphs []string
	for paragraph := range strings.SplitSeq(strings.TrimSpace(text), "\n\n") {
		lines := strings.Split(paragraph, "\n")
		isIndented := func(line string) bool { return strings.IndexAny(line, " \t") == 0 }
		if !slices.ContainsFunc(lines, isIndented) {
			lines = []string{paragraph}
		}
		for i, line := range lines {
			if strings.HasPrefix(line, "\t") {
				lines[i] += "\n"
				continue
			}
			indent := strings.TrimSuffix(line, strings.TrimLeft(line, " "))
			lines[i] = wrap(line, indent, width)
		}
		paragraphs = append(paragraphs, strings.Join(lines, ""))
	}
	return joinSections(paragraphs...)
}

// wrap breaks a text into indented lines.
func wrap(text, indent string, width int) string {
	const narrowest = 20
	printer := comment.Printer{TextPrefix: indent, TextWidth: -1}
	if width > 0 {
		printer.TextWidth = max(width-len(indent), narrowest)
	}
	paragraph := &comment.Paragraph{Text: []comment.Text{comment.Plain(text)}}
	return string(printer.Text(&comment.Doc{Content: []comment.Block{paragraph}}))
}

// section returns a title and its body, or "" without a body.
func section(title, body string) string {
	if strings.TrimSpace(body) == "" {
		return ""
	}
	return title + "\n" + strings.TrimSuffix(body, "\n") + "\n"
}

// joinSections puts a blank line between the sections that are not empty.
func joinSections(sections ...string) string {
	return strings.Join(slices.DeleteFunc(sections, func(s string) bool { return s == "" }), "\n")
}
