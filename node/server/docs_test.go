//go:build full

package server_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"caucus/internal/must"
	"caucus/node"
	"caucus/node/nodetest"
	"caucus/tests/headless"
)

// The examples at /docs work as they are.
func TestDocsCanBeTried(t *testing.T) {
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	n := nodetest.Start(t, node.Config{Model: survival()})
	ctx, cancel := headless.StartChromium(t)
	defer cancel()
	ctx, cancel = chromedp.NewContext(ctx)
	defer cancel()
	must.NoError(t, chromedp.Do(ctx, chromedp.EmulateViewport(1280, 2000), chromedp.Navigate(n.URL()+"/docs")))
	ctx, cancel = context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	if first, err := chromedp.Run(ctx, chromedp.Text(chromedp.CSS(".opblock-summary-path"))); err != nil || !strings.HasSuffix(first, "/consensus") {
		t.Errorf("the page starts with %q, %v", first, err)
	}
	for _, route := range []string{
		"model-getPredict", "model-postPredict", "consensus-getConsensus", "consensus-postConsensus", "consensus-postConsensusTable",
	} {
		in := func(element string) chromedp.CSS { return chromedp.CSS("#operations-" + route + " " + element) }
		for _, button := range []string{".opblock-summary-control", ".try-out__btn", ".execute"} {
			// Swagger UI moves the buttons while it renders, so a click by coordinates can miss.
			const click = `((b) => b?.checkVisibility() && !b.disabled && (b.click(), true))(document.querySelector(%q))`
			poll := chromedp.Poll[bool](fmt.Sprintf(click, in(button)), chromedp.WithPollingInterval(100*time.Millisecond), chromedp.WithPollingTimeout(time.Minute))
			if _, err := chromedp.Run(ctx, poll); err != nil {
				t.Fatalf("%s, %s: %v", route, button, err)
			}
		}
		answer, err := chromedp.Run(ctx, chromedp.Text(in(".live-responses-table tbody")))
		if err != nil || !strings.HasPrefix(answer, "200") {
			t.Errorf("%s: %v, %s", route, err, answer)
		}
	}
}
