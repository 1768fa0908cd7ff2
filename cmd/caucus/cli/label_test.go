package cli

import (
	"bytes"
	"os/exec"
	"testing"
)

func TestLabelCommandWarnsThatImagesAreSent(t *testing.T) {
	startPhotoNode(t)
	out, err := exec.Command("caucus", "label", "photos", "--node", "ana").CombinedOutput()
	if err != nil || !bytes.Contains(out, []byte("apps get the pixels")) {
		t.Errorf("caucus label prints %q; %v", out, err)
	}
}
