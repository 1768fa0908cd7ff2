package main

import (
	"cmp"
	"context"
	"errors"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cmd/caucus/again"
	"caucus/cmd/caucus/terminal"
	"caucus/configs"
	"caucus/ml"
	"caucus/ml/fit"
	"caucus/node"
	"caucus/node/api"
	"caucus/node/files"
	"caucus/node/privacy"
)

// serving has the settings of "caucus serve".
type serving struct {
	model configs.Model
	node  configs.Node
	which string // of the nodes of this person
	child bool
	sends parentSends

	unnamed bool // the name of a child is only that of its folder
}

func serveCommand() *cobra.Command {
	var s serving
	cmd := &cobra.Command{
		Use:   "serve [FILE] [LINK]",
		Short: "Run your own node, and join a team",
		Long: `Run your own node: one model that votes with those of your team.

It prints a line that teammates paste to join. For teammates in other networks, one of
you needs a tunnel: add --tunnel.

The next day, "caucus serve" alone starts the same node again, and it finds its team.

A table, a model file, a .yaml file and a link need no flag.

Each setting is also an environment variable (CAUCUS_PUBLIC_URL for --public-url), and a
line in the file that --config names (public-url: https://...).`,
		Example: `  caucus serve titanic.csv --label Survived
  caucus serve --join "https://ab12.ngrok-free.app/#join=..."
  caucus serve --data titanic.csv --model boost --lend
  caucus serve --model-file forest.onnx
  caucus serve --upstream http://localhost:5000
  caucus serve --llm http://localhost:11434/v1 --llm-model llama3.2`,
		Aliases: []string{"start"},
		Args:    takeWords,
		RunE:    func(cmd *cobra.Command, _ []string) error { return s.run(cmd.Context(), cmd.Flags()) },
	}
	s.model.Flags(cmd.Flags())
	s.node.Flags(cmd.Flags())
	cmd.Flags().StringVar(&s.which, "node", "", "start your node with this `NAME` again, and never a new one")
	groupFlags(cmd)
	cmd.Flags().BoolVar(&s.child, "child", false, "for programs: print where the node is as JSON, and stop when standard input ends")
	cmd.Flags().BoolVar(&s.sends.rows, "child-rows", false, "with --child: the first line of standard input has the rows that the model was trained on")
	cmd.Flags().BoolVar(&s.sends.answers, "child-answers", false, "with --child-rows: the next line has the right answer of each row")
	cmd.Flags().BoolVar(&s.sends.file, "child-copy", false, "with --child-rows: the next line has a file that says the same as the model, to lend it")
	cmd.Flags().BoolVar(&s.sends.heldOut, "child-held-out", false, "with --child-answers: a later line has the held-out votes of the model")
	cmd.Flags().BoolVar(&s.unnamed, "child-unnamed", false, "with --child: nobody chose --name, so a new node shows its owner, too")
	for _, flag := range []string{"child", "child-unnamed", "child-rows", "child-answers", "child-copy", "child-held-out"} {
		_ = cmd.Flags().MarkHidden(flag) // it is there
	}
	return cmd
}

// joinCommand is serve with a shorter way to say whom to join.
func joinCommand() *cobra.Command {
	cmd := serveCommand()
	cmd.Use = "join LINK"
	cmd.Short = "Run your own node in the team of a teammate"
	cmd.Long = `Run your own node in the team of a teammate. Paste the link, or the whole line that they sent.

It takes the same settings as "caucus serve". The next day, "caucus serve" alone is enough.`
	cmd.Example = `  caucus join "https://ab12.ngrok-free.app/#join=..."
  caucus join "http://192.168.1.20:5001/#join=..." --model svm`
	cmd.Args, cmd.Aliases = cobra.MatchAll(cobra.MinimumNArgs(1), takeWords), nil
	return cmd
}

// takeWords reads the files and links that come without a flag.
func takeWords(cmd *cobra.Command, words []string) error {
	err := configs.TakeWords(cmd.Flags(), words, cmd.Name() == "join")
	if warning := configs.SeveralModels(cmd.Flags()); err == nil && warning != "" {
		say("Note: %s", warning)
	}
	return err
}

