//go:build full

// Package headless starts a browser for the tests of the page.
package headless

import (
	"context"
	"os/exec"
	"slices"
	"testing"

	"github.com/chromedp/chromedp"
)

// StartChromium starts a browser. It prefers Chromium's headless shell, which draws pages as Chromium does, and needs
// half the time. Without that, chromedp looks for Chromium or Chrome where Linux, macOS and Windows have them.
func StartChromium(t testing.TB) (browser context.Context, stop func()) {
	t.Helper()
	options := append(slices.Clone(chromedp.DefaultExecAllocatorOptions[:]), chromedp.NoSandbox, chromedp.DisableGPU,
		// Use few browser processes: starting one takes longer than loading the page.
		chromedp.Flag("renderer-process-limit", "1"), chromedp.Flag("disable-site-isolation-trials", true),
		chromedp.Flag("in-process-gpu", true), chromedp.Flag("disable-software-rasterizer", true))
	if path, err := exec.LookPath("chromium-headless-shell"); err == nil {
		options = append(options, chromedp.ExecPath(path))
	}
	browser, stop = chromedp.NewExecAllocator(context.Background(), options...)
	browser, _ = chromedp.NewContext(browser)
	if err := chromedp.Do(browser); err != nil {
		stop()
		t.Fatalf("%v. This test needs a browser: install the package chromium-headless-shell or chromium, or Google Chrome", err)
	}
	return browser, stop
}
