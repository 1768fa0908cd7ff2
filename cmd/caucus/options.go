package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"caucus"
	"caucus/node/api"
)

// countingFlags declares the flags that say how votes are combined into one answer.
func countingFlags(cmd *cobra.Command, o *api.Options) {
	cmd.Flags().StringVar(&o.Method, "method", "", "`HOW` to count: auto, majority, soft or learnt (default: auto)")
	cmd.Flags().Func("for", "`WHOM` the rows belong to: me, so your model may count more, or anyone (default: as the node is set)", func(whom string) error {
		if o.For = whom; whom != api.ForMe && whom != api.ForAnyone {
			return errors.New("use --for me or --for anyone")
		}
		return nil
	})
}

// checkOptions rejects options that an older node would silently ignore. It fetches only the node's card, and sends no row.
func checkOptions(ctx context.Context, c *api.Client, o api.Options) error {
	if !o.Here && o.For != api.ForMe {
		return nil
	}
	card, err := c.Card(ctx)
	if err != nil {
		return err
	}
	const advice = "Update caucus there, and start the node again"
	switch {
	case o.Here && caucus.CompareVersions(card.Version, "0.2.0") < 0: // 0.1.0 may call itself (devel)
		return fmt.Errorf("the node %s is too old for --here: it would send your question to all members. %s", card.Name, advice)
	case o.For == api.ForMe && caucus.CompareVersions(card.Version, "0.3.0") < 0:
		return fmt.Errorf("the node %s is too old for --for me: it always answers for anyone. %s", card.Name, advice)
	}
	return nil
}
