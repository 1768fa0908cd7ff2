package cli

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"image"
	"image/png"
	"io"
	"mime/multipart"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parquet-go/parquet-go"

	"caucus/cluster/tunnel/tunneltest"
	"caucus/internal/must"
	"caucus/node/api"
)

// clicked is the program after a double click. Its browser prints the link, and its tunnel is a stand-in.
func clicked() {
	thisHost.PageTunnel = os.Getenv("STAND_IN")
	os.Exit(doubleClick(context.Background(), os.Args[1:], func(link string) { fmt.Println("Browser:", link) }))
}

// A laptop has a state folder, and runs one program at a time.
type laptop struct {
	*testing.T
	home, url, password string
	env                 []string
	program             *exec.Cmd
}

func newLaptop(t *testing.T, env ...string) *laptop {
	l := &laptop{T: t, home: t.TempDir()}
	l.env = slices.Concat(os.Environ(), []string{
		"HOME=" + l.home, "CAUCUS_STATE_DIR=" + l.home, "CAUCUS_NEARBY=false", "CAUCUS_LISTEN=127.0.0.1:0", "STAND_IN=127.0.0.1:1",
	}, env)
	t.Cleanup(l.kill)
	return l
}

// start runs a program until it shows its page.
func (l *laptop) start(command ...string) *laptop {
	l.Helper()
	log, err := os.Create(filepath.Join(l.home, "terminal"))
	must.NoError(l, err)
	defer log.Close()
	l.program = exec.Command(command[0], command[1:]...)
	l.program.Env, l.program.Dir, l.program.Stdout, l.program.Stderr = l.env, l.home, log, log
	must.NoError(l, l.program.Start())
	page := l.shows(`Page: (http://localhost:\d+)/#password=(\S+)\n`)
	l.url, l.password = page[1], page[2]
	return l
}

func (l *laptop) kill() {
	if l.program != nil {
		l.program.Process.Kill()
		l.program.Wait()
	}
	if text, _ := os.ReadFile(filepath.Join(l.home, "terminal")); bytes.Contains(text, []byte("DATA RACE")) {
		l.Errorf("%s", text[bytes.Index(text, []byte("DATA RACE")):])
	}
}

func (l *laptop) until(what string, isSo func() bool) {
	l.Helper()
	for end := time.Now().Add(time.Minute); !isSo(); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(end) {
			text, _ := os.ReadFile(filepath.Join(l.home, "terminal"))
			l.Fatalf("it never came: %s\n%s", what, text)
		}
	}
}

// shows waits until the terminal has a text.
func (l *laptop) shows(pattern string) (found []string) {
	l.Helper()
	l.until(pattern, func() bool {
		text, _ := os.ReadFile(filepath.Join(l.home, "terminal"))
		found = regexp.MustCompile(pattern).FindStringSubmatch(string(text))
		return found != nil
	})
	return found
}

// send sends a request such as "GET /settings" with the password. headers are pairs of a name and a value.
func (l *laptop) send(request string, body io.Reader, headers ...string) (status int, reply string) {
	method, path, _ := strings.Cut(request, " ")
	r, _ := http.NewRequest(method, l.url+path, body)
	r.Header.Set("Authorization", "Bearer "+l.password)
	for pair := range slices.Chunk(headers, 2) {
		r.Header.Set(pair[0], pair[1])
	}
	r.Host = cmp.Or(r.Header.Get("Host"), r.Host)
	got, err := http.DefaultClient.Do(r)
	if err != nil {
		return 0, err.Error()
	}
	defer got.Body.Close()
	text, _ := io.ReadAll(got.Body)
	return got.StatusCode, string(text)
}

// want sends a request, and checks the status and some words of its reply.
func (l *laptop) want(status int, words, request, body string, headers ...string) string {
	l.Helper()
	got, reply := l.send(request, strings.NewReader(body), headers...)
	if got != status || !strings.Contains(reply, words) {
		l.Fatalf("%s %.100s %v: got %d %s, want %d %s", request, body, headers, got, reply, status, words)
	}
	return reply
}

