package dataset_test

import (
	"archive/zip"
	"bytes"
	"cmp"
	"fmt"
	"image"
	"image/color"
	"image/png"
	"math"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"caucus/internal/must"
	"caucus/ml/dataset"
)

// A shot says how a scene is photographed.
type shot struct {
	angle, shift, darker float64
	mirrored             bool
}

// scene draws a PNG file of coloured waves, which are other ones for each seed.
func scene(seed int, s shot) *fstest.MapFile {
	random := rand.New(rand.NewPCG(uint64(seed), 0))
	var waves [3][2][3]float64 // two waves per colour: horizontal and vertical frequency, and phase
	for i := range 6 {
		waves[i/2][i%2] = [3]float64{random.NormFloat64() / 7, random.NormFloat64() / 7, 7 * random.Float64()}
	}
	out := image.NewRGBA(image.Rect(0, 0, 48, 48))
	sin, cos := math.Sincos(s.angle)
	for i := range 48 * 48 {
		x, y := float64(i%48)-23.5+s.shift, float64(i/48)-23.5
		if s.mirrored {
			x = -x
		}
		x, y = x*cos-y*sin, x*sin+y*cos
		var rgb [3]uint8
		for c, w := range waves {
			rgb[c] = uint8((1 - s.darker) * (128 + 60*math.Sin(w[0][0]*x+w[0][1]*y+w[0][2]) + 60*math.Sin(w[1][0]*x+w[1][1]*y+w[1][2])))
		}
		out.SetRGBA(i%48, i/48, color.RGBA{rgb[0], rgb[1], rgb[2], 255})
	}
	var file bytes.Buffer
	(&png.Encoder{CompressionLevel: png.NoCompression}).Encode(&file, out)
	return &fstest.MapFile{Data: file.Bytes()}
}

// openPictures writes files into a folder, or into a zip file, and opens a path in it.
func openPictures(t *testing.T, files fstest.MapFS, path string, o dataset.Options) (*dataset.Dataset, string) {
	t.Helper()
	t.Chdir(t.TempDir())
	var packed bytes.Buffer
	z := zip.NewWriter(&packed)
	must.NoError(t, cmp.Or(z.AddFS(files), z.Close(), os.WriteFile("set.zip", packed.Bytes(), 0o600), os.CopyFS("set", files)))
	table, err := dataset.Open(path, o)
	must.NoError(t, err)
	return table, strings.Join(table.Notes, "\n")
}

func TestNearDuplicateImagesAreGroupedForValidation(t *testing.T) {
	var clip []shot
	for frame := range 30 {
		clip = append(clip, shot{shift: float64(frame) / 2})
	}
	for name, c := range map[string]struct {
		scenes int
		shots  []shot
		note   string
	}{
		"no copies":  {80, []shot{{}}, ""},
		"turned":     {30, []shot{{}, {angle: 0.3}, {angle: -0.5}, {angle: math.Pi / 2}}, "90 of 120 images seem to be near-duplicates"},
		"mirrored":   {30, []shot{{}, {mirrored: true}}, "30 of 60 images"},
		"darker":     {30, []shot{{}, {darker: 0.3}, {darker: 0.5, angle: 0.2, mirrored: true}}, "60 of 90 images"},
		"shifted":    {30, []shot{{}, {shift: 2}, {shift: -2}}, "60 of 90 images"},
		"clips":      {10, clip, "290 of 300 images"},
		"two scenes": {4, clip, "of 0 and 1 show only one or two scenes"},
		"one scene":  {2, clip, "of 0 and 1 show only one or two scenes"},
	} {
		files := fstest.MapFS{}
		for i := range c.scenes {
			for k, s := range c.shots {
				files[fmt.Sprintf("%d/%03d-%02d.png", i%2, i, k)] = scene(i, s)
			}
		}
		table, notes := openPictures(t, files, "set", dataset.Options{})
		if !strings.Contains(notes, c.note) || (notes == "") != (c.note == "") || strings.Contains(notes, "scenes") != (c.scenes <= 4) {
			t.Errorf("%s: the notes are %q", name, notes)
		}
		if (table.Units == nil) != (len(c.shots) == 1 || c.scenes == 2) { // the only scene of a label cannot be held out
			t.Errorf("%s: the units are %v", name, table.Units)
		}
		for row, unit := range table.Units {
			if first := row - row%len(c.shots); int(unit) != first {
				t.Errorf("%s: picture %d is with %d, and not with %d", name, row, unit, first)
			}
		}
	}
}

