package agent

import (
	"strings"

	"caucus/cluster/identity"
	"caucus/cluster/tunnel"
	"caucus/cmd/caucus/settings"
	"caucus/cmd/caucus/terminal"
	"caucus/node"
	"caucus/node/api"
	"caucus/node/privacy"
)

// configure validates settings, and returns the node's configuration without its model. An error has its exit code.
func (h *Host) configure(s settings.Settings) (c node.Config, err error) {
	c = node.Config{
		Machine:    h.Machine,
		Name:       s.Name,
		Listen:     s.Address(),
		Tunnel:     s.Tunnel,
		For:        s.For,
		Nearby:     s.Nearby,
		LabelsFrom: s.LabelsFrom,
		Trust:      s.Trust,
		Origins:    s.AllowOrigin,
		Admin:      s.Admin,
		ServerURL:  s.ServerURL(),
		Switches:   privacy.Switches{Here: s.Here, MembersOnly: s.MembersOnly},
	}
	if s.For != "" && s.For != api.ForMe && s.For != api.ForAnyone {
		return c, terminal.UsageError(`--for %s: use --for me or --for anyone. With an empty value, the node decides per row`, s.For)
	}
	if err := tunnel.Check(s.Tunnel); err != nil && s.Tunnel != "" {
		return c, terminal.UsageError("--tunnel: %w", err)
	}
	if s.DrainTimeout < 0 {
		return c, terminal.UsageError("--drain-timeout %v: it cannot be negative. Use a duration such as 25s", s.DrainTimeout)
	}
	if c.PublicURL, err = publicURL(s.PublicURL); err != nil {
		return c, terminal.UsageError("--public-url: %w", err)
	}
	if c.Weights, err = api.ParseFixedWeights(s.Weights); err != nil {
		return c, terminal.UsageError("--weights: %w", err)
	}
	if c.Join, err = identity.FindLinks(strings.Join(s.Join, ",")); err != nil {
		return c, terminal.WithCode(terminal.ExitNotJoined, err)
	}
	if err := useTokenFile(&c, s.TokenFile); err != nil {
		return c, terminal.WithCode(terminal.ExitUsage, err)
	}
	return c, nil
}

func publicURL(typed string) (string, error) {
	if typed == "" {
		return "", nil
	}
	if !strings.Contains(typed, ":") { // a bare host name is taken to be a tunnel, which uses https
		typed = "https://" + typed
	}
	link, err := identity.ParseLink(typed)
	return link.URL, err
}