func replyOf[T any](l *laptop, request, body string) (reply T) {
	l.Helper()
	must.NoError(l, json.Unmarshal([]byte(l.want(200, "", request, body)), &reply))
	return reply
}

func (l *laptop) members() api.Members { return replyOf[api.Members](l, "GET /members", "") }

func ship(rows int) string {
	text := []byte("id,Age,Fare,Secret,Survived\n")
	for i := range rows {
		age := i * 37 % 71
		text = fmt.Appendf(text, "%d,%d,%d,%d,%s\n", i+1, age, i*i%97, i%5, map[bool]string{true: "yes", false: "no"}[age+i%7 < 30])
	}
	return string(text)
}

func TestOldModelServesWhileNewOneTrains(t *testing.T) {
	t.Parallel()
	l := newLaptop(t).start("caucus", "serve")
	l.want(200, "", "PUT /files/ship.csv", ship(5000))
	go l.send("PATCH /settings", strings.NewReader(`{"data":"ship.csv","model":"boost","params":{"max_iter":"10000","learning_rate":"0.001"}}`))
	l.until("progress", func() bool { return strings.Contains(l.want(200, "", "GET /settings", ""), `"what":"learning"`) })
	l.want(200, "setosa", "GET /consensus?features=5.1,3.5,1.4,0.2", "")
	l.want(423, "another change", "PATCH /settings", `{"model":"svm"}`)
	l.want(409, "is using ship.csv", "DELETE /files/ship.csv", "")
	l.kill()
	l.start("caucus", "serve").want(200, `"flowers":true`, "GET /settings", "")
}

func TestOnlyLocalRequestsCanChangeSettings(t *testing.T) {
	t.Parallel()
	standIn := tunneltest.Server{Address: "127.0.0.1:0"}
	standIn.Start(t)
	l := newLaptop(t, "STAND_IN="+standIn.Address, "CAUCUS_ALLOW_ORIGIN=*").start("clicked")
	l.want(200, "", "PUT /files/ship.csv", ship(50), "Origin", l.url)
	refused := func(l *laptop, headers ...string) {
		t.Helper()
		if reply := l.want(200, `"settings":{},"fixed":"A node can be changed only`, "GET /settings", "", headers...); strings.Contains(reply, "caucus serve") {
			t.Error(reply)
		}
		for _, request := range []string{"PATCH /settings", "GET /files", "PUT /files/a.csv", "GET /files/ship.csv", "DELETE /files/ship.csv"} {
			l.want(403, "only on its own machine", request, "{}", headers...)
			l.want(401, "password", request, "{}", append(headers, "Authorization", "")...)
		}
	}
	for _, header := range [][]string{
		{"Host", "ana.test"},
		{"Host", "localhost.ana.test"},
		{"Origin", "http://ana.test"},
		{"Origin", "http://localhost:1"},
		{"Origin", "null"},
		{"Forwarded", "for=a"},
		{"X-Forwarded-For", "127.0.0.1"},
		{"X-Real-IP", "127.0.0.1"},
		{"CF-Ray", "1"},
		{"Via", "1.1 a"},
	} {
		refused(l, header...)
	}
	l.want(401, "password", "GET /settings", "", "Authorization", "")

	l.want(200, `"tunnel":true`, "PATCH /settings", `{"tunnel":true}`)
	visitor := &laptop{T: t, url: l.shows(`can query (\S+)`)[1], password: l.password}
	visitor.want(200, "setosa", "GET /card", "")
	refused(visitor, "Host", strings.TrimPrefix(l.url, "http://"), "Origin", l.url)
	l.want(200, `"tunnel":false`, "PATCH /settings", `{"tunnel":false}`)
	if status, reply := visitor.send("GET /card", nil); status != 0 {
		t.Errorf("the tunnel is still open: %s", reply)
	}
}

