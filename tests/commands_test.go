//go:build full && unix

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
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"caucus/tests/program"
)

// The manual shows commands in blocks that begin with ```sh, and behind a $ in those with ```console.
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
	serve*--with=) stop ;; # and this, a lab without its files
	up\ --data*) stop ;; # and this, another demo
	aggregate*) # the reader tries it with the demo, and then starts three apps in its place
		command caucus "$@" 2>&1
		stop
		type -P flask || { echo "this test needs Flask: apt-get install python3-flask"; return 1; }
		for port in 5001 5002 5003; do flask --app app run --port $port; done
		command caucus "$@" 2>&1
		return
		;;
	up* | serve*) ;;
	monitor*--no-follow) command caucus "$@"; return ;;
	monitor*) command caucus "$@" & return ;;
	export* | privacy*.caucus) command caucus "$@"; return ;; # these need no node
	weights\ --node\ knn) # the tutorial's reader sees the app get muted
		for _ in $(seq 600); do
			if command caucus members --node knn 2>&1 | grep muted >/dev/null; then break; fi
			sleep 0.1
		done
		command caucus "$@"
		return
		;;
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
		elif [[ $* == *--upstream*--join* || $* == up ]]; then
			if grep -q 'You are in' "node$nodes"; then return; fi
		elif [[ $* == 'serve --name tree' ]]; then # the tutorial's reader sees it catch up
			if command caucus monitor --node tree --no-follow 2>&1 | grep 'by repair' >/dev/null; then return; fi
		elif grep -q 'Ctrl-C' "node$nodes"; then return; fi
		sleep 0.1
	done
	echo "this node does not run: $*"
	cat "node$nodes"
	return 1
}
curl() { command curl --fail --silent --show-error "$@"; }
flask() {
	command flask "$@" >/dev/null 2>&1 &
	curl --retry 60 --retry-delay 1 --retry-connrefused "localhost:${!#}/predict?feature2=1"
}
go() { shift 2; caucus "$@"; } # go run ./cmd/caucus: the program is built already
`

// beforeCommands has what other people have done before the reader of a document begins.
var beforeCommands = map[string]string{
	"multi-site.md": `
head -n 100 new-patients.csv >south.csv
sed 2,100d new-patients.csv >west.csv
for clinic in south west; do
	caucus export $clinic.csv --label diagnosis --drop birthday --groups 20 --members-only --model linear --save $clinic.caucus
done
`,
	"model-servers.md": "caucus up\n",
	"batch-prediction.md": `
cut -d, -f1,2 test.csv >sample.csv
cut -d, -f1,3- labelled.csv | tee new.csv >test.csv
mkdir -p sales/year=2024
command caucus train titanic.csv --label Survived --model tree --save earlier.caucus
command caucus consensus earlier.caucus new.csv --save sales/year=2024/part.0.parquet
`,
}

// wantedOutput has patterns that the output of a document's commands must match.
var wantedOutput = map[string][]string{"README.md": {
	`Caucus itself answers at localhost:5001, localhost:5002, localhost:5003`,
	`localhost:5003 says 1 \(versicolor\)\nConsensus Prediction: 1`, // the apps get no such note
}, "docs/getting-started/tutorial.md": {
	`join +tree joined`,
	`prediction +round \w+: the ensemble predicted setosa`,
	`repair +this node pulled 1 missed round`,
	`gossip +round \w+ of knn \(virginica\) came from \w+ by repair`,
	`Stopped the demo: knn, randforest, svm`,
	`muted +app is muted`,
	`app +flask +setosa +0%`,
}, "docs/guides/model-servers.md": {
	`all 3 predict versicolor\n  NAME .*\n(  (knn|forest|svm) .*\n){3}`,
}}

const flaskApp = `import flask
app = flask.Flask(__name__)
app.add_url_rule("/predict", view_func=lambda: {"prediction": int(float(flask.request.args.get("feature2", 0)) > 2.5)})
`

func TestCommandsInTheManual(t *testing.T) {
	for _, tool := range []string{"bash", "curl"} {
		if _, err := exec.LookPath(tool); err != nil {
			t.Fatalf("this test needs %s: install it", tool)
		}
	}
	programs, err := program.Folder(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	// The manual names the ports 5001 to 5003. In a network namespace, each document has them for itself.
	// Without one, as on a Mac, the documents take turns.
	hasNamespaces := exec.Command("unshare", "-rn", "ip", "link", "set", "lo", "up").Run() == nil
	if !hasNamespaces {
		needFreePorts(t, "5001", "5002", "5003")
	}
	t.Setenv("PATH", programs+string(os.PathListSeparator)+os.Getenv("PATH"))
	for document, text := range manual() {
		var commands strings.Builder
		for _, block := range regexp.MustCompile("(?s)```(sh|console)\n(.*?)```").FindAllStringSubmatch(text, -1) {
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
			if hasNamespaces {
				t.Parallel()
			}
			files := t.TempDir()
			writeFiles(t, files)
			drawFlowers(t, files)
			script := aroundCommands + beforeCommands[filepath.Base(document)] + commands.String()
			run := exec.Command("bash", "-c", script)
			if hasNamespaces {
				run = exec.Command("unshare", "-rn", "bash", "-c", "ip link set lo up\n"+script)
			}
			run.Env = append(os.Environ(), "FILES="+files, "CAUCUS_STATE_DIR="+files+"/state")
			out, err := run.CombinedOutput()
			t.Logf("%s", out)
			if err != nil {
				t.Error(err)
			}
			for _, pattern := range wantedOutput[document] {
				if !regexp.MustCompile(pattern).Match(out) {
					t.Errorf("the output lacks %s", pattern)
				}
			}
		})
	}
}

func needFreePorts(t *testing.T, ports ...string) {
	for _, port := range ports {
		if conn, err := net.Dial("tcp", "localhost:"+port); err == nil {
			conn.Close()
			t.Fatalf("the commands of the manual need port %s: stop the program that has it, such as your own node", port)
		}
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
	wrongApp, err := os.ReadFile("examples/flask-apps/wrong.py")
	if err != nil {
		t.Fatal(err)
	}
	for name, content := range map[string]string{
		"reviews.csv": "text,sentiment\n" + strings.Repeat("a great and clever film,positive\na dull and tedious plot,negative\n", 20),
		"titanic.csv": header + rows[:half], "new.csv": header + rows[half:], "test.csv": header + rows[half:],
		"patients.csv": patients + rows[:half], "new-patients.csv": patients + rows[half:],
		"credit.csv": "Id,Status,Class,Sex,Age,Income\n" + rows,
		"app.py":     flaskApp, "wrong.py": string(wrongApp),
		"houses.csv": sold, "sold.csv": "area,rooms,town,price\n" + more,
		"labelled.csv": header + rows[half:], "forest.onnx": model("iris_forest.onnx"), "wines.json": model("xgboost_wine.json"),
	} {
		if err := os.WriteFile(filepath.Join(folder, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}
