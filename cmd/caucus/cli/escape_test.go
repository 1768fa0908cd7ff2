package cli

import (
	"bytes"
	"image"
	"image/png"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"unicode"

	"caucus/cluster/identity"
	"caucus/internal/must"
	"caucus/ml/centroids"
	"caucus/ml/dataset"
	"caucus/ml/train"
	"caucus/node"
	"caucus/node/nodetest"
)

// codes clear the screen in two ways, and begin a title for the window. Then they try to add a line.
const codes = "\x1b[2J\u009b2J\x1b]title\a\nforged"

func startNode(t *testing.T, name string, table *dataset.Dataset, join ...identity.Link) *node.Node {
	model := must.Value(train.New(t.Context(), table, train.Options{Kind: "tree"}))
	return nodetest.Start(t, node.Config{
		Name: name, Model: model, Table: table, Groups: centroids.FromDataset(table, 0, model.Card()), Join: join,
		Version: version(),
	})
}

// printsNoCodes runs commands. Each must show the text around the codes.
func printsNoCodes(t *testing.T, commands ...string) {
	for _, command := range commands {
		out, _ := exec.Command("caucus", append(strings.Fields(command), "--node", "ana")...).CombinedOutput()
		isCode := func(r rune) bool { return unicode.IsControl(r) && r != '\n' && r != '\t' }
		addsLine := bytes.Contains(out, []byte("\nforged")) && !strings.HasPrefix(command, "consensus new") // CSV quotes a line break
		if bytes.ContainsFunc(out, isCode) || addsLine || !bytes.Contains(out, []byte("title")) {
			t.Errorf("caucus %s prints %q", command, out)
		}
	}
}

func TestNoEscapeCodeOfATeammateIsPrinted(t *testing.T) {
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	t.Chdir(t.TempDir())
	read := func(header, rows string) *dataset.Dataset {
		return must.Value(dataset.Read(strings.NewReader(header+strings.Repeat(rows, 10)), dataset.Options{Label: "kind"}))
	}
	ana := startNode(t, "ana", read("size,colour,kind\n", "1,red,small\n2,blue,small\n5,red,middle\n6,blue,middle\n"))
	odd := strings.ReplaceAll("1,red,3,small\n5,blue,4,middle\n90,\"pink*\",5,\"large*\"\n95,\"pink*\",6,\"large*\"\n", "*", codes)
	startNode(t, "bo", read("size,colour,\"age"+codes+"\",kind\n", odd), must.Value(identity.ParseLink(ana.JoinLink())))
	putFile(t, "new.csv", "size,colour\n92,\n")
	printsNoCodes(t, "consensus size=92 --why", "consensus size=92 --json", "compare", "compare --json",
		"label size=1 --answer none", "consensus new.csv --probabilities")
}

func TestACellCannotForgeTextInAReport(t *testing.T) {
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	t.Chdir(t.TempDir())
	text := "size,colour*,kind*\n" + strings.Repeat("1,red*,small*\n2,red*,small*\n9,blue*,large*\n", 20) + "5,pink*,rare*\n"
	putFile(t, "odd.csv", regexp.MustCompile(`(\w+)\*`).ReplaceAllString(text, `"${1}`+codes+`"`))
	startNode(t, "ana", must.Value(dataset.Open("odd.csv", dataset.Options{})))
	printsNoCodes(t, "privacy", "privacy odd.csv --model tree", "predict size=1", "evaluate odd.csv --save report.html")
	must.Value(exec.Command("caucus", "privacy", "--save", "sheet.html").Output())
	for _, name := range []string{"report.html", "sheet.html"} {
		if page := must.Value(os.ReadFile(name)); bytes.ContainsAny(page, "\x1b\u009b\a") || !bytes.Contains(page, []byte("forged")) {
			t.Errorf("%s has %q", name, page)
		}
	}
}

// startPhotoNode starts the node "ana" on the folder "photos", in a new working directory. It also writes pictures at more.
func startPhotoNode(t *testing.T, more ...string) {
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	t.Chdir(t.TempDir())
	for i, path := range append([]string{"photos/day/1.png", "photos/day/2.png", "photos/night/1.png", "photos/night/2.png"}, more...) {
		shade, file := image.NewGray(image.Rect(0, 0, 32, 32)), new(bytes.Buffer)
		shade.Pix = bytes.Repeat([]byte{byte(250 - 50*i)}, len(shade.Pix))
		must.NoError(t, png.Encode(file, shade), os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, file.Bytes(), 0o600))
	}
	startNode(t, "ana", must.Value(dataset.Open("photos", dataset.Options{})))
}

func TestEscapeCodesInImageFileNameAreNotPrinted(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("no file can have such a name")
	}
	startPhotoNode(t, "new/"+codes+".png")
	printsNoCodes(t, "consensus new")
}
