package upstream

import (
	"fmt"
	"image"
	"image/color"
	"net/http"
	"strings"
	"testing"
	"unicode/utf8"
)

func TestAnImageGoesWhereTheAppWantsIt(t *testing.T) {
	app := serve(t, func(w http.ResponseWriter, r *http.Request) {
		content, contentType := r.Body, r.Header.Get("Content-Type")
		if file, header, err := r.FormFile("image"); err == nil {
			content, contentType = file, header.Header.Get("Content-Type")
		}
		switch shown, kind, err := image.Decode(content); {
		case r.URL.Path != "/":
			http.NotFound(w, r)
		case err != nil || contentType != "image/"+kind:
			w.WriteHeader(http.StatusBadRequest)
		default:
			red, _, _, _ := shown.At(0, 0).RGBA()
			fmt.Fprintf(w, `{"label":"%d"}`, max(1, (red>>8)/20))
		}
	})
	const browser = `curl URL -H 'Content-Type: multipart/form-data; boundary=B' --data-binary ` +
		`$'--B\r\nContent-Disposition: form-data; name="image"; filename="a.jpg"\r\nContent-Type: image/jpeg\r\n\r\n`
	for name, source := range map[string]string{
		"the root":   "URL/",
		"a form":     "curl URL -F image=@missing.jpg -F go=1",
		"Swagger UI": "curl URL -H 'Content-Type: multipart/form-data' -F 'image=@missing.gif;type=image/gif'",
		"the body":   "curl URL -H 'Content-Type: image/gif' --data-binary @missing.gif",
		"Chromium":   browser + `\r\n--B--\r\n'`,
		"Firefox":    browser + `--B--\r\n'`,
	} {
		t.Run(name, func(t *testing.T) {
			m := mustOpen(t, strings.Replace(source, "URL", app.URL, 1), numberedFolders(t))
			if got := labelOf(t, m, color.Gray{Y: 140}); got != "7" {
				t.Error(got)
			}
			if shown := m.Inspect(t.Context()).Request.Body; !utf8.ValidString(shown) || !strings.Contains(shown, "(image)") {
				t.Errorf("the request is shown as %.300q", shown)
			}
		})
	}
}

func TestOnlyAnImageModelUploadsAFile(t *testing.T) {
	_, err := Open(t.Context(), "curl localhost:1 --data-binary @row", optionsFor(t, visits()))
	if !strings.Contains(fmt.Sprint(err), "only an image model") {
		t.Error(err)
	}
}
