//go:build full || bench

package laptop_test

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"caucus/cluster/identity"
	"caucus/internal/must"
	"caucus/node/addon/hiddentest"
	"caucus/node/api"
	"caucus/node/server"
	"caucus/tests/simulation"
	"caucus/tests/simulation/laptop"
)

func TestStudentsOwnTestKeepsTeachersLeaderboard(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		l := newLesson(t, 300)
		l.addStudents(2)
		student, lines := l.students[0], bytes.SplitAfter(loans(340), []byte("\n"))
		test := filepath.Join(student.Home, "test.csv")
		must.WriteFile(l, test, slices.Concat(slices.Delete(lines, 1, 301)...))
		must.NoError(l, student.Serve("--name", student.Name, "--test", test))
		time.Sleep(time.Minute)
		for i, p := range l.pages {
			if board := p.board.Load(); board == nil || !strings.HasPrefix(board.Keeper, "teacher") {
				t.Errorf("page %d shows %+v", i, board)
			}
		}
		if marks, err := laptop.Call[[]api.Marks](student, "GET /marks", nil); len(marks) != 1 || marks[0].Board.Rows != 40 {
			t.Errorf("her own marks are %+v, %v", marks, err)
		}
	})
}

func TestWebUIsKeepUpdatingAfterTeacherChangesModel(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		l := newLesson(t, 300)
		l.addStudents(2)
		l.addPhones(1)
		_, err := laptop.Call[api.Setup](l.teacher, "PATCH /settings", api.Settings{Model: new("tree")})
		must.NoError(l, err)
		time.Sleep(30 * time.Second)
		l.allTry(2)
		l.checkDelay()
	})
}

// Students at home probe rarely, and rely on the teacher's node.
func TestStudentsBehindTunnelDetectPartition(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		l := newLesson(t, 300)
		l.addStudents(4)
		await := func(viewer *laptop.Laptop, online int) {
			for start := time.Now(); time.Since(start) < 3*time.Minute; time.Sleep(time.Second) {
				team, _ := viewer.API().Members(t.Context())
				if len(slices.DeleteFunc(team.Members, func(m api.Member) bool { return m.State != api.Online })) == online {
					t.Logf("%s lists %d after %v", viewer.Name, online, time.Since(start))
					return
				}
			}
			t.Fatalf("%s does not list %d members as online", viewer.Name, online)
		}
		t.Cut(l.students[0].Host, l.tunnel.Server)
		await(l.students[1], 4)
		await(l.students[0], 1)
		t.Mend(l.students[0].Host, l.tunnel.Server)
		await(l.students[1], 5)
		await(l.students[0], 5)
	})
}

func TestGuestsGetALimitedNumberOfStreams(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		l := newLesson(t, 300)
		open := func() *http.Response {
			reply, err := t.Local.Client().Post(l.tunnel.URL+"/events/public", "", nil)
			must.NoError(t, err)
			t.Cleanup(func() { reply.Body.Close() })
			return reply
		}
		endsAtOnce := func(reply *http.Response) bool {
			time.AfterFunc(10*time.Second, func() { reply.Body.Close() })
			events, err := io.ReadAll(reply.Body)
			if !bytes.Contains(events, []byte("event:card")) || !bytes.Contains(events, []byte("event:board")) {
				t.Errorf("the guest gets %q", events)
			}
			return err == nil && bytes.Contains(events, []byte("event:end"))
		}
		first := open()
		for range server.MaxGuestStreams - 1 {
			open()
		}
		if !endsAtOnce(open()) {
			t.Error("one guest too many has a stream")
		}
		owner := openPage(t, l.teacher.Browser, l.teacher.URL, l.teacher.Password)
		if time.Sleep(time.Second); owner.board.Load() == nil {
			t.Error("the guests have shut out the owner")
		}
		first.Body.Close()
		time.Sleep(time.Second)
		if endsAtOnce(open()) {
			t.Error("a free stream is not used")
		}
	})
}

func TestTunnelErrorIsNotReportedAsInvalidLink(t *testing.T) {
	for _, c := range []struct {
		status             int
		header, body, want string
	}{
		{403, "ERR_NGROK_725", "", "account has reached its monthly limit"},
		{403, "", "ERR_NGROK_727", "account has reached its monthly limit"},
		{404, "ERR_NGROK_3200", "", "tunnel is offline"},
		{502, "ERR_NGROK_8012", "", "is not running"},
		{403, "", "This is for members", "link is not valid"},
	} {
		simulation.RunCase(t, c.header+c.body, func(t *simulation.T) {
			t.Local.Serve("127.0.0.1:80", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				w.Header().Set("Ngrok-Error-Code", c.header)
				http.Error(w, c.body, c.status)
			}))
			_, err := hiddentest.FetchHandOut(t.Context(), t.Local.Machine, identity.Link{URL: "http://localhost", Token: new(identity.Token)})
			if !strings.Contains(fmt.Sprint(err), c.want) {
				t.Errorf("got %v, want %q", err, c.want)
			}
		})
	}
}
