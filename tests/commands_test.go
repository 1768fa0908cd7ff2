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
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"caucus/internal/must"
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
trap 'stop; cat node* 2>/dev/null || true' EXIT
caucus() {
	set -- "${@/#LINK/${link:-}}"
	case $* in
	serve | serve\ --name\ ana) stop ;; # this is how one starts the next day
	serve*--with=) stop ;; # and this, a lab without its files
	serve\ titanic.csv\ --label\ Survived | serve\ students.csv* | serve\ reviews.csv*) stop ;; # and this, a node with other data
	aggregate) # the reader tries it with the demo, and then starts three apps in its place
		answers | command caucus aggregate 2>&1
		stop
		port=5000
		for app in knn forest svm; do flask --app $app run --port $((++port)); done
		answers | command caucus aggregate 2>&1
		return
		;;
	up* | serve*) ;;
	monitor*--no-follow) command caucus "$@"; return ;;
	monitor*) command caucus "$@" & return ;;
	aggregate* | export* | privacy\ *.*) command caucus "$@"; return ;; # these need no node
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
		elif [[ $* == *--join* || $* == up* ]]; then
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
answers() { printf '%s\n' localhost:500{1,2,3} 6.3 2.5 4.9 1.5; }
flask() {
	python3 -c "import flask" || { echo "this test needs Flask: pip install flask"; return 1; }
	python3 -m flask "$@" >/dev/null 2>&1 &
	curl --retry 60 --retry-delay 1 --retry-connrefused "localhost:${!#}/predict?feature0=5&feature1=3&feature2=1&feature3=1"
}
go() { shift 2; caucus "$@"; } # go run ./cmd/caucus: the program is built already
`

// beforeCommands has what other people have done before the reader of a document begins.
var beforeCommands = map[string]string{
	"docs/guides/prediction.md": `
