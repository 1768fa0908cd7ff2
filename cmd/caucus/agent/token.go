package agent

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"caucus/cluster/identity"
	"caucus/internal/textfile"
	"caucus/node"
)

// useTokenFile gives c the token of --token-file, if there is one. A join link with its own token leads to another team. That
// gets a separate state directory, so that the node keeps both memberships.
func useTokenFile(c *node.Config, path string) (err error) {
	if path == "" {
		return nil
	}
	if slices.ContainsFunc(c.Join, func(l identity.Link) bool { return l.Token != nil }) {
		c.StateRoot, err = c.Machine.Folder("joined")
		return err
	}
	token, err := readToken(path)
	c.Token = &token
	c.TokenFile = path
	return err
}

// readToken reads the team token that several nodes share. The first node to start creates the file.
func readToken(path string) (identity.Token, error) {
	text, err := textfile.Read(path)
	if errors.Is(err, fs.ErrNotExist) {
		if err = makeToken(path); err == nil {
			text, err = textfile.Read(path)
		}
	}
	if err != nil {
		return identity.Token{}, fmt.Errorf("--token-file: %w", err)
	}
	token, err := identity.ParseToken(strings.TrimSpace(string(text)))
	if err != nil {
		return token, fmt.Errorf("%s: %w", path, err)
	}
	return token, nil
}

// makeToken writes a new token, unless another node is faster. os.Link creates the file atomically,
// and fails if it already exists.
func makeToken(path string) error {
	f, err := os.CreateTemp(filepath.Dir(path), "token-*")
	if err != nil {
		return err
	}
	defer os.Remove(f.Name())
	_, err = f.WriteString(identity.NewToken().String() + "\n")
	if err = errors.Join(err, f.Close()); err != nil {
		return err
	}
	if err = os.Link(f.Name(), path); errors.Is(err, fs.ErrExist) {
		return nil
	}
	return err
}
