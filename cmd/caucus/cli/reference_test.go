package cli

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"caucus/cmd/caucus/cli/flags"
	"caucus/cmd/caucus/settings"
	"caucus/cmd/caucus/terminal"
	"caucus/internal/must"
)

var update = flag.Bool("update", false, "rewrite the generated pages in docs/reference")

const generated = "<!-- Generated from the code by \"make docs\". Do not edit. -->\n\n"

func TestReferenceIsCurrent(t *testing.T) {
	for name, want := range map[string]string{"cli.md": cliReference(), "settings.md": settingsReference()} {
		path := filepath.Join("..", "..", "..", "docs", "reference", name)
		if *update {
			must.Value(0, os.MkdirAll(filepath.Dir(path), 0o755))
			must.Value(0, os.WriteFile(path, []byte(want), 0o644))
		}
		got, _ := os.ReadFile(path) // a missing page is out of date, too
		if strings.ReplaceAll(string(got), "\r\n", "\n") != want {
			t.Errorf("docs/reference/%s is out of date. To renew it, run: make docs", name)
		}
	}
}

func cliReference() string {
	root := newRoot()
	root.InitDefaultCompletionCmd()
	commands := slices.DeleteFunc(slices.Clone(root.Commands()), func(c *cobra.Command) bool { return !c.IsAvailableCommand() })
	page := generated + "# CLI reference\n\nData goes to standard output, and messages to standard error. " +
		"`caucus COMMAND -h` prints a command's everyday flags, and `--help` all.\n\n"
	for _, group := range root.Groups() {
		var links []string
		for _, c := range commands {
			if c.GroupID == group.ID {
				links = append(links, fmt.Sprintf("[`%s`](#caucus-%[1]s)", c.Name()))
			}
		}
		page += fmt.Sprintf("- **%s** %s\n", group.Title, strings.Join(links, ", "))
	}
	described := flagIndex{}
	for _, f := range visibleFlags(serveCommand().Flags()) {
		if settingFlags().Lookup(f.Name) != nil {
			described[flagItem(f)] = settingsLink
		}
	}
	page += "\n## Warnings and hints\n\n" + warningsAndHints
	page += "\n## Common flags\n\nMost commands that query a running node take these flags:\n\n"
	members, _, _ := root.Find([]string{"members"}) // it has no others
	page += described.list(members, "[Common flags](#common-flags)")
	for _, c := range commands {
		page += strings.TrimSpace(commandReference(c, described)) + "\n\n"
	}
	return page + fmt.Sprintf(exitCodes, terminal.ExitUsage, terminal.ExitNoQuorum, terminal.ExitNotJoined, terminal.ExitInterrupted)
}

const warningsAndHints = "A `Note:` is a warning: the result may be wrong, or data leave or are lost. " +
	"A command prints all of them, and at most one `Hint:`. " +
	"`--verbose` and `--json` print all hints, as `doctor`, `compare`, `probe` and `hints` always do.\n"

const exitCodes = `## Exit codes

| Code | Meaning |
| --- | --- |
| 0 | Success |
| 1 | Any other failure |
| %d | Usage error: an invalid flag, argument or setting |
| %d | No votes, or fewer than the quorum |
| %d | Not joined: the join link or its token is invalid |
| %d | Interrupted |
`

func commandReference(c *cobra.Command, described flagIndex) string {
	usage, about := c.UseLine(), cmp.Or(c.Long, c.Short+".")
	if c.HasSubCommands() { // completion, whose own help only points to that of each shell
		var names []string
		for _, sub := range c.Commands() {
			names = append(names, sub.Name())
		}
		usage, about = c.CommandPath()+" "+strings.Join(names, "|"), c.Short+"."
	}
	text := "## " + c.CommandPath() + "\n\n`" + strings.TrimSuffix(usage, " [flags]") + "`\n\n" + markdown(about)
	if len(c.Aliases) > 0 {
		text += "Aliases: `" + strings.Join(c.Aliases, "`, `") + "`\n\n"
	}
	if c.Example != "" {
		text += textBlock(regexp.MustCompile(`(?m)^  `).ReplaceAllString(c.Example, ""))
	}
	if c.Name() == "join" { // its description refers to the flags of serve
		return text
	}
	return text + described.list(c, fmt.Sprintf("As for [`%s`](#caucus-%[1]s)", c.Name()))
}

