//go:build full || bench

package laptop_test

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/node/api"
	"caucus/tests/simulation"
	"caucus/tests/simulation/laptop"
)

// A lesson is a class whose students and phones reach only the teacher's tunnel. Everybody has the web UI open.
type lesson struct {
	*simulation.T
	teacher  *laptop.Laptop
	tunnel   *simulation.Tunnel
	students []*laptop.Laptop
	pages    []*page
	slowest  time.Duration // the longest time from a student's click until all pages showed her try
}

// usage is what has passed the tunnel, in both directions. What the teacher's node relays passes twice.
type usage struct{ requests, kilobytes int }

func (l *lesson) usage() usage {
	traffic := l.teacher.Traffic()
	return usage{l.tunnel.Requests(), int(traffic.Sent+traffic.Received) / 1000}
}

// measure plays a part of the lesson, and returns what it has used.
func (l *lesson) measure(what string, play func()) usage {
	before := l.usage()
	play()
	after := l.usage()
	used := usage{after.requests - before.requests, after.kilobytes - before.kilobytes}
	l.Logf("%-32s %6d requests %9d KB", what, used.requests, used.kilobytes)
	return used
}

func newLesson(t *simulation.T, rows int) *lesson {
	l := &lesson{T: t, teacher: laptop.New(t, "teacher")}
	l.teacher.MoveHome()
	l.tunnel = l.teacher.OpenTunnel(5001)
	table := filepath.Join(l.teacher.Home, "loans.csv")
	must.WriteFile(l, table, loans(rows))
	must.NoError(l, l.teacher.Serve(table, "--hand-out", "--model", "bayes"))
	l.pages = append(l.pages, openPage(t, l.teacher.Browser, l.teacher.URL, l.teacher.Password))
	time.Sleep(10 * time.Second)
	return l
}

// loans makes up a table with six numeric features, two categorical ones, and the target.
func loans(rows int) []byte {
	random, text := rand.New(rand.NewPCG(1, 2)), []byte("age,income,debt,rate,months,children,job,home,repaid\n")
	jobs, homes := []string{"office", "trade", "farm", "school", "none"}, []string{"rented", "owned", "family"}
	for range rows {
		age, income, debt, job := 18+random.IntN(60), random.NormFloat64(), random.NormFloat64(), random.IntN(len(jobs))
		repaid := "no"
		if income-debt+float64(age)/30-float64(job)/2+random.NormFloat64() > 0 {
			repaid = "yes"
		}
		text = fmt.Appendf(text, "%d,%.0f,%.0f,%.2f,%d,%d,%s,%s,%s\n", age, 3000+600*income, 9000+2000*debt,
			2+8*random.Float64(), 6+random.IntN(60), random.IntN(4), jobs[job], homes[random.IntN(len(homes))], repaid)
	}
	return text
}

// sendHome puts a host behind a router, 20 ms from the tunnel.
func (l *lesson) sendHome(h *simulation.Host) {
	h.MoveHome()
	l.Delay(h, l.tunnel.Server, 20*time.Millisecond)
	l.Delay(l.tunnel.Server, h, 20*time.Millisecond)
}

func (l *lesson) addStudents(n int) {
	team, err := l.teacher.API().Members(l.Context())
	must.NoError(l, err)
	for range n {
		student := laptop.New(l.T, fmt.Sprint("student", len(l.students)))
		l.sendHome(student.Host)
		next := time.After(10 * time.Second)
		must.NoError(l, student.Serve("--join", team.JoinLink, "--name", student.Name, "--model", "bayes"))
		l.students = append(l.students, student)
		l.pages = append(l.pages, openPage(l.T, student.Browser, student.URL, student.Password))
		<-next
	}
	time.Sleep(30 * time.Second)
}

func (l *lesson) addPhones(n int) {
	for i := range n {
		phone := l.NewHost(fmt.Sprint("phone", i))
		l.sendHome(phone)
		l.pages = append(l.pages, openPage(l.T, phone.Start(), l.tunnel.URL, ""))
		time.Sleep(2 * time.Second)
	}
}

// allTry lets one student after the other choose a new model in her web UI. Her first model was submission 1.
func (l *lesson) allTry(try int) {
	models := []api.Settings{{Model: new("logistic")}}
	for depth := 2; depth < 10; depth++ {
		models = append(models, api.Settings{Model: new("tree"), Params: &map[string]string{"max_depth": fmt.Sprint(depth)}})
	}
	for i, student := range l.students {
		clicked, changed := time.Now(), make(chan error, 1)
		go func() {
			_, err := laptop.Call[api.Setup](student, "PATCH /settings", models[(i+try)%len(models)])
			changed <- err
		}()
		isBehind := func(p *page) bool { return p.tries(student.Name) != try }
		for slices.ContainsFunc(l.pages, isBehind) && time.Since(clicked) < 25*time.Second {
			time.Sleep(100 * time.Millisecond)
		}
		l.slowest = max(l.slowest, time.Since(clicked))
		must.NoError(l, <-changed)
		time.Sleep(25*time.Second - time.Since(clicked))
	}
}

func (l *lesson) checkDelay() {
	l.Logf("each try was on all pages within %v", l.slowest)
	if l.slowest > 3*time.Second {
		l.Error("want 3 s at most")
	}
}

// TestASmallLesson is the quick version of TestAWholeLesson.
func TestASmallLesson(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		l := newLesson(t, 1000)
		for _, part := range []struct {
			what  string
			play  func()
			limit usage
		}{
			{"four students join", func() { l.addStudents(4) }, usage{16, 400}},
			{"two phones open the page", func() { l.addPhones(2) }, usage{20, 200}},
			{"each tries a model", func() { l.allTry(2) }, usage{8, 400}},
			{"five quiet minutes", func() { time.Sleep(5 * time.Minute) }, usage{0, 100}},
		} {
			if used := l.measure(part.what, part.play); used.requests > part.limit.requests || used.kilobytes > part.limit.kilobytes {
				t.Errorf("want at most %+v", part.limit)
			}
		}
		l.checkDelay()
	})
}