cut -d, -f1,2 test.csv >sample.csv
cut -d, -f1,3- test.csv >new.csv
mkdir -p parts/year=2024
command caucus train titanic.csv --label Survived --model tree --save earlier.caucus
command caucus consensus earlier.caucus new.csv --save parts/year=2024/part.0.parquet
`,
	"docs/guides/evaluation.md": hospitals,
	"docs/guides/multi-site.md": hospitals,
	"docs/concepts/privacy.md":  hospitals,
}

const hospitals = "python3 make_data.py\n"

// wantedOutput has patterns that the output of a document's commands must match.
var wantedOutput = map[string][]string{"README.md": {
	`Caucus itself answers at localhost:5001, localhost:5002, localhost:5003`,
	`SVM says 1 \(versicolor\)\nConsensus Prediction: 1`, // the apps get no such note
	`--label "passed" --join`,
}, "docs/getting-started/quickstart.md": {
	`last_grade=70\nyes\n`,
}, "docs/getting-started/tutorial.md": {
	`join +tree joined`,
	`prediction +round \w+: the ensemble predicted setosa`,
	`repair +this node pulled 1 missed round`,
	`gossip +round \w+ of knn \(virginica\) came from \w+ by repair`,
	`Stopped the demo: knn, randforest, svm`,
	`muted +app is muted`,
	`app +flask +setosa +0%`,
}, "docs/guides/model-servers.md": {
	`Consensus Prediction: 1`,
	`2 of 3 predict versicolor, knn predicts virginica`,
}, "docs/guides/lending.md": {
	`bo voted through its model`,
}, "docs/guides/deployment.md": {
	`caucus_joined 1`,
}}

// withExactTables are the documents whose inputs are all in the project, so their commands must print the tables that
// they show.
var withExactTables = []string{
	"README.md", "docs/getting-started/quickstart.md", "docs/concepts/ensemble.md", "docs/concepts/privacy.md",
	"docs/guides/evaluation.md", "docs/guides/multi-site.md",
}

var commandBlock = regexp.MustCompile("(?s)```(sh|console)\n(.*?)```")

// commandsIn returns the script of a document, and the lines of the tables in its output.
func commandsIn(text string) (script string, tableLines []string) {
	for _, block := range commandBlock.FindAllStringSubmatch(text, -1) {
		for line := range strings.Lines(block[2]) {
			command, isTyped := strings.CutPrefix(line, "$ ")
			switch {
			case isTyped || block[1] == "sh":
				script += fmt.Sprintf("echo %s\n%s", quoted("> "+strings.TrimSpace(command)), command)
			case strings.HasPrefix(line, "  "):
				tableLines = append(tableLines, line)
			}
		}
	}
	return script, tableLines
}

func TestCommandsInTheManual(t *testing.T) {
	for _, tool := range []string{"bash", "curl"} {
		if _, err := exec.LookPath(tool); err != nil {
			t.Fatalf("this test needs %s: install it", tool)
		}
	}
	programs, err := program.Folder(t.TempDir())
	must.NoError(t, err)
	// The manual names the ports 5001 to 5003. In a network namespace, each document has them for itself.
	// Without one, as on a Mac, the documents take turns.
	hasNamespaces := exec.Command("unshare", "-rn", "ip", "link", "set", "lo", "up").Run() == nil
	if !hasNamespaces {
		needFreePorts(t, "5001", "5002", "5003")
	}
	t.Setenv("PATH", programs+string(os.PathListSeparator)+os.Getenv("PATH"))
	for document, text := range manual() {
		commands, tableLines := commandsIn(text)
		if commands == "" {
			continue
		}
		t.Run(document, func(t *testing.T) {
			if hasNamespaces {
				t.Parallel()
			}
			files := t.TempDir()
			writeFiles(t, files)
			drawFlowers(t, files)
			script := aroundCommands + beforeCommands[document] + commands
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
			for _, line := range tableLines {
				if slices.Contains(withExactTables, document) && !bytes.Contains(out, []byte(line)) {
					t.Errorf("the output lacks %q", line)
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
		must.NoError(t, cmp.Or(jpeg.Encode(&file, flower, nil), os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, file.Bytes(), 0o600)))
	}
}

// writeFiles writes the files that the commands name: made-up passengers, the examples, and two models.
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
	const header = "PassengerId,Survived,Pclass,Sex,Age,Fare\n"
	rows := titanic.String()
	half := strings.Index(rows[len(rows)/2:], "\n") + len(rows)/2 + 1
	models, err := zip.OpenReader("ml/onnx/testdata/models.zip")
	must.NoError(t, err)
	defer models.Close()
	model := func(name string) string {
		file, err := models.Open(name)
		must.NoError(t, err)
		content, err := io.ReadAll(file)
		must.NoError(t, err)
		return string(content)
	}
	example := func(name string) string { return string(must.Value(os.ReadFile("examples/" + name))) }
	must.NoError(t, os.Mkdir(filepath.Join(folder, "examples"), 0o700))
	for name, content := range map[string]string{
		"reviews.csv": "text,sentiment\n" + strings.Repeat("a great and clever film,positive\na dull and tedious plot,negative\n", 20),
		"titanic.csv": header + rows[:half], "new.csv": header + rows[half:], "test.csv": header + rows[half:],
		"credit.csv": "Id,Status,Class,Sex,Age,Income\n" + rows, "make_data.py": example("multi-site/make_data.py"),
		"knn.py": example("flask-apps/knn.py"), "forest.py": example("flask-apps/forest.py"),
		"svm.py": example("flask-apps/svm.py"), "wrong.py": example("flask-apps/wrong.py"),
		"forest.onnx": model("iris_forest.onnx"), "wines.json": model("xgboost_wine.json"),
		"students.csv": example("students.csv"), "examples/students.csv": example("students.csv"),
	} {
		must.WriteFile(t, filepath.Join(folder, name), content)
	}
}