func (s *serving) run(ctx context.Context, flags *pflag.FlagSet) error {
	typed := configs.Typed(flags)
	wish := configs.Wish{Node: s.which, Bare: isBare(flags) || openPage != nil, Closes: configs.Closes(flags), TaskOf: again.TaskReader(loadModel)}
	if wish.Node != "" && flags.Changed("name") {
		return usageError("--node starts a node that you have, with its name. Leave out --name, or --node")
	}
	if err := configs.Load(flags); err != nil {
		return &exitError{exitUsage, err}
	}
	config, err := configure(&s.node)
	if err != nil {
		return err
	}
	root, err := api.StateRoot()
	if err != nil {
		return err
	}
	config.StateRoot = cmp.Or(config.StateRoot, filepath.Join(root, "nodes"))
	if s.child && (s.model.HandOut || s.model.Test != "") {
		return usageError("a notebook cannot hand out a table. Start a node for that in a terminal: caucus serve FILE --hand-out")
	} else if s.child {
		leftBehind, err := openChildFolder(&config, s.unnamed)
		if err != nil {
			return err
		}
		again.KeepMeaning(&config, flags)
		return serveChild(ctx, config, s.model, s.sends, leftBehind)
	}
	wish.Given, wish.Links = configs.Given(flags), config.Join
	done := sparing() // it may read tables
	p, err := again.Find(config.StateRoot, wish, typed)
	done()
	if runs, ok := errors.AsType[again.RunsError](err); ok && (openPage == nil || runs.Page != "") {
		if openPage != nil {
			openPage(runs.Page)
		}
		return nil
	} else if err != nil {
		return err
	}
	defer p.Folder.Close()
	h := &host{place: p, files: files.Open(p.Folder.Path(files.Dir)), changes: make(chan change)}
	next, notes := p.Repeat(flags, typed, wish)
	if openPage != nil && next.Name == "" && owner() != "" { // on the page, its kind of model will change
		next.Name, next.KeepsName = owner(), true
	}
	first, err := h.makePlan(ctx, s, flags, next, wish.Given, notes)
	if err != nil {
		return err
	}
	return h.serve(ctx, first)
}

// isBare reports whether a person has typed the command, with nothing that asks for a second node.
func isBare(flags *pflag.FlagSet) bool {
	bare := terminal.InForeground(os.Stdin)
	flags.Visit(func(f *pflag.Flag) { bare = bare && (f.Name == "name" || f.Name == "nearby") })
	return bare
}

// showWhatLeaves tells the owner of a node what others get.
func showWhatLeaves(config node.Config, notLent error) {
	m, isOurs := config.Model.(*fit.Model)
	switch {
	case notLent != nil:
		say("Note: %v", notLent)
	case config.Copy != nil:
		say("Note: your teammates get a copy of your model. They may keep it, whatever you do later. To stop lending: --lend=false")
		say("%s", privacy.InCopy(config.Model.Card(), config.Least))
	case isOurs && !m.KeepsRows() && cluster.HasMembers(config.Folder) && isNew(config.Folder, "lending-told"):
		say("Note: while your node is off, your team misses its vote. With --lend, a copy of your model votes")
	}
	if note := privacy.RareLabels(config.Table, config.Least); note != "" {
		say("Note: %s", note)
	}
}

// isNew reports whether the owner of a node was not told something yet. file remembers it.
func isNew(folder *identity.Folder, file string) bool {
	_, err := os.Stat(folder.Path(file))
	_ = folder.Write(file, nil) // else it is told again
	return err != nil
}

// configure reads the settings of a node.
func configure(settings *configs.Node) (node.Config, error) {
	config, err := settings.Config()
	config.Owner = owner()
	if _, ok := errors.AsType[configs.LinkError](err); ok {
		return config, &exitError{exitNotJoined, err}
	}
	if err != nil {
		return config, &exitError{exitUsage, err}
	}
	return config, nil
}

// shared are names of users that say nothing about the person.
var shared = []string{"", "root", "user", "admin", "administrator", "student", "ubuntu", "jovyan"}

// owner returns the name of the person who runs this, else of the machine.
func owner() string {
	name := ""
	if u, err := user.Current(); err == nil {
		name = u.Username[strings.LastIndex(u.Username, `\`)+1:] // after the domain, on Windows
	}
	if slices.Contains(shared, strings.ToLower(name)) {
		name, _ = os.Hostname()
	}
	name, _, _ = strings.Cut(name, ".") // laptop.local
	letters := []rune(name)
	for i, r := range letters {
		if !unicode.IsLetter(r) && !unicode.IsDigit(r) {
			letters[i] = '-'
		}
	}
	return strings.Trim(string(letters[:min(len(letters), 20)]), "-")
}

// exampleQuestion returns the command that asks all models about a typical row. It has the first
// columns, and those that the model relies on; the others are unknown.
func exampleQuestion(card ml.Card) (command string, row []string) {
	command = programName() + " consensus"
	if card.IsPictures() {
		return command + " PICTURE.jpg", nil
	}
	for j, c := range card.Columns {
		looksLikeFlag := strings.TrimLeft(c.Name, "-—–") != c.Name // see tidy
		if looksLikeFlag || j >= 4 && !slices.Contains(card.Facts.Relied(), c.Name) {
			continue
		}
		value := c.Example()
		if card.Rows > 0 && !c.Text && !c.HasRange() { // too few rows have one
			value = ""
		}
		row = append(row, c.Name+"="+value)
		command += " " + quote(c.Name) + "=" + quote(value)
	}
	return command, row
}
