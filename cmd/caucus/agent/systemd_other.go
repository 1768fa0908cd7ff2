//go:build !linux

package agent

func isStderrJournal() bool { return false }
