//go:build full

package web_test

import (
	"bytes"
	"fmt"
	"image"
	"image/color"
	"image/png"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"caucus/internal/must"
	"caucus/ml/dataset"
)

// shade returns a PNG file of one grey. Without compression, a wide one has more than a megabyte.
func shade(t *testing.T, grey uint8, width int) string {
	var file bytes.Buffer
	plain := image.NewPaletted(image.Rect(0, 0, width, width/2), color.Palette{color.Gray{grey}})
	must.NoError(t, (&png.Encoder{CompressionLevel: png.NoCompression}).Encode(&file, plain))
	return file.String()
}

func TestImagePredictionOnPhone(t *testing.T) {
	folder := t.TempDir()
	for i := range 20 {
		path := filepath.Join(folder, []string{"night", "day"}[i/10], fmt.Sprint(i, ".png"))
		write(t, path, shade(t, uint8(i*5+i/10*120), 40))
	}
	table, err := dataset.Open(folder, dataset.Options{})
	must.NoError(t, err)
	p := open(t, startNodes(t, table, 2)[0].URL())
	p.do(chromedp.EmulateViewport(375, 700))
	expect := func(label string, width int) {
		t.Helper()
		p.wait(fmt.Sprintf(`document.getElementById("chosen-photo").naturalWidth === %d && document.getElementById("chosen-photo").src !== window.lastImage`, width))
		p.eval(`(window.lastImage = document.getElementById("chosen-photo").src, "")`)
		p.click("#ask")
		p.wait(fmt.Sprintf(`document.querySelector(".photo").src === lastImage && document.getElementById("decided").textContent.endsWith(%q)`, label))
	}

	p.choose("#camera", shade(t, 230, 5000))
	expect("day", 5000)
	p.eval(`document.getElementById("why").open = true, ""`)
	p.wait(`document.querySelector("#reasons p:not(.muted)") !== null`)
	p.wait(`document.querySelector("#reasons .bad-text") === null`)
	p.wait(`document.getElementById("map").hidden && document.documentElement.scrollWidth <= 375`)
	p.choose("#camera", shade(t, 20, 2000)+strings.Repeat("\x00", 20<<20)) // more than a node takes
	expect("night", 1024)
	var huge bytes.Buffer // a small file with more pixels than a node decodes
	png.Encode(&huge, image.NewPaletted(image.Rect(0, 0, 12000, 6000), color.Palette{color.Gray{230}}))
	p.choose("#camera", huge.String())
	expect("day", 1024)
	p.drop(shade(t, 20, 40))
	expect("night", 40)
	p.eval(`Object.assign(document.createElement("canvas"), { width: 50 }).toBlob((transparent) => {
		const clipboardData = new DataTransfer();
		clipboardData.items.add(new File([transparent], "image.png"));
		document.dispatchEvent(new ClipboardEvent("paste", { clipboardData }));
	}), ""`)
	expect("day", 50)
	if text := p.eval(`document.body.textContent`); strings.Contains(text, "(look") {
		t.Errorf("the page shows a look: %s", text)
	}
	write(t, filepath.Join(folder, "image.jpg"), shade(t, 20, 40))
	p.expectCodePredicts("night", folder, "")
	p.clean()

	damaged := []byte(shade(t, 20, 60))
	damaged[len(damaged)-1]++ // corrupt the last checksum, which a browser ignores
	p.choose("#photo", string(damaged))
	expect("night", 60)

	p.choose("#photo", "\x00\x00\x00\x18ftypheic"+strings.Repeat("\x00", 1<<20))
	p.wait(`document.getElementById("chosen-photo").src !== lastImage`)
	p.click("#ask")
	p.wait(`document.getElementById("answer").textContent.includes("export it as JPEG")`)
}
