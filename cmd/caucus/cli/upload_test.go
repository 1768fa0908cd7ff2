package cli

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/node/api"
)

// paddedFlowers returns 100 labelled rows of 70 MB in all.
func paddedFlowers() string {
	var text strings.Builder
	text.WriteString("sepal_length,sepal_width,petal_length,petal_width,remark,species\n")
	for i := range 100 {
		fmt.Fprintf(&text, "5.01,3.41,1.%03d,0.21,%s,setosa\n", 300+i, strings.Repeat("x", 700<<10))
	}
	return text.String()
}

func TestLargeTableIsOneUploadFromAnyMachine(t *testing.T) {
	t.Parallel()
	l, rows := newLaptop(t).start("caucus", "serve"), paddedFlowers()
	c := api.NewClient(l.url, l.password)
	if e, err := c.Evaluate(t.Context(), api.TestTable{CSV: rows}); err != nil || e.Joint.Counted != 100 {
		t.Errorf("evaluating: %+v, %v", e.Joint, err)
	}
	l.want(200, `"rows":100`, "POST /evaluate/a.csv", rows, "Host", "ana.test")
	l.want(200, `"used":1`, "POST /labels/table/a.csv", "petal_length;species\n6,1;virginica\n", "Host", "ana.test")
	l.want(200, `"used":101`, "POST /labels/table/a.csv", "{}\n"+rows, "Host", "ana.test", "Content-Type", api.TestContentType)
	l.want(200, `"used":1,`, "POST /labels/undo", "")
}

func TestOversizedUploadIsRefusedAtItsStart(t *testing.T) {
	t.Parallel()
	l := newLaptop(t).start("caucus", "serve")
	for _, route := range []string{"/evaluate/a.csv", "/labels/table/a.csv"} {
		for password, want := range map[string]string{l.password: "the limit of 512 MB", "": "needs the password"} {
			connection, err := net.Dial("tcp", strings.TrimPrefix(l.url, "http://"))
			must.NoError(l, err)
			defer connection.Close()
			const head = "POST %s HTTP/1.1\r\nHost: ana.test\r\nAuthorization: Bearer %s\r\nContent-Length: %d\r\n\r\n"
			fmt.Fprintf(connection, head, route, password, api.MaxTest+1)
			go connection.Write(make([]byte, 1<<20)) // net/http reads a little before it replies
			must.NoError(l, connection.SetDeadline(time.Now().Add(time.Minute)))
			reply, err := http.ReadResponse(bufio.NewReader(connection), nil)
			must.NoError(l, err)
			if text, _ := io.ReadAll(reply.Body); !strings.Contains(string(text), want) {
				t.Errorf("%s: got %s, want %s", route, text, want)
			}
		}
	}
}

func TestLongSortedTableIsLabelledBySample(t *testing.T) {
	t.Parallel()
	var rows strings.Builder
	rows.WriteString("petal_length,species\n")
	for i := range 250_000 {
		fmt.Fprintf(&rows, "%d.%06d,%s\n", 1+i/200_000*5, i, []string{"setosa", "virginica"}[i/200_000])
	}
	l := newLaptop(t).start("caucus", "serve")
	l.want(200, "230000 of 250000 rows exceed", "POST /labels/table/a.csv", rows.String())
	stored, err := os.ReadFile(filepath.Join(l.home, "nodes", "node", "labels.jsonl"))
	must.NoError(l, err)
	if last := strings.Count(string(stored), "virginica"); last < 3600 || last > 4400 {
		t.Errorf("%d of 20,000 rows are from the last fifth of the table", last)
	}
}

func TestOversizedFileIsRefusedUnread(t *testing.T) {
	t.Parallel()
	l := newLaptop(t).start("caucus", "serve")
	path := filepath.Join(l.home, "large.csv")
	must.WriteFile(l, path, "")
	must.NoError(l, os.Truncate(path, api.MaxTest+1))
	for _, name := range []string{"evaluate", "label"} {
		command := exec.Command("caucus", name, path)
		command.Env = l.env
		if printed, err := command.CombinedOutput(); err == nil || !strings.Contains(string(printed), "the limit of 512 MB") {
			t.Errorf("%s: %v\n%s", name, err, printed)
		}
	}
}