func TestDemoAndTokenFileNodesRefuseSettingsChanges(t *testing.T) {
	t.Parallel()
	for words, command := range map[string][]string{"caucus up": {"caucus", "up", "--no-browser"}, "compose.yaml": {"caucus", "serve", "--token-file", "token"}} {
		l := newLaptop(t).start(command...)
		l.want(200, words, "GET /settings", "")
		l.want(403, words, "PATCH /settings", `{"model":"svm"}`)
		l.kill()
	}
}

// folderForm returns a folder with small pictures at these paths, and its header.
func folderForm(paths ...string) (body string, header []string) {
	var text bytes.Buffer
	form := multipart.NewWriter(&text)
	for i, path := range paths {
		file, _ := form.CreateFormFile(path, "x")
		picture := image.NewGray(image.Rect(0, 0, 16, 16))
		for j := range picture.Pix {
			picture.Pix[j] = byte(j * j * (i + 1))
		}
		png.Encode(file, picture)
	}
	form.Close()
	return text.String(), []string{"Content-Type", form.FormDataContentType()}
}

func TestUploadsAreAtomicAndRejectPathTraversal(t *testing.T) {
	t.Parallel()
	l := newLaptop(t).start("caucus", "serve")
	for _, name := range []string{"..", ".unfinished", "..%5Cx.csv", "C:x.csv", "ship.csv.", "a%00"} {
		l.want(400, "not a valid file name", "PUT /files/"+name, "a,b")
		l.want(400, "not a valid file name", "DELETE /files/"+name, "")
	}
	for _, path := range []string{"../1.png", "/1.png", `cat\..\..\1.png`, "cat/../../1.png", "", "cat/1.png"} {
		body, header := folderForm("cat/1.png", path)
		l.want(400, "", "PUT /files/pets", body, header...)
	}
	var paths []string
	for i := range 12 {
		paths = append(paths, fmt.Sprintf("cat/%d.png", i), fmt.Sprintf("dog/%d.png", i))
	}
	pets, header := folderForm(paths...)
	for _, cut := range []int{len(pets) / 2, strings.LastIndex(pets, "\r\n--")} {
		l.want(400, "again", "PUT /files/pets", pets[:cut], header...)
	}
	must.WriteFile(l, filepath.Join(l.home, "private.png"), "")
	l.want(200, "", "PUT /files/list.csv", "a,b\n1,2\n")
	l.want(400, "not uploaded", "PUT /files/list.csv", "file,label\n../../../private.png,cat\n")
	l.want(200, `"columns":["a","b"]`, "GET /files/list.csv", "")
	l.want(200, "", "DELETE /files/list.csv", "")
	pipes, pipesHeader := folderForm("12%22 pipe/1.png", "12%22 pipe/2.png", "5%2522/1.png", "5%2522/2.png")
	l.want(200, "", "PUT /files/pipes", pipes, pipesHeader...)
	l.want(200, `{"name":"12\" pipe","rows":2},{"name":"5%22","rows":2}`, "GET /files/pipes", "")
	l.want(200, "", "DELETE /files/pipes", "")
	large := strings.NewReader(strings.Repeat("1,2\n", 8<<20))
	if l.send("PUT /files/10:30.csv", large); large.Len() > 0 {
		t.Error("a refused upload is not read to its end, so Firefox does not show why")
	}

	slow, more := io.Pipe()
	defer more.Close()
	go l.send("PUT /files/ship.csv", slow)
	io.WriteString(more, ship(5000))
	halves := func() []string {
		found, _ := filepath.Glob(filepath.Join(l.home, "nodes", "node", "files", "*", "*", "ship.csv"))
		return found
	}
	l.until("half a file", func() bool { return halves() != nil })
	l.kill()
	if l.start("caucus", "serve").want(200, "[]", "GET /files", ""); halves() != nil {
		t.Errorf("%v is left", halves())
	}

	l.want(200, "", "PUT /files/pets", pets, header...)
	l.want(200, `"labels":[{"name":"cat","rows":12},{"name":"dog","rows":12}],"pictures":true`, "GET /files/pets", "")
	l.want(200, "the class of an image", "PATCH /settings", `{"data":"pets","model":"knn"}`)
	l.want(200, `"name":"PETS-2"`, "PUT /files/PETS", pets, header...)
	l.want(200, `"test":"PETS-2"`, "PATCH /settings", `{"test":"PETS-2"}`)
	l.want(200, `\npets`, "POST /table/pets", pets, header...)
	l.want(200, `"rows":24`, "POST /evaluate/pets", pets, header...)
	l.want(200, `"node"`, "POST /labels/table/pets", pets, header...)
	if stored, err := os.ReadFile(filepath.Join(l.home, "nodes", "node", "labels.jsonl")); err != nil || bytes.Contains(stored, []byte(".unfinished")) {
		t.Errorf("labelled images link to the deleted upload, or are missing: %v", err)
	}
	l.want(403, "only from this node's machine", "POST /table/pets", pets, append(header, "Via", "1.1 a")...)
}

