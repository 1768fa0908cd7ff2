package llm

import "context"

// IsDown reports whether the server was unreachable at the last request. A server that rejects a request is up.
func (m *Model) IsDown() bool { return m.server.IsDown() }

// Monitor implements ml.External. Its checks carry neither a prompt nor the API key.
func (m *Model) Monitor(ctx context.Context, onChange func(isDown bool)) {
	m.server.Monitor(ctx, onChange)
}

// ForgetOutage implements ml.External. Notes holds no errors, so there is nothing to forget.
func (m *Model) ForgetOutage() {}
