package tests

import (
	"archive/zip"
	"bytes"
	"cmp"
	"fmt"
	"image"
	"image/color"
	"image/jpeg"
	"io"
	"math"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"
)

// The handbook shows commands in blocks that begin with ```sh, and behind a $ in those with ```console.
// Each document is a script: all its commands run one after the other, as they stand there, in a folder
// with the files that they name. A node goes on in the background.
const aroundCommands = `
set -eu
cd "$FILES"
export CAUCUS_NEARBY=false
nodes=0
stop() { kill $(jobs -p) 2>/dev/null || true; wait; }
trap stop EXIT
caucus() {
	set -- "${@/#LINK/${link:-}}"
	case $* in
	serve) stop ;; # this is how one starts the next day
	serve*--hand-out*) stop ;; # and this, another lesson
	up* | serve*) ;;
	*)
		if [ "$nodes" = 0 ]; then caucus up; fi
		command caucus "$@"
		return
		;;
	esac
	nodes=$((nodes + 1))
	command caucus "$@" >"node$nodes" 2>&1 &
	for _ in $(seq 600); do
		if [[ $* == *--hand-out* ]]; then
			if link=$(grep -o 'http://[^ "]*#join=[^ "]*' "node$nodes"); then return; fi
		elif grep -q 'Ctrl-C' "node$nodes"; then return; fi
		sleep 0.1
	done
	echo "this node does not run: $*"
	cat "node$nodes"
	return 1
}
curl() { command curl --fail --silent --show-error "$@"; }
go() { shift 2; caucus "$@"; } # go run ./cmd/caucus: the program is built already
`

func TestCommandsInTheHandbook(t *testing.T) {
	if _, err := exec.LookPath("bash"); err != nil || runtime.GOOS == "windows" {
		t.Skip("the commands need bash, and signals")
	}
	programs := t.TempDir()
	if out, err := exec.Command("go", "build", "-o", programs, "./cmd/caucus").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	t.Setenv("PATH", programs+string(os.PathListSeparator)+os.Getenv("PATH"))
	documents, _ := filepath.Glob("docs/*.md")
	for _, document := range append(documents, "README.md") {
		text, err := os.ReadFile(document)
		if err != nil {
			t.Fatal(err)
		}
		var commands strings.Builder
		for _, block := range regexp.MustCompile("(?s)```(sh|console)\n(.*?)```").FindAllStringSubmatch(string(text), -1) {
			for line := range strings.Lines(block[2]) {
				if line, isTyped := strings.CutPrefix(line, "$ "); isTyped || block[1] == "sh" {
					fmt.Fprintf(&commands, "echo %s\n%s", quoted("> "+strings.TrimSpace(line)), line)
				}
			}
		}
		if commands.Len() == 0 {
			continue
		}
		t.Run(filepath.Base(document), func(t *testing.T) {
			t.Parallel()
			files := t.TempDir()
			writeFiles(t, files)
			drawFlowers(t, files)
			script := aroundCommands + commands.String()
			run := exec.Command("bash", "-c", script)
			if exec.Command("unshare", "-rn", "true").Run() == nil { // a network of its own has all ports free
				run = exec.Command("unshare", "-rn", "bash", "-c", "ip link set lo up\n"+script)
			}
			run.Env = append(os.Environ(), "FILES="+files, "CAUCUS_STATE_DIR="+files+"/state")
			out, err := run.CombinedOutput()
			t.Logf("%s", out)
			if err != nil {
				t.Error(err)
			}
		})
	}
}

