//go:build full

// Package headless finds a browser for the tests of the page.
package headless

import (
	"os/exec"
	"slices"
	"testing"

	"github.com/chromedp/chromedp"
)

// Options returns how to start the browser of this machine. It prefers Chromium's headless shell, which draws pages
// as Chromium does, and needs half the time.
func Options(t testing.TB) []chromedp.ExecAllocatorOption {
	t.Helper()
	for _, name := range []string{"chromium-headless-shell", "chromium", "google-chrome"} {
		path, err := exec.LookPath(name)
		if err != nil {
			continue
		}
		return append(slices.Clone(chromedp.DefaultExecAllocatorOptions[:]),
			chromedp.ExecPath(path), chromedp.NoSandbox, chromedp.DisableGPU,
			// Use few browser processes: starting one takes longer than loading the page.
			chromedp.Flag("renderer-process-limit", "1"), chromedp.Flag("disable-site-isolation-trials", true),
			chromedp.Flag("in-process-gpu", true), chromedp.Flag("disable-software-rasterizer", true))
	}
	t.Fatal("this test needs a browser: install the package chromium-headless-shell or chromium, or Google Chrome")
	return nil
}