const settingsLink = "[Settings](settings.md)"

// A flagIndex maps the list item of a flag to a link to the place that describes it.
type flagIndex map[string]string

// list returns the flags of c in Markdown. It describes the new ones, which it indexes under link, and only names the
// others. A flag is new unless its syntax, description and default all equal those of an indexed one.
func (index flagIndex) list(c *cobra.Command, link string) string {
	var text string
	var places []string
	names := map[string][]string{}
	for _, group := range flagGroups(c) {
		for _, f := range visibleFlags(group.flags) {
			item := flagItem(f)
			place, isDescribed := index[item]
			if !isDescribed {
				index[item] = link
				text += item
				continue
			}
			if names[place] == nil {
				places = append(places, place)
			}
			names[place] = append(names[place], "`--"+f.Name+"`")
		}
	}
	for _, place := range places {
		listed := strings.Join(names[place], ", ")
		if place == settingsLink && len(names[place]) == len(visibleFlags(settingFlags())) {
			listed = "all of them"
		}
		text += "- " + place + ": " + listed + "\n"
	}
	return text + "\n"
}

func flagItem(f *pflag.Flag) string {
	item := describeFlag(f)
	return fmt.Sprintf("- `%s`: %s\n", item.name, inline(item.about))
}

// settingsOpening has code blocks, so it must not pass through withCode.
var settingsOpening = withCode(`# Settings reference

Each setting of "caucus serve" is a flag, an environment variable, and a key in the YAML file of --config. These commands give the same settings:

`) + textBlock(`caucus serve north.csv --drop postcode --here
CAUCUS_DATA=north.csv CAUCUS_DROP=postcode CAUCUS_HERE=true caucus serve
caucus serve --config node.yaml`) + "```yaml\n# node.yaml\ndata: north.csv\ndrop: [postcode]\nhere: true\n```\n\n" +
	withCode(`"caucus set" prints a running node's settings with their sources, or changes them:

`) + textBlock(`$ caucus set --drop age
...
  SETTING   SOURCE   VALUE
  drop      set      postcode,age`)

const settingsIntro = `## Precedence

A setting comes from the first of these that has it. Only the columns of --drop add up.

1. The command line.
2. The environment. An empty variable counts as unset.
3. The --config file. A plain restart reads it again, but prefers the saved flags.
4. The node's last start.
5. The default, which is empty or false unless stated.

## What is saved

- Flags are saved, and so are changes by "caucus set" or the web UI. An empty flag, as in --tunnel=, clears a value.
- The file is not saved, so **deleting an entry ends it, even a restriction** such as "here: true".
- Of the environment, only the name, table, model and tighter restrictions are saved.
- These flags apply to one start, though your team or [pending join](membership.md#pending-joins) stays: %s.
- Changing --data resets %s.
- "caucus.share" saves only the restrictions, and the weighting that "set" or the web UI has changed.

### Restrictions

**Omitting a flag never lifts a restriction:** %s. Suppose that your node ran with "a.csv --drop name --groups 20":

| Next, "caucus serve" with | Drops | Minimum group | Why |
| --- | --- | --- | --- |
| "b.csv" | name | 20 | Both are kept, even if b.csv has no such column |
| "--drop age --groups 10" | name, age | 10 | --drop adds to the list. Other values replace the saved one |
| "--drop= --drop age" | age | 20 | "--drop=" empties the list first |
| "--drop= --groups 10 --join LINK" | name | 20 | Flags beside a link may be the inviter's, so they only tighten |

"caucus set" and "caucus.share" add to the list too, and "share(drop=[])" empties it. "node.set(drop=...)" and "PATCH /settings" replace it.

Rerunning an old command states its values again, and so undoes a later "caucus set", also of "--lend=false". A plain "caucus serve" keeps everything. Ctrl-C or a crash during a start loses no restriction, but a start that ends with an error saves nothing.

If a new table lacks the column of --person, no centroids or categories leave until you name another column, or clear it.

### Consents

--lend, --answers, --send-rows, --hand-out and --test hold for the team and the task that they were given for. If either changes, the setting is turned off, with a note.

| What happens | The setting |
| --- | --- |
| The node joins another team, or leaves its own | Ends, even if the node had no teammate yet |
| The table has another target, or none of its features | Ends |
| The table has a further column | Stays, but --send-rows leaves that column blank |
| A removal replaces the team's token, or you rejoin the same team | Stays |
| The start states it: as a flag, a variable, or in a --config file that the command names | Is given anew, for this task and for the team of this start's link |

If --answers ends, so does --lend. A lapsed --hand-out hides the same rows when you set it again.

### Changing a running node

"caucus set", "node.set" and the web UI never publish an edit of a file that the node has read. These changes keep the model and table: --here, --members-only, --groups, --name, "--lend=false", "--send-rows=false" and the weighting.

Any other reads the files again, as does "--here=false" with --test or --send-rows. If a file has changed or moved, the node refuses, and asks for a restart. In a CSV list of images, it notices only edits of that list.

## Formats

A list is comma-separated, or a sequence in YAML. Turn a Boolean off with "--lend=false", "CAUCUS_LEND=false" or "lend: false".
An unknown YAML key is an error. A relative path in the file is looked up in the working directory, and then next to the file.
On the command line, --target is an alias of --label, and --port of --listen.
`

