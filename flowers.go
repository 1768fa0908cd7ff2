package caucus

import "embed"

// Flowers has the folder docs/flowers, so that "caucus up --data flowers" works anywhere.
//
//go:embed docs/flowers
var Flowers embed.FS