func TestOpenReadsCommonImageDatasetLayouts(t *testing.T) {
	text := func(s string) *fstest.MapFile { return &fstest.MapFile{Data: []byte(s)} }
	a, b, c := scene(1, shot{}), scene(2, shot{}), scene(3, shot{})
	roboflow := fstest.MapFS{
		"train/1.png": a, "train/2.png": b, "train/3.png": c, "test/4.png": a, "README.txt": text("exported"),
		"train/_classes.csv": text("filename, acorn, bean\n1.png, 1, 0\n2.png, 0, 1\n3.png, 1, 1\n"),
	}
	folders := fstest.MapFS{"nuts/acorn/1.png": a, "nuts/bean/2.png": b, "__MACOSX/nuts/._1.png": text("")}
	blanks := fstest.MapFS{"1.png": a, "2.png": b, "_classes.csv": text("filename,acorn,bean\n1.png,1,\n,,\n2.png,0,1\n")}
	powerShell := fstest.MapFS{`acorn\1.png`: a, `bean\2.png`: b}
	patients := fstest.MapFS{"1.png": a, "2.png": b, "list.csv": text("file,patient_id,label\n1.png,P1,acorn\n2.png,P1,bean\n")}
	flat := fstest.MapFS{"train/acorn.0.png": a, "train/bean.1.png": b, "test/1.png": c}
	for _, c := range []struct {
		files      fstest.MapFS
		path, note string
	}{
		{roboflow, "set", "1 of 3 images have no label, or several"},
		{roboflow, "set.zip", "_classes.csv"},
		{roboflow, "set/train/_classes.csv", "trained on the images listed"},
		{flat, "set", "from the file names"},
		{flat, "set.zip", "from the file names"},
		{folders, "set.zip", "the subfolders of"},
		{blanks, "set", "_classes.csv"},
		{powerShell, "set.zip", ""},
		{patients, "set/list.csv", "does not group images by patient_id"},
	} {
		table, notes := openPictures(t, c.files, c.path, dataset.Options{})
		if !slices.Equal(table.Labels, []string{"acorn", "bean"}) || table.Len() != 2 || !table.Columns[0].Picture || !strings.Contains(notes, c.note) {
			t.Errorf("%s: %d rows have the labels %v. The notes are %q", c.path, table.Len(), table.Labels, notes)
		}
	}

	details := fstest.MapFS{"images/a.png": a, "images/b.png": b, "list.csv": text("image_id,kind,weight (g),light\n" + strings.Repeat("a,acorn,3,day\nb,bean,4,lamp\n", 5))}
	for _, path := range []string{"set.zip", "set/list.csv"} { // a zip file with a table is that table
		table, notes := openPictures(t, details, path, dataset.Options{Label: "kind"})
		if table.Columns[0].Picture || path != "set.zip" && !strings.Contains(notes, "--label kind --drop weight_g_,light") {
			t.Errorf("%s: the notes are %q", path, notes)
		}
	}
	if table, _ := openPictures(t, details, "set/list.csv", dataset.Options{Label: "kind", Drop: []string{"weight_g_", "light"}}); !table.Columns[0].Picture {
		t.Error("the advice does not get the pictures")
	}
	foreign := dataset.Options{Label: "kind", Drop: []string{"weight_g_", "light"}, IsForeign: true}
	if table, notes := openPictures(t, details, "set/list.csv", foreign); table.Columns[0].Picture || strings.Contains(notes, "pictures") {
		t.Errorf("a teammate's table has opened pictures of this machine. The notes are %q", notes)
	}
}

// Learning sends no picture, so they may be anywhere.
func TestTrainingListMayNameImagesOutsideItsFolder(t *testing.T) {
	files := fstest.MapFS{
		"1.png": scene(1, shot{}), "2.png": scene(2, shot{}),
		"lists/train.csv": {Data: []byte("file,label\n../1.png,acorn\n../2.png,bean\n")},
	}
	if table, notes := openPictures(t, files, "set/lists/train.csv", dataset.Options{}); table.Len() != 2 || !strings.Contains(notes, "trained on the images listed") {
		t.Errorf("it has %d rows, and the notes are %q", table.Len(), notes)
	}
}
