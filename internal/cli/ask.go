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

	"caucus"
	"caucus/cluster/identity"
	"caucus/cluster/state"
	"caucus/internal/cli/flags"
	"caucus/node/api"
)

// asker holds the flags of commands that ask a running node.
type asker struct {
	node string
	json bool

	hasNamedDefault bool // the user has been told which of several nodes is asked
}

func (a *asker) flags(cmd *cobra.Command) {
	cmd.Flags().StringVar(&a.node, "node", "", "`NAME` of a node on this machine, or the URL of any (default: the one started last on this machine)")
	cmd.Flags().BoolVar(&a.json, "json", false, "Print the full response as JSON")
}

// asking builds a command that queries a running node, and adds the flags --node and --json to it.
func asking(command func(*asker) *cobra.Command) *cobra.Command {
	var a asker
	cmd := command(&a)
	a.flags(cmd)
	return cmd
}

// client returns a client of the node to ask, with its password if it runs on this machine.
func (a *asker) client(ctx context.Context) (*api.Client, error) {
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
		if len(running) > 1 && !a.hasNamedDefault {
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

// namesModel reports whether an argument names a model file rather than a feature value.
func namesModel(arg string) bool {
	switch strings.ToLower(filepath.Ext(arg)) {
	case ".caucus", ".onnx": // accept a missing file too, so that a typo gets the right error
		return state.Exists(arg) || !strings.Contains(arg, "=")
	}
	return flags.NamesModel(arg)
}

// ask sends one request to the node, and shows the reply to people or prints it as JSON.
func ask[T any](cmd *cobra.Command, a *asker, request func(context.Context, *api.Client) (T, error), show func(T)) error {
	c, err := a.client(cmd.Context())
	if err != nil {
		return err
	}
	reply, err := request(cmd.Context(), c)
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
	cmd.Flags().StringVar(&o.Method, "method", "", "Voting `METHOD`: majority (count the classes), soft (average the probabilities), "+
		"learnt (use weights from validation) or auto (the default weighting)")
	cmd.Flags().Func("for", "`WHOSE` rows these are: me (your model may get extra weight) or anyone (default: the node's setting)", func(whom string) error {
		if o.For = whom; whom != api.ForMe && whom != api.ForAnyone {
			return errors.New("use --for me or --for anyone")
		}
		return nil
	})
	const help = "`CLASS=P`: predict that class from this probability on; may be repeated. Or balanced: divide each probability by the class's share of your table"
	cmd.Flags().Func("threshold", help, o.Threshold.Add)
}

// overrulingFlags declares the flags with which one request overrules the node's choice of weights and models.
func overrulingFlags(cmd *cobra.Command, o *api.Options) {
	const help = "Fix the vote weights as `NAME=WEIGHT` pairs, such as knn=2,svm=1; unnamed members get 1, and 0 excludes one"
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
		"Query the models of online members instead of matching their lent predictions by id, as for edited rows")
}

// checkOptions rejects options that an older node would silently ignore. It fetches only the node's card, and sends no row.
func checkOptions(ctx context.Context, c *api.Client, o api.Options) error {
	overrules := len(o.Weights) > 0 || o.Live
	if !o.Here && o.For != api.ForMe && !overrules && o.Threshold.IsZero() {
		return nil
	}
	card, err := c.Card(ctx)
	if err != nil {
		return err
	}
	const advice = "Update Caucus there, and restart the node"
	switch {
	case o.Here && caucus.CompareVersions(card.Version, "0.2.0") < 0: // release 0.1.0 may report its version as "(devel)"
		return fmt.Errorf("the node %s is too old for --here: it would send your input to all members. %s", card.Name, advice)
	case o.For == api.ForMe && caucus.CompareVersions(card.Version, "0.3.0") < 0:
		return fmt.Errorf("the node %s is too old for --for me: it always predicts as with --for anyone. %s", card.Name, advice)
	case overrules && caucus.CompareVersions(card.Version, "0.9.0") < 0:
		return fmt.Errorf("the node %s is too old for --weights and --live: it would ignore them. %s", card.Name, advice)
	case !o.Threshold.IsZero() && caucus.CompareVersions(card.Version, "0.10.0") < 0:
		return fmt.Errorf("the node %s is too old for --threshold: it would ignore it. %s", card.Name, advice)
	}
	if _, err := o.Threshold.For(card.Classes); err != nil {
		return usageError("--threshold: %v", err)
	}
	return nil
}
