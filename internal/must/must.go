// Package must ends a test when one of its steps fails. Only tests import it.
package must

import (
	"errors"
	"os"
	"testing"
	"time"
)

// NoError ends the test if any of the errors is not nil.
func NoError(t testing.TB, errs ...error) {
	if err := errors.Join(errs...); err != nil {
		t.Helper()
		t.Fatal(err)
	}
}

// Value returns the result of a call that cannot fail in a correct test, and panics if it does.
func Value[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// Eventually calls check until it returns nil. After a minute, which a busy laptop may need, it ends the test with the
// last error.
func Eventually(t testing.TB, check func() error) {
	t.Helper()
	deadline := time.Now().Add(time.Minute)
	for err := check(); err != nil; err = check() {
		if time.Now().After(deadline) {
			t.Fatal(err)
		}
		time.Sleep(20 * time.Millisecond)
	}
}

// WriteFile writes a file that only this user can read, and returns its path.
func WriteFile[Content string | []byte](t testing.TB, path string, content Content) string {
	t.Helper()
	NoError(t, os.WriteFile(path, []byte(content), 0o600))
	return path
}
