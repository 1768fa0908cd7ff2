//go:build full

package web_test

import (
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"caucus/internal/must"
	"caucus/ml/dataset"
	"caucus/ml/train"
	"caucus/node"
	"caucus/node/nodetest"
)

func TestOneClickShowsAndCopiesTheInvitation(t *testing.T) {
	n := startNodes(t, houses(t), 1)[0]
	p := open(t, n.WebUILink())
	p.see("#invite-line", "--data")
	p.holds(`!document.body.innerText.includes("#join=")`)
	p.click("#invite")
	p.see("#invite-line button", "Copied")
	p.wait(`document.body.innerText.includes("#join=") && document.body.innerText.includes("caucus serve --tunnel srv.us")`)
	if got, want := p.paste(`getData("text")`), "caucus serve "+n.Members(t.Context()).Invitation; got != want {
		t.Errorf("it copies %q, want %q", got, want)
	}
	p.clean()
}

func TestThePasswordCanBeTypedOnAPhone(t *testing.T) {
	n := startNodes(t, dataset.Iris(), 1)[0]
	p := open(t, n.URL())
	p.do(chromedp.EmulateViewport(390, 844))
	p.click("#unlock")
	p.see("#login", "caucus invite --password")
	p.enter("#password", "wröng"+kb.Enter)
	p.see("#refused", "not the password")
	password := nodetest.Password(n)
	p.enter("#password", password+kb.Enter)
	p.click("#to-team") // click waits for the new page
	p.see("#members", "this node")
}

func TestAJoinLinkShowsTheCommandAndSendsNoToken(t *testing.T) {
	n := startNodes(t, dataset.Iris(), 1)[0]
	p := open(t, n.JoinLink())
	p.see("#join code", `caucus serve --join "`+n.JoinLink()+`"`)
	p.wait(`document.querySelector(".plot")`)
	_, token, _ := strings.Cut(n.JoinLink(), "#join=")
	for _, url := range p.requests() {
		if before, _, _ := strings.Cut(url, "#"); strings.Contains(before, token) {
			t.Error("the token was sent")
		}
	}
	p.clean()
}

// Whoever stands behind you can scan it, so it does not have the password.
func TestThePageShowsTheAddressForPhones(t *testing.T) {
	const address = "http://192.168.1.20:5001"
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	model, err := train.New(t.Context(), dataset.Iris(), train.Options{Kind: "knn"})
	must.NoError(t, err)
	n := nodetest.Start(t, node.Config{Model: model, PublicURL: address})
	p := open(t, n.WebUILink())
	p.click("#invite")
	p.wait(`document.querySelector("#phone img")?.naturalWidth > 100`)
	p.wait(`document.getElementById("phone").textContent === "` + address + `"`)
	p.clean()
}
