package cli

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"gonum.org/v1/gonum/stat"

	"caucus/cmd/caucus/agent/loader"
	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/node/model/upstream"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/detect"
	"caucus/node/model/upstream/sniff"
	"caucus/node/note"
)

// probeError adds the likely cause to the reason why an app does not vote.
func probeError(r detect.Report, card ml.Card, m loader.Spec) error {
	fmt.Println()
	showNotes(r.Warnings)
	needsSelector := r.IsPage && r.Status == http.StatusOK && m.Reply == ""
	if needsSelector { // the node's error would refer to this command
		r.Err = errors.New("no text of the page looks like a prediction")
	}
	switch {
	case r.IsConstant && r.Redirect != "":
		return errors.New("every test row is redirected to the same page. " +
			"If that is a login page, log in, and copy the request again")
	case r.IsConstant && m.Data == "":
		const text = "%w\nAll made-up rows get the same reply. Add the app's training table with --data, or state --reply"
		return fmt.Errorf(text, r.Err)
	case r.IsConstant && card.Asks != "":
		const text = "%w\nA remote app gets only made-up rows, which all get the same reply. Probe a local copy, or state --reply"
		return fmt.Errorf(text, r.Err)
	case r.IsConstant:
		return fmt.Errorf("%w\nAll test rows get the same reply, so check the names and values that are sent. "+
			"If the result needs a second request, use a function in caucus.share", r.Err)
	case needsSelector:
		return fmt.Errorf("%w. If it shows an error, check the values that are sent. "+
			`Otherwise select the prediction with a regular expression, as in --reply 'Result: (\w+)'`, r.Err)
	case r.Status != 0 && m.Data == "" && card.IsIris():
		const text = "%w\nThe test rows were Iris flowers. For another task, add its training table with --data"
		return fmt.Errorf(text, r.Err)
	}
	return r.Err
}

// printSection prints a title, and the start of some untrusted lines.
func printSection(title string, lines ...string) {
	const maxLines, maxLength = 14, 600
	fmt.Printf("\n%s\n", clean(title))
	for _, line := range lines[:min(len(lines), maxLines)] {
		if short := fmt.Sprintf("%.*s", maxLength, line); short != line {
			line = short + " ..."
		}
		if strings.TrimSpace(line) != "" {
			fmt.Println("  " + clean(strings.TrimRight(line, "\r")))
		}
	}
	if len(lines) > maxLines {
		fmt.Println("  ...")
	}
}

func printExchange(r detect.Report) {
	if r.Status == 0 {
		return
	}
	printSection("Request", strings.Split(r.Request.Method+" "+r.Request.URL+"\n"+r.Request.Body, "\n")...)
	title := fmt.Sprintf("Reply: %d %s", r.Status, http.StatusText(r.Status))
	if r.Redirect != "" {
		title += fmt.Sprintf(", after a redirect to %.100s", r.Redirect)
	}
	if r.IsPage {
		title += " (text from a web page)"
	}
	printSection(title, r.Reply...)
}

func printProposals(proposals []sniff.Suggestion, card ml.Card) {
	const maxShown = 4
	var lines []string
	for _, p := range proposals[:min(len(proposals), maxShown)] {
		lines = append(lines, p.Settings.Flags(), "    "+proposalText(p, card))
	}
	switch {
	case len(proposals) == 1:
		printSection("Proposed from what differs between replies. Check it:", lines...)
	case len(proposals) > 1:
		printSection("Proposed from what differs between replies. The first is used below, so check it:", lines...)
	}
}

func proposalText(p sniff.Suggestion, card ml.Card) string {
	text := fmt.Sprintf("selects %.300s", cmp.Or(strings.Join(p.Examples, " | "), "probabilities"))
	if p.Rows > 0 {
		text += "; " + lossText(p.Loss, card)
	}
	return text
}

func printProbabilities(paths []string) {
	var lines []string
	for _, path := range paths {
		lines = append(lines, contract.Settings{Probabilities: path}.Flags())
	}
	switch {
	case len(paths) == 1:
		printSection("Proposed, since it has a probability for each class. Check it:", lines...)
	case len(paths) > 1:
		printSection("Several fields have a probability for each class. To use one, add its flag to the command below:", lines...)
	}
}

func lossText(loss float64, card ml.Card) string {
	if card.Number != nil {
		return "MAE " + errorText(loss)
	}
	return "accuracy " + percent(1-loss)
}

func printReading(server *upstream.Server, r detect.Report) {
	card, prediction := server.Card(), r.Answer.Label
	if card.Number != nil {
		prediction = ml.Number(r.Vote.Number).String()
	} else if card.HasTarget() {
		prediction = card.Labels[r.Vote.Label]
	}
	if r.Vote.Probabilities != nil {
		prediction += ", with probability " + percent(r.Vote.Probabilities[r.Vote.Label])
	}
	lines := []string{cmp.Or(card.Target, "prediction") + ": " + prediction}
	if r.Losses != nil {
		rows := "class-balanced rows"
		if card.Number != nil {
			rows = "rows"
		}
		score := lossText(stat.Mean(r.Losses, nil), card)
		lines = append(lines, fmt.Sprintf("On %d %s of your table: %s", len(r.Losses), rows, score),
			"So few rows only check the setup. For a score: caucus aggregate URL TEST.csv")
	}
	printSection("Caucus reads "+cmp.Or(server.Reads(), "its vote"), lines...)
	showNotes(server.Notes())
	if n := len(r.Refused); n > 0 {
		show(note.Notice("%d of %d test rows were refused. For example, %s", n, n+r.Tried, r.Refused[0]))
	}
	if r.Untyped != nil {
		const text = "a node also tests which value types the app expects for %s, so its votes may differ"
		show(note.Notice(text, phrase.Names(r.Untyped)))
	}
	if r.Unread != nil {
		show(note.Notice("%d of %d test replies are no votes. For example, %s", len(r.Unread), r.Tried, r.Unread[0]))
	}
	if r.IsConstant && !card.TakesFile() && server.Notes() == nil {
		show(note.Notice("all test rows get the same prediction. Check the names and values that are sent"))
	}
}
