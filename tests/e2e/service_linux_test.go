//go:build full || bench

package e2e

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	system "caucus/cluster/machine"
	"caucus/internal/must"
	"caucus/ml"
	"caucus/node/api"
)

// A request counts as accepted if the slow member's model server has seen its value.
func TestARollingRestartFailsNoAcceptedRequest(t *testing.T) {
	t.Parallel()
	nodes := []*node{newMachine(t).serve()}
	for range 2 {
		nodes = append(nodes, newMachine(t).serve("--join", nodes[0].invite))
	}
	var seen sync.Map
	slow := newMachine(t)
	app := slow.serve("--upstream", slowModelServer(t, slow.router, &seen), "--join", nodes[0].invite)
	answer(t, "ok 4/4", append(nodes, app)...)

	var next, completed atomic.Int64
	var clients sync.WaitGroup
	ctx, stopLoad := context.WithCancel(t.Context())
	defer clients.Wait()
	defer stopLoad()
	for i := range 12 {
		url := nodes[i%len(nodes)].URL
		clients.Go(func() {
			for ctx.Err() == nil {
				value := fmt.Sprintf("5.%04d1", next.Add(1))
				status, err := postRow(url, value)
				if _, isAccepted := seen.Load(value); status == http.StatusOK {
					completed.Add(1)
				} else if isAccepted || err == nil {
					t.Errorf("%s has failed a request: status %d, %v", url, status, err)
				}
				time.Sleep(time.Duration(i) * 10 * time.Millisecond)
			}
		})
	}
	for _, n := range nodes {
		before := completed.Load()
		waitFor(t, "the load runs", func() bool { return completed.Load() >= before+12 })
		if n.stop(syscall.SIGTERM); n.cmd.ProcessState.ExitCode() != 0 {
			t.Errorf("after SIGTERM: %v", n.cmd.ProcessState)
		}
		answer(t, "ok 4/4", n.machine.serve())
	}
	t.Logf("%d requests completed", completed.Load())
}

// slowModelServer serves an app for the flowers. It takes 2 s for the values of postRow, and notes them in seen.
func slowModelServer(t *testing.T, host string, seen *sync.Map) (url string) {
	listener, err := net.Listen("tcp", host+":0")
	must.NoError(t, err)
	t.Cleanup(func() { listener.Close() })
	go http.Serve(listener, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/predict" || !r.URL.Query().Has("feature0") {
			http.NotFound(w, r)
			return
		}
		if r.URL.Query().Get("feature3") == "0.21" {
			seen.Store(r.URL.Query().Get("feature0"), true)
			time.Sleep(2 * time.Second)
		}
		fmt.Fprint(w, `{"prediction": 0}`)
	}))
	return "http://" + listener.Addr().String()
}

// postRow uses POST, which Go's client does not retry.
func postRow(url, value string) (status int, err error) {
	body := `{"wait": "all", "timeout": "30s", "features": [` + value + `, 3.5, 1.4, 0.21]}`
	reply, err := http.Post(url+"/consensus", "application/json", strings.NewReader(body))
	if err != nil {
		return 0, err
	}
	defer reply.Body.Close()
	if _, err := io.Copy(io.Discard, reply.Body); err != nil {
		return 0, err
	}
	return reply.StatusCode, nil
}

func TestTwoMachinesWithOnlyIPv6(t *testing.T) {
	t.Parallel()
	a, b := newMachine(t), newMachine(t)
	sh(t, `
		ip -n AA addr flush dev eth0
		ip -n BB addr flush dev eth0
		ip -n AA link add six type veth peer name six netns BB
		ip -n AA addr add fd00:7::1/64 dev six nodad
		ip -n BB addr add fd00:7::2/64 dev six nodad
		ip -n AA link set six up
		ip -n BB link set six up`, "AA", a.name, "BB", b.name)
	ana := a.serve()
	if !strings.HasPrefix(ana.invite, "http://[fd00:7::1]:5001/") {
		t.Fatal("the link is", ana.invite)
	}
	bo := b.serve("--join", ana.invite)
	waitFor(t, "both are in", func() bool { return bo.output.find("(: 2 members)") != "" })
}

func TestTheSystemdUnit(t *testing.T) {
	t.Parallel()
	unit := filepath.Join(t.TempDir(), "caucus.service")
	write(t, unit, strings.ReplaceAll(read(t, "../../configs/systemd/caucus.service"), "/usr/local/bin/caucus", program))
	if out, err := exec.Command("systemd-analyze", "verify", unit).CombinedOutput(); err != nil || len(out) > 0 { // it only warns of an unknown key
		t.Errorf("systemd-analyze verify (Debian's package systemd): %v\n%s", err, out)
	}
	// The threshold is ten times the exposure.
	if out, err := exec.Command("systemd-analyze", "security", "--offline=true", "--threshold=17", unit).CombinedOutput(); err != nil {
		t.Errorf("the exposure is above 1.7: %v\n%s", err, out)
	}
}

