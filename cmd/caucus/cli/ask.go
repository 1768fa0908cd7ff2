package cli

import (
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"caucus/cluster/identity"
	"caucus/cluster/state"
	"caucus/cmd/caucus/cli/flags"
	"caucus/node/api"
)

// asker holds the flags of commands that ask a running node.
type asker struct {
	node string
	json bool

	hasNamedDefault bool        // the user has been told which of several nodes is asked
	checked         *api.Client // set by client
	card            api.Card    // of that node
}

func (a *asker) flags(cmd *cobra.Command) {
	cmd.Flags().StringVar(&a.node, "node", "", "`NAME` of a local node, or any URL[#password=PASSWORD] (default: the newest local node)")
	cmd.Flags().BoolVar(&a.json, "json", false, "Print the full response as JSON")
}

// asking builds a command that queries a running node, and adds the flags --node and --json to it.
func asking(command func(*asker) *cobra.Command) *cobra.Command {
	var a asker
	cmd := command(&a)
	a.flags(cmd)
	return cmd
}

// client returns a client of the node to ask. The first call checks the node's version, and sets a.card.
func (a *asker) client(ctx context.Context) (*api.Client, error) {
	if a.checked != nil {
		return a.checked, nil
	}
	c, err := a.locate(ctx)
	if err != nil {
		return nil, err
	}
	if a.card, err = checkedCard(ctx, c); err != nil {
		return nil, err
	}
	a.checked = c
	return c, nil
}

// locate returns an unchecked client of the node to ask, with its password if it runs on this machine.
func (a *asker) locate(ctx context.Context) (*api.Client, error) {
	running, err := findRunning(ctx, a.node)
	if err != nil {
		return nil, err
	}
	c, err := a.find(running)
	if err == nil {
		c.IsLocal = slices.ContainsFunc(running, func(r api.Running) bool { return r.Password == c.Password })
	}
	return c, err
}

func (a *asker) find(running []api.Running) (*api.Client, error) {
	if a.node == "" {
		if len(running) == 0 {
			return nil, errors.New(`no node is running on this machine. Start one with "caucus up" or "caucus serve", or name one with --node URL`)
		}
		if len(running) > 1 && !isOneDemo(running) && !a.hasNamedDefault {
			a.hasNamedDefault = true
			say("Using %s (%s), the newest of %d nodes. --node chooses another.",
				clean(running[0].Name), strings.TrimPrefix(running[0].URL, "http://"), len(running))
		}
		return api.NewClient(running[0].URL, running[0].Password), nil
	}
	if i := slices.IndexFunc(running, func(r api.Running) bool { return r.Name == a.node }); i >= 0 {
		return api.NewClient(running[i].URL, running[i].Password), nil
	}
	if _, err := net.LookupHost(a.node); err != nil && !strings.ContainsAny(a.node, ".:/") {
		return nil, fmt.Errorf(`no node named %q is running on this machine. For a remote node, give its URL: "caucus members" shows it`, a.node)
	}
	links, _ := identity.FindLinks(a.node)        // --node also accepts a teammate's invitation
	for _, link := range slices.Backward(links) { // the first is the inviter's
		if link.Token != nil {
			a.node = link.URL
		}
	}
	// --node also accepts the link to the node's page, which includes the password.
	address, password, _ := strings.Cut(a.node, "#password=")
	c := api.NewClient(address, password)
	for _, r := range running {
		if password == "" && r.URL == strings.Replace(c.URL, "//127.0.0.1:", "//localhost:", 1) {
			return api.NewClient(address, r.Password), nil
		}
	}
	return c, nil
}

// isOneDemo reports whether a single "caucus up" runs all these nodes.
func isOneDemo(running []api.Running) bool {
	return !slices.ContainsFunc(running, func(r api.Running) bool { return !r.IsDemo || r.PID != running[0].PID })
}

// namesModel reports whether an argument names a model file rather than a feature value.
func namesModel(arg string) bool {
	switch strings.ToLower(filepath.Ext(arg)) {
	case ".caucus", ".onnx": // accept a missing file too, so that a typo gets the right error
		return state.Exists(arg) || !strings.Contains(arg, "=")
	}
	return flags.NamesModel(arg)
}

// A request gets a reply from a node.
type request[T any] func(context.Context, *api.Client) (T, error)

// call returns the request that calls a method of the client, such as (*api.Client).Members.
func call[T any](method func(*api.Client, context.Context) (T, error)) request[T] {
	return func(ctx context.Context, c *api.Client) (T, error) { return method(c, ctx) }
}

// ask sends one request to the node, and shows the reply to people or prints it as JSON.
func ask[T any](cmd *cobra.Command, a *asker, send request[T], show func(T)) error {
	c, err := a.client(cmd.Context())
	if err != nil {
		return err
	}
	reply, err := send(cmd.Context(), c)
	if err != nil {
		return err
	}
	if a.json {
		return printJSON(reply)
	}
	show(reply)
	return nil
}

// countingFlags declares the flags that say how votes are combined into one prediction.
func countingFlags(cmd *cobra.Command, o *api.Options) {
	cmd.Flags().StringVar(&o.Method, "method", "", "Voting `METHOD`: majority, soft (mean probability), learnt (weights from validation) or auto (the default)")
	cmd.Flags().Func("for", "`WHOSE` rows these are: me (your model may get extra weight) or anyone (default: the node's setting)", func(whom string) error {
		o.For = whom
		if whom != api.ForMe && whom != api.ForAnyone {
			return errors.New("use --for me or --for anyone")
		}
		return nil
	})
	const help = "Decision threshold as `CLASS=P`, repeatable; or balanced, which divides each probability by the class's share of your table"
	cmd.Flags().Func("threshold", help, o.Threshold.Add)
}

// overrulingFlags declares the flags with which one request overrules the node's choice of weights and models.
func overrulingFlags(cmd *cobra.Command, o *api.Options) {
	const help = "Fixed `NAME=WEIGHT` pairs, such as knn=2,svm=0; other members get 1"
	var pairs []string
	cmd.Flags().Func("weights", help, func(text string) error {
		more, err := csv.NewReader(strings.NewReader(text)).Read()
		if err != nil {
			return errors.New("write the weights as knn=2,svm=0.5")
		}
		pairs = append(pairs, more...)
		o.Weights, err = api.ParseFixedWeights(pairs)
		return err
	})
	cmd.Flags().BoolVar(&o.Live, "live", false,
		"Query online members instead of using their lent predictions, as for edited rows")
}

// checkThreshold rejects a --threshold that does not fit the node's classes.
func checkThreshold(o api.Options, card api.Card) error {
	if _, err := o.Threshold.For(card.Classes); err != nil {
		return usageError("--threshold: %v", err)
	}
	return nil
}
