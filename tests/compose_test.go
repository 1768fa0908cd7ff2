//go:build compose

package tests

import (
	"context"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/node/api"
	"caucus/tests/proxy"
)

// TestCompose plays docker-compose.yml as users have it: the same files, on free ports.
func TestCompose(t *testing.T) {
	ports := freePorts(t, "knn", "randforest", "svm")
	environment := append(os.Environ(), "COMPOSE_PROJECT_NAME=caucus-test",
		"KNN_PORT="+ports["knn"], "RANDFOREST_PORT="+ports["randforest"], "SVM_PORT="+ports["svm"])
	compose := func(args ...string) string {
		t.Helper()
		cmd := exec.Command("docker", append([]string{"compose"}, args...)...)
		cmd.Env = environment
		out, err := cmd.CombinedOutput()
		t.Logf("docker compose %s: %v", strings.Join(args, " "), err)
		if err != nil {
			t.Fatalf("%s", out)
		}
		return strings.TrimSpace(string(out))
	}
	removeAll := func() { compose("--profile", "replicas", "down", "--volumes", "--remove-orphans") }
	removeAll()
	t.Cleanup(func() {
		if t.Failed() {
			cmd := exec.Command("docker", "compose", "--profile", "replicas", "logs", "--no-color", "--tail", "40")
			cmd.Env = environment
			out, _ := cmd.CombinedOutput()
			t.Logf("%s", out)
		}
		removeAll()
	})
	_ = exec.Command("docker", "image", "rm", "--force", "caucus:local").Run() // some versions fail if it is not there
	if exec.Command("docker", "image", "inspect", "caucus:local").Run() == nil {
		t.Fatal("the image caucus:local cannot be removed, so this is not the first start")
	}
	compose("up", "--wait", "--detach")

	// ask waits until a service answers with that status and number of votes.
	ask := func(service, status string, votes int) api.Consensus {
		t.Helper()
		row := api.Features{List: ml.Row{ml.Number(5.1), ml.Number(3.5), ml.Number(1.4), ml.Number(0.2)}}
		var last api.Consensus
		var err error
		for end := time.Now().Add(3 * time.Minute); time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
			last, err = api.NewClient("127.0.0.1:"+ports[service], "").Consensus(context.Background(), row, api.Options{})
			if err == nil && last.Status == status && last.Counted == votes && last.Label == "setosa" {
				t.Logf("%s: %s", service, last.Summary)
				return last
			}
		}
		t.Fatalf("%s does not answer %s with %d votes; last: %+v, %v", service, status, votes, last, err)
		return last
	}
	for service := range ports {
		ask(service, api.StatusOK, 3)
	}
	compose("exec", "-T", "knn", "/caucus", "privacy", "--data", "iris") // needs a folder for temporary files
	compose("kill", "svm")
	ask("knn", api.StatusPartial, 2)
	compose("start", "svm")
	ask("svm", api.StatusOK, 3)
	compose("stop", "svm") // the node says goodbye, so it does not count as missing
	ask("knn", api.StatusOK, 2)
	compose("down") // the next day, with the same volumes
	compose("up", "--wait", "--detach")
	for service := range ports {
		ask(service, api.StatusOK, 3)
	}

	setenv := func(variable string) { environment = append(environment, variable) }
	ports["outside"] = joinFromOutside(t, ports["knn"], compose, setenv)
	for service := range ports {
		ask(service, api.StatusOK, 4)
	}
	setenv("CAUCUS_TUNNEL=127.0.0.1:1") // no SSH server is there, but doctor shows that knn tries
	compose("up", "--wait", "--detach")
	if found := compose("exec", "-T", "knn", "/caucus", "doctor"); !strings.Contains(found, "no SSH server answers at") {
		t.Errorf("knn opens no tunnel: %s", found)
	}

	removeAll()
	const replicas = 8
	compose("up", "--wait", "--detach", "--scale", "replica="+strconv.Itoa(replicas), "replica")
	for i := 1; i <= replicas; i++ {
		service := "replica-" + strconv.Itoa(i)
		_, ports[service], _ = strings.Cut(compose("port", "--index", strconv.Itoa(i), "replica", "5001"), ":")
		ask(service, api.StatusOK, replicas)
	}

	// Two pairs start in separate networks, so that each resolves only its own addresses. Then they can reach each other.
	removeAll()
	const island = "caucus-test-island"
	_ = exec.Command("docker", "network", "rm", island).Run() // from an aborted run
	docker(t, "network", "create", island)
	t.Cleanup(func() {
		removeAll()
		docker(t, "network", "rm", island)
	})
	compose("up", "--no-start", "--scale", "replica=4", "replica")
	apart := strings.Fields(compose("ps", "--all", "--quiet", "replica"))[:2]
	for _, container := range apart {
		docker(t, "network", "disconnect", "caucus-test_default", container)
		docker(t, "network", "connect", "--alias", "replica", island, container)
	}
	compose("start", "replica")
	askReplicas := func(votes int) {
		t.Helper()
		for i := 1; i <= 4; i++ {
			service := "replica-" + strconv.Itoa(i)
			_, ports[service], _ = strings.Cut(compose("port", "--index", strconv.Itoa(i), "replica", "5001"), ":")
			ask(service, api.StatusOK, votes)
		}
	}
	askReplicas(2)
	time.Sleep(65 * time.Second) // beyond the first minute, in which replicas look for each other most often
	askReplicas(2)
	for _, container := range apart {
		docker(t, "network", "connect", "--alias", "replica", "caucus-test_default", container)
	}
	askReplicas(4)
}

