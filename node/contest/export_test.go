package contest

// HandOut does what a node does before the first member gets a table.
func (t *Table) HandOut(dir string) error { return t.writeRecord(dir) }
