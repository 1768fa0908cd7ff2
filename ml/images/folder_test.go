package images

import (
	"archive/zip"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"caucus/internal/must"
)

// inFolder makes empty files in a new working directory.
func inFolder(t *testing.T, names string) {
	t.Chdir(t.TempDir())
	for name := range strings.FieldsSeq(names) {
		must.NoError(t, os.MkdirAll(filepath.Dir(name), 0o700))
		must.WriteFile(t, name, "")
	}
}

func show(files []File) string {
	var words []string
	for _, file := range files {
		words = append(words, file.Label+"="+filepath.ToSlash(file.Path))
	}
	return strings.Join(words, " ")
}

func TestLabelledReadsCommonFolderLayouts(t *testing.T) {
	for _, c := range []struct {
		files string
		split *regexp.Regexp
		want  string
	}{
		{"a/1.JPG a/.DS_Store a/._1.JPG a/Thumbs.db b/2.WebP b/notes.txt .cache/3.png __MACOSX/a/1.jpg 4.png", Train, "a=a/1.JPG b=b/2.WebP"},
		{"a/monday/1.png a/.ipynb_checkpoints/1.png b/2.heic", Train, "a=a/monday/1.png b=b/2.heic"},
		{"train/a/1.png test/a/2.png val/a/3.png", Train, "a=train/a/1.png"},
		{"train/a/1.png test/a/2.png val/a/3.png", Test, "a=test/a/2.png"},
		{"Training/a/1.png valid/a/3.png", Test, "a=valid/a/3.png"},
		{"zip/seg_train/seg_train/a/1.png zip/seg_test/seg_test/a/2.png", Train, "a=zip/seg_train/seg_train/a/1.png"},
		{"1/2/3/4/5/6/a/1.png 1/2/3/4/5/6/b/2.png", Train, "a=1/2/3/4/5/6/a/1.png b=1/2/3/4/5/6/b/2.png"},
		{"bus/1.png train/2.png", Train, "bus=bus/1.png train=train/2.png"},
		{"rose/1.png", Train, "rose=rose/1.png"},
		{"1.png 2.png", Train, ""},
		{"train/1.png", Train, "train=train/1.png"},
		{"bus/1.png train/steam/2.png", Train, "bus=bus/1.png train=train/steam/2.png"},
		{"train/a/1.png test/a/2.png samples/3.png", Train, "a=train/a/1.png"},
		{"train/a/1.png seg_pred/2.png models/net.h5", Train, "a=train/a/1.png"},
		{"train/cat.0.jpg train/dog.0.jpg test1/1.jpg", Train, "cat=train/cat.0.jpg dog=train/dog.0.jpg"},
		{"train/cat.0.jpg train/dog.0.jpg test/1.jpg", Test, ""},
		{"train/a/1.png test/1.jpg valid/cat_1.jpg valid/dog_1.jpg", Test, "cat=valid/cat_1.jpg dog=valid/dog_1.jpg"},
		{"great_dane_1.jpg pug(12).png", Train, "great_dane=great_dane_1.jpg pug=pug(12).png"},
		{"rose/red_1.jpg rose/white_1.jpg", Train, "rose=rose/red_1.jpg rose=rose/white_1.jpg"},
		{"IMG_1.jpg DSC_2.jpg", Train, ""},
		{"train/1.png test/2.png", Train, ""},
		{"train/1.png test/2.png sample/3.png", Train, ""},
		{"Train_1.jpg Test_1.jpg", Train, ""},
		{"TrainingData/a/1.png TestData/a/2.png", Train, "a=TrainingData/a/1.png"},
		{"trainset/a/1.png testset/a/2.png", Test, "a=testset/a/2.png"},
		{"train1/cat.0.jpg train1/dog.0.jpg test1/1.jpg", Train, "cat=train1/cat.0.jpg dog=train1/dog.0.jpg"},
		{"train/a/1.png holdout/a/2.png", Train, "a=train/a/1.png"},
		{"test/a/1.png val/a/2.png", Test, "a=test/a/1.png"},
		{"negative_test/1.png positive_test/2.png", Train, "negative_test=negative_test/1.png positive_test=positive_test/2.png"},
		{"cat_train/1.png dog_train/2.png", Train, "cat_train=cat_train/1.png dog_train=dog_train/2.png"},
	} {
		inFolder(t, c.files)
		if files, _, err := Labelled(".", c.split); show(files) != c.want || (err != nil) != (c.want == "") {
			t.Errorf("%s: got %s, %v; want %s", c.files, show(files), err, c.want)
		}
	}
}

