package llm

import "caucus/node/model/upstream/wire"

// Concurrency implements queue.Limited.
func (m *Model) Concurrency() int { return wire.MaxCalls }
