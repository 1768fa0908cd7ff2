package upstream

import (
	"bytes"
	"encoding/json"
	"fmt"
	"image"
	"image/color"
	"image/png"
	"net/http"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/images"
)

func plainPicture(c color.Color) []byte {
	var file bytes.Buffer
	png.Encode(&file, image.NewPaletted(image.Rect(0, 0, 16, 16), color.Palette{c}))
	return file.Bytes()
}

func labelOf(t *testing.T, m ml.Model, c color.Color) string {
	p, err := m.Predict(t.Context(), []ml.Row{{ml.Text(images.Inline(plainPicture(c)))}})
	if err != nil || p[0].Abstain != "" {
		return fmt.Sprint(p, err)
	}
	if shares := p[0].Probabilities; shares != nil && shares[p[0].Label] < slices.Max(shares) {
		return "another label than its scores"
	}
	return m.Card().Labels[p[0].Label]
}

func TestUnknownRequestFormatGetsImageUploadHint(t *testing.T) {
	app := serve(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/predict" {
			w.WriteHeader(http.StatusBadRequest)
		} else {
			w.WriteHeader(http.StatusNotFound)
		}
	})
	m, err := Open(t.Context(), app.URL, Options{})
	if err != nil || !strings.Contains(fmt.Sprint(m.Notes()), "name its field file") {
		t.Errorf("%v, notes %q", err, m.Notes())
	}
}

// numberedFolders returns the folders 1 to 12. The shade of a picture is 20 times its folder.
func numberedFolders(t *testing.T) Options {
	o, folder := Options{Columns: []ml.Column{ml.ImageColumn()}}, t.TempDir()
	for n := 1; n <= 12; n++ {
		file := images.File{Path: filepath.Join(folder, strconv.Itoa(n)+".png"), Label: strconv.Itoa(n)}
		must.WriteFile(t, file.Path, plainPicture(color.Gray{Y: uint8(20 * n)}))
		o.Labels, o.Images = append(o.Labels, file.Label), append(o.Images, file)
	}
	return o
}

// shadeApp answers with what say makes of the folder of an upload.
func shadeApp(say func(folder int) any) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		file, _, err := r.FormFile("file")
		if err != nil {
			http.NotFound(w, r)
			return
		}
		shown, _, _ := image.Decode(file)
		red, _, _, _ := shown.At(0, 0).RGBA()
		json.NewEncoder(w).Encode(say(max(1, int(red>>8)/20)))
	}
}

func TestImageAppIsVerifiedOnItsTrainingImages(t *testing.T) {
	o := numberedFolders(t)
	textIndex := func(n int) int { return slices.Index(slices.Sorted(slices.Values(o.Labels)), strconv.Itoa(n)) }
	scores := func(best int) []float64 {
		all := slices.Repeat([]float64{0.01}, 12)
		all[best] = 0.89
		return all
	}
	for name, say := range map[string]func(int) any{
		"name":              func(n int) any { return n },
		"index":             func(n int) any { return n - 1 },
		"scores":            func(n int) any { return scores(n - 1) },
		"index as text":     func(n int) any { return textIndex(n) },
		"scores as text":    func(n int) any { return scores(textIndex(n)) },
		"name, with scores": func(n int) any { return map[string]any{"label": n, "scores": scores(textIndex(n))} },
		"misfit":            func(n int) any { return (n+4)%12 + 1 },
	} {
		var isAway atomic.Bool
		isAway.Store(true) // simulate a server that starts after its node
		app := serve(t, func(w http.ResponseWriter, r *http.Request) {
			if isAway.Load() {
				panic(http.ErrAbortHandler)
			}
			shadeApp(say)(w, r)
		})
		m := mustOpen(t, app.URL, o)
		isAway.Store(false)
		var got []string
		for n := 1; n <= 12; n++ {
			got = append(got, labelOf(t, m, color.Gray{Y: uint8(20 * n)}))
		}
		notes := strings.Join(m.Notes(), "")
		if name == "misfit" && !strings.Contains(notes, "of its own training images correctly") || name != "misfit" && (notes != "" || !slices.Equal(got, o.Labels)) {
			t.Errorf("%s: %v, notes %q", name, got, notes)
		}
	}
}

func TestTrainingImagesAreNotSentToRemoteModel(t *testing.T) {
	o := numberedFolders(t)
	relay := serve(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/card" {
			t.Error("it was asked at", r.URL.Path)
		}
		json.NewEncoder(w).Encode(ml.Card{Labels: o.Labels, Columns: o.Columns, Asks: "other.example"})
	})
	mustOpen(t, relay.URL, o)
}