// Behind nginx, every request seems to come from this machine.
func TestNginx(t *testing.T) {
	t.Parallel()
	site := read(t, "../../configs/nginx/caucus.conf")
	for name, c := range map[string]struct{ site, path string }{
		"as shipped":   {site, ""},
		"under a path": {strings.Replace(site, "location / {", "location /caucus/ {", 1), "/caucus"},
		"wrong host":   {strings.NewReplacer("Host $host", "Host localhost:5001", "proxy_set_header X-Forwarded-For", "#").Replace(site), ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server, second, third := newMachine(t), newMachine(t), newMachine(t)
			browser := server.nginx(c.site, second, third)
			url := "https://" + server.address + c.path
			knn := server.serve("--model", "knn", "--listen", "127.0.0.1:5001", "--public-url", url)
			knn.Client = api.NewClient(url, knn.Password).On(browser)
			svm := second.serve("--name", "svm", "--model", "svm", "--join", knn.invite)
			forest := third.serve("--model", "randforest", "--join", knn.invite)
			answer(t, "ok 3/3", knn, svm, forest)
			if found, err := knn.Doctor(t.Context()); err != nil || !found[0].OK {
				t.Errorf("doctor: %+v, %v", found, err)
			}
			large := api.Features{ByName: map[string]ml.Value{"note": ml.Text(strings.Repeat("x", 2<<20))}}
			if _, err := knn.Predict(t.Context(), large); strings.Contains(fmt.Sprint(err), "413") {
				t.Errorf("a request of 2 MB: %v", err)
			}
			row := "5.01,3.41,1.41,0.21," + strings.Repeat("x", 700<<10) + ",setosa\n"
			rows := api.TestTable{CSV: "sepal_length,sepal_width,petal_length,petal_width,remark,species\n" + strings.Repeat(row, 100)}
			if e, err := knn.Evaluate(t.Context(), rows); err != nil || e.Rows != 100 {
				t.Errorf("a test set of 70 MB: %d rows, %v", e.Rows, err)
			}

			stranger := api.NewClient(url, "").On(browser)
			if _, err := stranger.AddTable(t.Context(), rows); !strings.Contains(fmt.Sprint(err), "needs the password") {
				t.Errorf("a stranger's upload: %v", err)
			}
			if _, err := stranger.Predict(t.Context(), large); !strings.Contains(fmt.Sprint(err), "larger than 1 MB") {
				t.Errorf("a stranger's request of 2 MB: %v", err)
			}
			if members, err := stranger.Members(t.Context()); err == nil {
				t.Errorf("a stranger sees the members: %v", members)
			}
			if _, err := stranger.Remove(t.Context(), "svm"); err == nil {
				t.Error("a stranger removes a member")
			}
			answer(t, "ok 3/3", knn, svm)

			if _, err := knn.Remove(t.Context(), "svm"); err != nil {
				t.Fatal(err)
			}
			svm.stop(syscall.SIGKILL)
			svm = svm.machine.serve("--name", "svm", "--model", "svm")
			waitFor(t, "the others refuse the removed member", func() bool {
				found, err := svm.Doctor(t.Context())
				return err == nil && strings.Contains(fmt.Sprint(found), "your team has a new join link")
			})
			answer(t, "single 1/1", svm)
			svm.stop(syscall.SIGINT)
			svm = svm.machine.serve("--name", "svm", "--model", "svm", "--join", knn.invite)
			if svm.output.find("(NOT joined: this join link is no longer valid)") == "" {
				t.Error("a removed member joins with the old link")
			}
			answer(t, "ok 2/2", knn, forest)
		})
	}
}

// nginx serves a site with a new certificate, which m, its clients and the returned machine trust.
func (m *machine) nginx(site string, clients ...*machine) *system.Machine {
	m.t.Helper()
	if _, err := exec.LookPath("nginx"); err != nil {
		m.t.Fatal("this needs nginx (package nginx-light):", err)
	}
	browser := system.This()
	browser.Proxy, browser.TLS = nil, &tls.Config{RootCAs: m.writeCertificate()}
	for _, client := range append(clients, m) {
		client.env = append(client.env, "SSL_CERT_FILE="+filepath.Join(m.home, "fullchain.pem"))
	}
	file := filepath.Join(m.home, "nginx.conf")
	site = strings.ReplaceAll(site, "/etc/letsencrypt/live/caucus.example.org", m.home)
	write(m.t, file, fmt.Sprintf("daemon off; pid %s.pid; error_log stderr; events {}\nhttp {\n%s\n}", file, site))
	cmd := m.command("nginx", "-e", "stderr", "-c", file)
	cmd.Stderr = os.Stderr
	must.NoError(m.t, cmd.Start())
	m.t.Cleanup(func() {
		cmd.Process.Signal(syscall.SIGTERM)
		cmd.Wait()
	})
	return browser
}

func (m *machine) writeCertificate() *x509.CertPool {
	key, _ := ecdsa.GenerateKey(elliptic.P256(), rand.Reader) // never fails
	template := &x509.Certificate{IPAddresses: []net.IP{net.ParseIP(m.address)}, NotAfter: time.Now().Add(24 * time.Hour)}
	certificate, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	private, keyErr := x509.MarshalPKCS8PrivateKey(key)
	if err != nil || keyErr != nil {
		m.t.Fatal(err, keyErr)
	}
	chain := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate})
	write(m.t, filepath.Join(m.home, "fullchain.pem"), string(chain))
	write(m.t, filepath.Join(m.home, "privkey.pem"), string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private})))
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM(chain)
	return pool
}

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	must.NoError(t, err)
	return string(text)
}

func write(t *testing.T, path, text string) {
	t.Helper()
	must.NoError(t, os.WriteFile(path, []byte(text), 0o644))
}