func quoted(s string) string { return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'" }

// drawFlowers draws the pictures that the commands name: roses are red, and tulips yellow.
func drawFlowers(t *testing.T, folder string) {
	paths := []string{"rose.jpg", "new/rose.jpg"}
	for i := range 10 {
		paths = append(paths, fmt.Sprintf("photos/rose/%d.jpg", i), fmt.Sprintf("photos/tulip/%d.jpg", i))
		paths = append(paths, fmt.Sprintf("test/rose/%d.jpg", i), fmt.Sprintf("test/tulip/%d.jpg", i))
	}
	for i, path := range paths {
		shade := color.RGBA{uint8(255 - 4*i), 0, 0, 255}
		if strings.Contains(path, "tulip") {
			shade.G = shade.R
		}
		var file bytes.Buffer
		path = filepath.Join(folder, path)
		flower := image.NewPaletted(image.Rect(0, 0, 32, 32), color.Palette{shade})
		if err := cmp.Or(jpeg.Encode(&file, flower, nil), os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, file.Bytes(), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
}

// writeFiles writes the files that the commands name: made-up passengers, patients and houses, and two models.
func writeFiles(t *testing.T, folder string) {
	var titanic strings.Builder
	random := rand.New(rand.NewPCG(1, 1))
	for i := range 400 {
		sex, survived := "male", 0
		if random.IntN(3) == 0 {
			sex, survived = "female", 1
		}
		if random.IntN(6) == 0 {
			survived = 1 - survived
		}
		fmt.Fprintf(&titanic, "%d,%d,%d,%s,%d,%.2f\n", i+1, survived, 1+random.IntN(3), sex, 1+random.IntN(70), 5+50*random.Float64())
	}
	var houses strings.Builder
	for i := range 600 {
		area, rooms, town := 30+random.IntN(130), 1+random.IntN(5), []string{"north", "south"}[i%2]
		price := 40_000 + 900*float64(area) + 2_000*float64(rooms) + 8_000*random.NormFloat64()
		fmt.Fprintf(&houses, "%d,%d,%s,%.0f\n", area, rooms, town, math.Round(price/100)*100)
		if i == 299 {
			houses.WriteByte(0) // here the second file begins
		}
	}
	sold, more, _ := strings.Cut("area,rooms,town,price\n"+houses.String(), "\x00")
	const header = "PassengerId,Survived,Pclass,Sex,Age,Fare\n"
	rows := titanic.String()
	half := strings.Index(rows[len(rows)/2:], "\n") + len(rows)/2 + 1
	const patients = "patient,diagnosis,ward,sex,age,birthday\n"
	models, err := zip.OpenReader("ml/onnx/testdata/models.zip")
	if err != nil {
		t.Fatal(err)
	}
	defer models.Close()
	model := func(name string) string {
		file, err := models.Open(name)
		if err != nil {
			t.Fatal(err)
		}
		content, err := io.ReadAll(file)
		if err != nil {
			t.Fatal(err)
		}
		return string(content)
	}
	if err := os.CopyFS(filepath.Join(folder, "docs/flowers"), os.DirFS("docs/flowers")); err != nil {
		t.Fatal(err)
	}
	for name, content := range map[string]string{
		"titanic.csv": header + rows[:half], "new.csv": header + rows[half:], "test.csv": header + rows[half:],
		"patients.csv": patients + rows[:half], "new-patients.csv": patients + rows[half:],
		"credit.csv": "Id,Status,Class,Sex,Age,Income\n" + rows,
		"houses.csv": sold, "sold.csv": "area,rooms,town,price\n" + more,
		"labelled.csv": header + rows[half:], "forest.onnx": model("iris_forest.onnx"), "wines.json": model("xgboost_wine.json"),
	} {
		if err := os.WriteFile(filepath.Join(folder, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

func TestLinksInTheHandbook(t *testing.T) {
	documents, _ := filepath.Glob("docs/*.md")
	for _, document := range append(documents, "README.md", "CHANGELOG.md") {
		for _, link := range regexp.MustCompile(`\]\(([\w./-]*)(?:#([\w-]+))?\)`).FindAllStringSubmatch(string(must(os.ReadFile(document))), -1) {
			path := filepath.Join(filepath.Dir(document), cmp.Or(link[1], filepath.Base(document)))
			text, err := os.ReadFile(path)
			heading := regexp.MustCompile(`(?im)^#+ ` + strings.ReplaceAll(link[2], "-", `\W+`) + `\W*$`)
			if err != nil || link[2] != "" && !heading.Match(text) {
				t.Errorf("%s has a link that leads nowhere: %s", document, link[0])
			}
		}
	}
}

func TestTheReadmeBeginsWithTheWaysToUseIt(t *testing.T) {
	lines := strings.SplitAfter(string(must(os.ReadFile("README.md"))), "\n")
	beginning := strings.Join(lines[:min(60, len(lines))], "")
	for _, way := range []string{
		"go run ./cmd/caucus up", "go test ./...", "docker compose up", "--join", "curl", "/consensus", "ngrok", "Flask", "caucus aggregate",
	} {
		if !strings.Contains(beginning, way) {
			t.Errorf("its first 60 lines do not say %q", way)
		}
	}
}
