package agent

import (
	"context"
	"log/slog"
	"os"
	"time"

	"caucus/cluster/state"
	"caucus/cmd/caucus/agent/loader"
	"caucus/cmd/caucus/settings"
	"caucus/node"
	"caucus/node/api"
)

// StartFile starts a temporary node for a model file on the loopback interface, and returns the link to its page. It moves
// h.Machine's home to a temporary folder, so that other commands do not see the node.
func (h *Host) StartFile(ctx context.Context, path string) (link string, stop func(), err error) {
	model, err := loader.LoadModel(path)
	if err != nil {
		return "", nil, err
	}
	root, err := os.MkdirTemp("", "caucus-")
	if err != nil {
		return "", nil, state.CannotWrite(os.TempDir(), err)
	}
	h.Machine.Home = root
	h.Machine.Owner = "file"
	config := node.Config{Model: model, For: api.ForAnyone, Listen: "127.0.0.1:0", Log: slog.New(slog.DiscardHandler), DrainTimeout: time.Millisecond}
	n, err := node.Start(ctx, h.assemble(draft{Config: config}, settings.Settings{}))
	if err != nil {
		os.RemoveAll(root)
		return "", nil, err
	}
	return n.WebUILink(), func() {
		n.Close()
		os.RemoveAll(root)
	}, nil
}
