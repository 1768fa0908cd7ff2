//go:build !unix

package state

// checkOwner accepts any folder: on Windows, new files inherit its permissions.
func checkOwner(string) error { return nil }
