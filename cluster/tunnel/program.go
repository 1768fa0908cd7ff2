package tunnel

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"time"

	"caucus/cluster/reach"
)

// program is an installed program that opens a tunnel.
type program struct {
	arguments string         // %s is host:port of the node
	extraArgs string         // extra arguments, left out of the command that error messages suggest
	address   *regexp.Regexp // extracts the public URL from a line of output
	connected *regexp.Regexp // matches the line printed when the tunnel is up
	cutOff    *regexp.Regexp // matches the line printed when the tunnel is down
	download  string
}

var programs = map[string]program{
	"ngrok": {
		// Without --inspect=false, ngrok shows all traffic, including passwords, to every user of this machine.
		arguments: "http %s --inspect=false",
		extraArgs: "--log stdout --log-format json",
		address:   regexp.MustCompile(`"url": ?"(https://` + hostAndPort + `)/?"`),
		connected: regexp.MustCompile(`"url": ?"https://`),
		download:  "https://ngrok.com/download",
	},
	"cloudflared": {
		// --config names an empty file, since rules in the user's config.yml would override --url and could expose another
		// service. Without --protocol http2, cloudflared tries only UDP, which many networks block.
		arguments: "tunnel --url http://%s --config " + os.DevNull + " --protocol http2",
		extraArgs: "--no-autoupdate",
		address:   regexp.MustCompile(`(https://[a-z0-9-]{1,63}\.trycloudflare\.com)(?:\s|$)`),
		connected: regexp.MustCompile(`Registered tunnel connection|Connection \S+ registered`),
		cutOff:    regexp.MustCompile(`(?:Retrying|Lost|Unregistered tunnel) connection|Register tunnel error`),
		download:  "https://developers.cloudflare.com/cloudflare-one/connections/connect-networks/downloads/",
	},
}

// restartAfter * Config.Timeout (two minutes) is how long a program may stay disconnected before it is restarted.
// cloudflared reconnects within about a minute and keeps its address, but after a laptop has slept it may never succeed.
const restartAfter = 12

func (p program) run(ctx context.Context, t *Tunnel) error {
	name, arguments := t.config.Server, fmt.Sprintf(p.arguments, t.config.Node)
	if _, err := exec.LookPath(name); err != nil {
		return fmt.Errorf("%s is not installed. Get it from %s, or start with --tunnel srv.us, which needs no program", name, p.download)
	}
	tryIt := "To see why, run: " + name + " " + arguments
	noConnection := fmt.Errorf("%s has no connection to its servers. %s", name, tryIt)
	late := time.AfterFunc(t.config.Timeout, func() { t.failed(noConnection) })
	defer late.Stop()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	restart := time.AfterFunc(restartAfter*t.config.Timeout, stop)
	defer restart.Stop()

	printed, output := io.Pipe()
	cmd := exec.CommandContext(ctx, name, strings.Fields(arguments+" "+p.extraArgs)...)
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = output, output, time.Second
	wait, err := startChild(cmd)
	if err != nil {
		return refusal{fmt.Errorf("starting %s: %w", name, err)}
	}
	go func() { output.CloseWithError(wait()) }()

	ended := fmt.Errorf("%s has exited. %s", name, tryIt)
	var problem error = refusal{ended}
	address, open := "", false
	eachLine(printed, func(line string) {
		if found := p.address.FindStringSubmatch(line); found != nil {
			address = found[1]
		}
		reason := reach.TunnelProblem(nil, []byte(line)) // never show the line itself: it may contain the user's ngrok token
		switch {
		case address != "" && p.connected.MatchString(line):
			late.Stop()
			restart.Stop()
			problem, open = ended, true
			t.opened(address)
		case open && p.cutOff != nil && p.cutOff.MatchString(line):
			open = false
			restart.Reset(restartAfter * t.config.Timeout)
			t.failed(noConnection)
		case reason != "":
			problem = refusal{errors.New(reason)}
		}
	})
	if ctx.Err() != nil {
		return noConnection
	}
	return problem
}