func TestListedReadsImagePathsFromCSV(t *testing.T) {
	inFolder(t, "train_images/1.png train_images/2.png test_images/1.png images/a.jpg")
	isFeature := func(name string) bool { return name != "id" }
	for _, c := range []struct{ name, table, want string }{
		{"train.csv", "id,breed\n1,pug\n2,lab\n", "pug=train_images/1.png lab=train_images/2.png"},
		{"test.csv", "id\n1\n", "=test_images/1.png"},
		{"labels.csv", "label,file\npug,a.jpg\n", "pug=images/a.jpg"},
		{"labels.csv", "id,path,label\n7,images/a.jpg,pug\n", "pug=images/a.jpg"},
		{"pets.csv", "file,age,label\na.jpg,3,pug\n", ""},
		{"pets.csv", "id,age,label\n1,3,pug\n", ""},
		{"train.csv", "id,pug,lab\n1,1.0,0.0\n2,0.0,1.0\n", "pug=train_images/1.png lab=train_images/2.png"},
		{"pets.csv", "id,old,ill\n1,1,1\n2,0,1\n", ""},
		{"gone.csv", "file,label\nb.jpg,pug\n", ""},
	} {
		must.WriteFile(t, c.name, c.table)
		if files, err := ReadFileList(c.name, "", isFeature); show(files) != c.want || err != nil {
			t.Errorf("%q: got %s, %v; want %s", c.table, show(files), err, c.want)
		}
	}
}

func TestListedNeverReturnsNetworkPaths(t *testing.T) {
	inFolder(t, "a.jpg")
	here, _ := os.Getwd()
	for _, cell := range []string{"/" + here + "/a.jpg", ` \\host\share\a.jpg`, `/\host/share/a.jpg`, `\??\UNC\host\share\a.jpg`} {
		must.WriteFile(t, "first.csv", "file,label\n"+cell+",pug\n")
		if files, _ := ReadFileList("first.csv", "", nil); files != nil {
			t.Errorf("%s: got %s", cell, show(files))
		}
		must.WriteFile(t, "second.csv", "file,label\n"+filepath.Join(here, "a.jpg")+",pug\n"+cell+",pug\n")
		if files, _ := ReadFileList("second.csv", "", nil); len(files) != 2 || strings.IndexAny(files[1].Path, `/\`) == 0 {
			t.Errorf("%s: got %s", cell, show(files))
		}
	}
}

func TestMultiLabelImagesAreSkippedWithANote(t *testing.T) {
	inFolder(t, "1.jpg 2.jpg 3.jpg")
	must.WriteFile(t, classesFile, "filename,a,b\n1.jpg,1,0\n2.jpg,1,1\n3.jpg,0,1\n")
	if files, notes, _ := Labelled(".", Test); show(files) != "a=1.jpg b=3.jpg" || !strings.Contains(strings.Join(notes, " "), "1 of 3 images") {
		t.Errorf("got %s, %q", show(files), notes)
	}
}

func TestZipEntryNamesAreNormalizedAndFileIsClosed(t *testing.T) {
	for names, want := range map[string]string{
		"a/1.jpg V\x94gel/1.jpg Erkl\x84rung.txt":           "Vögel=x.zip/Vögel/1.jpg a=x.zip/a/1.jpg",
		"./ / .. ./a/ ./a/1.jpg a/1.jpg b\\2.jpg":           "a=x.zip/a/1.jpg b=x.zip/b/2.jpg",
		"a/1.jpg " + strings.Repeat("d/", 30_000) + "1.jpg": "",
	} {
		inFolder(t, "")
		var packed strings.Builder
		z := zip.NewWriter(&packed)
		for name := range strings.FieldsSeq(names) {
			z.Create(name)
		}
		z.Close()
		must.WriteFile(t, "x.zip", packed.String())
		if files, _, err := Labelled("x.zip", Train); show(files) != want {
			t.Errorf("%.60q: got %.100s, %v", names, show(files), err)
		}
		open, _ := filepath.Glob("/proc/self/fd/*") // Windows tells by the next removal
		for _, link := range open {
			if target, _ := os.Readlink(link); strings.HasSuffix(target, "x.zip") {
				t.Error("it stays open")
			}
		}
		if err := os.Remove("x.zip"); err != nil {
			t.Error(err)
		}
	}
}

func TestIsFileAcceptsOneDrivePlaceholders(t *testing.T) {
	for mode, want := range map[fs.FileMode]bool{0: true, fs.ModeIrregular: true, fs.ModeDir | fs.ModeIrregular: false, fs.ModeNamedPipe: false} {
		if info, _ := (fstest.MapFS{"a": {Mode: mode}}).Stat("a"); IsFile(info) != want {
			t.Errorf("%v: want %v", mode, want)
		}
	}
}

func TestFileLinkFailsAfterFileChanges(t *testing.T) {
	inFolder(t, "")
	must.WriteFile(t, "a.png", encode(t, "png", flag(8, 8)))
	link, _ := Cell(t.Context(), "a.png", true)
	if _, err := open(t.Context(), link, false); err != nil {
		t.Fatal(err)
	}
	if _, err := Content(link); err == nil {
		t.Error("Content follows a link")
	}
	must.WriteFile(t, "a.png", encode(t, "png", flag(16, 16)))
	if _, err := open(t.Context(), link, false); err == nil {
		t.Error("it opens another picture")
	}
}
