package main

import (
	"bytes"
	"errors"
	"fmt"
	"image"
	"image/png"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"caucus/ml/dataset"
)

func TestLabelSaysThatPicturesLeave(t *testing.T) {
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	t.Chdir(t.TempDir())
	for i, label := range []string{"day", "day", "night", "night"} {
		shade, file := image.NewGray(image.Rect(0, 0, 32, 32)), new(bytes.Buffer)
		shade.Pix = bytes.Repeat([]byte{byte(250 - 50*i)}, len(shade.Pix))
		path := filepath.Join("photos", label, fmt.Sprint(i, ".png"))
		if err := errors.Join(png.Encode(file, shade), os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, file.Bytes(), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	startNode(t, "ana", must(dataset.Open("photos", dataset.Options{})))
	out, err := exec.Command("caucus", "label", "photos", "--node", "ana").CombinedOutput()
	if err != nil || !bytes.Contains(out, []byte("apps get the pixels")) {
		t.Errorf("caucus label prints %q; %v", out, err)
	}
}
