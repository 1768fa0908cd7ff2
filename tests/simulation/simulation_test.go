package simulation_test

import (
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/tests/simulation"
)

// connect returns both ends of a connection from one new process to another.
func connect(t *simulation.T, from, to *simulation.Host) (near, far net.Conn, server *simulation.Process) {
	server = to.Start()
	l, err := server.Listen(":0")
	must.NoError(t, err)
	near, err = from.Start().Dial(t.Context(), &net.Dialer{}, fmt.Sprint(to.Address(), ":", l.Addr().(*net.TCPAddr).Port))
	must.NoError(t, err)
	far, _ = l.Accept()
	return near, far, server
}

// hears returns what a connection gets within an hour, and when.
func hears(c net.Conn) string {
	start, text := time.Now(), make([]byte, 100)
	c.SetReadDeadline(start.Add(time.Hour))
	n, err := c.Read(text)
	return fmt.Sprint(string(text[:n]), " ", err, " after ", time.Since(start))
}

func TestSimulatedNetworkDelaysAndPartitions(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		want := func(got, want string) {
			if t.Helper(); got != want {
				t.Errorf("got %s, want %s", got, want)
			}
		}
		ana, bo := t.NewHost("ana"), t.NewHost("bo")
		near, far, _ := connect(t, ana, bo)
		t.Delay(ana, bo, time.Second)
		io.WriteString(near, "slow")
		want(hears(far), "slow <nil> after 1s")

		t.CutOneWay(bo, ana)
		io.WriteString(far, "held")
		io.WriteString(near, "passes")
		want(hears(far), "passes <nil> after 1s")
		time.AfterFunc(time.Minute, func() { t.Mend(ana, bo) })
		want(hears(near), "held <nil> after 1m0s")
		want(fmt.Sprint(ana.Traffic(), bo.Traffic()), "{10 4 1} {4 10 0}")

		want(hears(near), " i/o timeout after 1h0m0s")
		t.Cut(ana, bo)
		want(hears(near), " read tcp: "+syscall.ETIMEDOUT.Error()+" after 3m0s")
	})
}

func TestHostBehindNATIsReachableOnlyByTunnel(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, guest := t.NewHost("ana"), t.Local.Client()
		ana.MoveHome()
		ana.Start().Serve(":5001", http.NotFoundHandler())
		tunnel := ana.OpenTunnel(5001)
		guest.Timeout = time.Minute
		if _, err := guest.Get(fmt.Sprint("http://", ana.Address(), ":5001")); !os.IsTimeout(err) {
			t.Errorf("without the tunnel: %v", err)
		}
		reply, err := guest.Get(tunnel.URL)
		must.NoError(t, err)
		defer reply.Body.Close()
		if reply.StatusCode != http.StatusNotFound || tunnel.Requests() != 1 {
			t.Errorf("%s, after %d requests", reply.Status, tunnel.Requests())
		}
	})
}

func TestAKilledProcessLeavesItsFilesAsTheyWere(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := t.NewHost("ana")
		near, _, p := connect(t, t.NewHost("bo"), ana)
		first, second := filepath.Join(ana.Home, "first"), filepath.Join(ana.Home, "second")
		ana.FillDisk(true)
		if err := p.Machine.Disk(first, nil); !errors.Is(err, syscall.ENOSPC) {
			t.Errorf("on a full disk: %v", err)
		}
		ana.FillDisk(false)
		ana.CrashAtWrite(1)
		p.Machine.Disk(first, []byte("written"))
		<-p.Killed()
		os.Rename(first, second) // simulate a program's clean-up after the kill
		p.RestoreFiles()
		files, _ := filepath.Glob(filepath.Join(ana.Home, "*"))
		if got := hears(near); got != " EOF after 0s" || len(files) != 1 || files[0] != first {
			t.Error(got, files)
		}
	})
}