const otherVariables = `
## Other environment variables

| Variable | Description |
| --- | --- |
| "CAUCUS_STATE_DIR" | Directory for the nodes' keys, settings and data (default: "caucus" in the user's configuration directory) |
| "OPENAI_API_KEY" | API key for --llm |
| "NO_COLOR" | If set, the output has no colours |
`

func settingFlags() *pflag.FlagSet {
	var cmd cobra.Command
	declareServeFlags(&cmd, new(flags.Set))
	return cmd.Flags()
}

func settingsReference() string {
	serveFlags := settingFlags()
	list := func(keys []settings.Key) string {
		var names []string
		for _, k := range keys {
			names = append(names, "--"+string(k))
		}
		return strings.Join(names, ", ")
	}
	perTable := slices.DeleteFunc(settings.KeysWith(settings.PerTable), func(k settings.Key) bool { return k.Is(settings.Restriction) })
	page := generated + settingsOpening + withCode(fmt.Sprintf(settingsIntro, list(settings.KeysWith(settings.OneStart)), list(perTable), list(settings.KeysWith(settings.Restriction))))
	for _, group := range flagGroups(serveCommand()) {
		page += "\n## " + group.title + "\n\n| Flag | Environment variable | Description |\n| --- | --- | --- |\n"
		for _, f := range visibleFlags(group.flags) {
			if serveFlags.Lookup(f.Name) == nil {
				continue
			}
			item := describeFlag(f)
			page += fmt.Sprintf("| `%s` | `%s` | %s |\n", item.name, settings.EnvName(f.Name), inline(item.about))
		}
	}
	return page + withCode(otherVariables)
}

// markdown converts a help text. A paragraph with an indented line keeps its layout.
func markdown(help string) (text string) {
	isIndented := regexp.MustCompile(`(?m)^\s`)
	for paragraph := range strings.SplitSeq(strings.TrimSpace(help), "\n\n") {
		if isIndented.MatchString(paragraph) {
			text += textBlock(paragraph)
		} else {
			text += inline(strings.ReplaceAll(paragraph, "\n", " ")) + "\n\n"
		}
	}
	return strings.ReplaceAll(text, "```\n\n```text\n", "\n") // merge neighbouring blocks
}

func textBlock(text string) string { return "```text\n" + text + "\n```\n\n" }

var quotedOrFlag = regexp.MustCompile(`"([^"\n]+)"|(\B--[a-z][a-z-]*=?)|(https?://[\w./]*\w)`)

// withCode sets quoted words, flags and URLs as code.
func withCode(text string) string { return quotedOrFlag.ReplaceAllString(text, "`$1$2$3`") }

// inline converts one line of help to Markdown.
func inline(text string) string {
	return strings.NewReplacer("|", `\|`, " * ", " `*` ").Replace(withCode(text))
}
