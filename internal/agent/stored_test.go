package agent_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"caucus/node/api"
	"caucus/tests/simulation"
)

const storedReleases = "../../tests/testdata"

func (p *person) readStored(release, file string) string {
	text, err := os.ReadFile(filepath.Join(storedReleases, release, file))
	p.check(err)
	return string(text)
}

// resumeStored starts a node that a release has stored, with its teammates offline. It also returns the lines of its table.
func resumeStored(t *simulation.T, release, name, table string) (p *person, lines []string) {
	p = newPerson(t, name)
	folder := filepath.Join("state", "nodes", name)
	p.check(os.CopyFS(p.folder(), os.DirFS(filepath.Join(storedReleases, release, folder))))
	replace := func(file, pattern, with string) {
		text := regexp.MustCompile(pattern).ReplaceAllLiteralString(p.readStored(release, filepath.Join(folder, file)), with)
		p.check(os.WriteFile(filepath.Join(p.folder(), file), []byte(text), 0o600))
	}
	nobody := t.Local.Serve(fmt.Sprint(t.Local.Address(), ":80"), http.NotFoundHandler())
	lines = strings.Split(strings.TrimSpace(p.readStored(release, table)), "\n")
	replace("members.json", `http://[\d.:]+`, nobody)
	replace("serve.yaml", table, p.write(table, lines))
	return p.serve(), lines
}

func TestAdministratorStateOfRelease090SurvivesUpgrade(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		dana, _ := resumeStored(t, "0.9.0", "dana", "visits.csv")
		var want api.Consensus
		dana.check(json.Unmarshal([]byte(dana.readStored("0.9.0", "dana.json")), &want))
		for range 2 { // the second start reads what this release has written
			dana.has(dana.send("GET /settings", ""),
				`"here":true`, `"members-only":true`, `"person":"keeper"`, `"drop":\["frames"\]`, `"trust":\["eli"\]`)
			dana.has(dana.send("GET /members", ""), `"admin":{[^}]*"dana"`, `"removals":\[[^\]]*"fay"`)
			got := replyOf[api.Consensus](dana, "GET /consensus?mass=36&site=forest", "")
			if !maps.Equal(got.Shares, want.Shares) {
				t.Errorf("got %+v, want %+v", got, want)
			}
			dana.serve()
		}
		dana.serve("--here=false").has(dana.send("GET /labels", ""), `"used":24`, `"withheld":24`)
	})
}