// joinFromOutside restarts knn with the public URL of a forwarder, as ngrok is one, and starts a teammate on the host
// that joins by knn's invitation. It returns that teammate's port.
func joinFromOutside(t *testing.T, knnPort string, compose func(...string) string, setenv func(string)) (port string) {
	forward := proxy.To("http://127.0.0.1:"+knnPort, http.DefaultTransport)
	forward.ErrorLog = log.New(io.Discard, "", 0) // the teammate keeps calling after knn has stopped
	forwarder := httptest.NewServer(forward)
	t.Cleanup(forwarder.Close)
	setenv("CAUCUS_PUBLIC_URL=" + forwarder.URL)
	compose("up", "--wait", "--detach")
	invitation := compose("exec", "-T", "knn", "/caucus", "invite")
	if !strings.Contains(invitation, `--join "`+forwarder.URL+"/#join=") {
		t.Fatalf("the invitation does not lead to %s: %s", forwarder.URL, invitation)
	}

	home := t.TempDir()
	program := filepath.Join(home, "caucus")
	compose("cp", "knn:/caucus", program)
	port = freePorts(t, "outside")["outside"]
	teammate := exec.CommandContext(t.Context(), program, "serve", "--listen", "127.0.0.1:"+port, "--join", invitation)
	teammate.Env = []string{"HOME=" + home, "CAUCUS_STATE_DIR=" + home}
	teammate.Stdout = t.Output()
	teammate.Stderr = teammate.Stdout
	must.NoError(t, teammate.Start())
	t.Cleanup(func() { _ = teammate.Wait() }) // it is killed, which is an error
	return port
}

func docker(t *testing.T, args ...string) {
	t.Helper()
	if out, err := exec.Command("docker", args...).CombinedOutput(); err != nil {
		t.Fatalf("docker %s: %v: %s", strings.Join(args, " "), err, out)
	}
}

// freePorts returns a port for each service. They are below those that systems choose by themselves, so no
// connection takes one while the image is built or a service is stopped.
func freePorts(t *testing.T, services ...string) map[string]string {
	const first, last = 20001, 32767
	ports := map[string]string{}
	for port := first; len(ports) < len(services); port++ {
		l, err := net.Listen("tcp", "127.0.0.1:"+strconv.Itoa(port))
		if err == nil {
			_ = l.Close()
			ports[services[len(ports)]] = strconv.Itoa(port)
		} else if port >= last {
			t.Fatalf("too few free ports from %d to %d: %v", first, last, err)
		}
	}
	return ports
}
