package team

// IsMailed reports whether the member votes from a file that the user gave this node, and not from its own node.
func (m *Member) IsMailed() bool { return !m.Online && m.Lent != nil && m.Lent.Mailed }
