// Command caucus runs and queries the nodes of a peer-to-peer ensemble.
package main

import "caucus/cmd/caucus/cli"

func main() { cli.Main() }