func TestDoubleClickOpensWebUI(t *testing.T) {
	t.Parallel()
	l := newLaptop(t).start("clicked")
	link := "Browser: " + l.url + "/#password=" + l.password
	l.shows(regexp.QuoteMeta(link))
	second := exec.Command("clicked")
	second.Env = l.env
	if reported, err := second.CombinedOutput(); err != nil || !strings.Contains(string(reported), link) {
		t.Errorf("the second click: %v\n%s", err, reported)
	}

	taken, err := net.Listen("tcp", "127.0.0.1:0")
	must.NoError(l, err)
	defer taken.Close()
	failing := exec.Command("clicked")
	failing.Env = newLaptop(t, "CAUCUS_LISTEN="+taken.Addr().String()).env
	enter, _ := failing.StdinPipe()
	reported, _ := failing.StderrPipe()
	must.NoError(l, failing.Start())
	var text []byte
	for chunk := make([]byte, 1000); !bytes.Contains(text, []byte("Press Enter")); {
		n, err := reported.Read(chunk)
		must.NoError(l, err)
		text = append(text, chunk[:n]...)
	}
	if _, err := io.WriteString(enter, "\n"); err != nil || failing.Wait() == nil || !bytes.Contains(text, []byte("Error:")) {
		t.Errorf("%s: %v", text, err)
	}
}

func TestWebUIReadsParquetLocallyAndCSVRemotely(t *testing.T) {
	t.Parallel()
	type flower struct {
		Length  float64 `parquet:"petal_length"`
		Species string  `parquet:"species"`
	}
	var file bytes.Buffer
	l := newLaptop(t).start("caucus", "serve", "--token-file", "token") // the page cannot change a node with --token-file
	must.NoError(l, parquet.Write(&file, []flower{{1.4, "setosa"}, {6, "virginica"}}))
	l.want(200, `"csv":"petal_length,species\n1.4,setosa\n6,virginica\n"`, "POST /table/a:b.parquet", file.String())
	l.want(200, `"rows":2`, "POST /evaluate/a.parquet?label=species", file.String())
	for _, route := range []string{"POST /table/", "POST /evaluate/"} {
		l.want(400, "web UI of your own node", route+"a.parquet", file.String(), "Host", "ana.test")
		l.want(200, "setosa", route+"a.csv", "petal_length;species\n1,4;setosa\n", "Host", "ana.test")
		l.want(401, "password", route+"a.csv", "a,b", "Authorization", "")
	}
	if left, _ := filepath.Glob(filepath.Join(l.home, "nodes", "node", "files", "*", "*")); left != nil {
		t.Errorf("%v is left", left)
	}
}
