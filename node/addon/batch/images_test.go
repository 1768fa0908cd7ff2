package batch_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/node/addon/batch"
	"caucus/node/api"
)

func TestImageListCannotEscapeItsFolder(t *testing.T) {
	home := t.TempDir()
	t.Chdir(home)
	must.NoError(t, os.MkdirAll("contest/images", 0o700))
	must.WriteFile(t, "private.jpg", "")
	must.WriteFile(t, "contest/images/a.jpg", "")
	must.NoError(t, os.Symlink("../../private.jpg", "contest/images/link.jpg"))
	must.NoError(t, os.Symlink("../..", "contest/images/up"))
	must.NoError(t, os.Symlink("a.jpg", "contest/images/b.jpg"))
	ofPictures := api.Card{Card: ml.Card{Columns: []ml.Column{ml.ImageColumn()}}}
	for names, isSent := range map[string]bool{
		"a.jpg b.jpg gone.jpg": true, "contest/images/a.jpg": true, filepath.Join(home, "contest/images/a.jpg"): true,
		"a.jpg ../../private.jpg": false, "../private.jpg": false, "private.jpg": false, filepath.Join(home, "private.jpg"): false,
		"a.jpg link.jpg": false, "a.jpg up/private.jpg": false, "a.jpg ../../private.zip/1.jpg": false,
	} {
		must.WriteFile(t, "contest/list.csv", "file,label\n"+strings.ReplaceAll(names+" ", ".jpg ", ".jpg,rose\n"))
		_, _, err := batch.Test{Path: "contest/list.csv", Persisted: true}.Read(t.Context(), &api.Client{IsLocal: true}, ofPictures)
		if (err == nil) != isSent || err != nil && !strings.Contains(err.Error(), "outside its folder") {
			t.Errorf("%s: got %v", names, err)
		}
	}
}
