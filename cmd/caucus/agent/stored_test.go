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

	"caucus/internal/must"
	"caucus/node/api"
	"caucus/tests/simulation"
)

const storedReleases = "../../../tests/testdata"

func (p *person) readStored(release, file string) string {
	text, err := os.ReadFile(filepath.Join(storedReleases, release, file))
	must.NoError(p.T, err)
	return string(text)
}

// resumeStored starts a node that a release has stored, with its teammates offline. It also returns the lines of its table.
func resumeStored(t *simulation.T, release, name, table string) (p *person, lines []string) {
	p, lines = copyStored(t, release, name, table)
	return p.serve(), lines
}

// copyStored is resumeStored without the start.
func copyStored(t *simulation.T, release, name, table string) (p *person, lines []string) {
	p = newPerson(t, name)
	must.NoError(p.T, os.CopyFS(p.folder(), os.DirFS(filepath.Join(storedReleases, release, "state", "nodes", name))))
	nobody := t.Local.Serve(fmt.Sprint(t.Local.Address(), ":0"), http.NotFoundHandler())
	lines = strings.Split(strings.TrimSpace(p.readStored(release, table)), "\n")
	p.editState("members.json", `http://[\d.:]+`, nobody)
	p.editState("serve.yaml", table, p.write(table, lines))
	return p, lines
}

// editState replaces a pattern in a file of the state directory.
func (p *person) editState(file, pattern, with string) {
	path := filepath.Join(p.folder(), file)
	text, err := os.ReadFile(path)
	must.NoError(p.T, err)
	p.has(string(text), pattern)
	must.WriteFile(p.T, path, regexp.MustCompile(pattern).ReplaceAllLiteral(text, []byte(with)))
}

// wantStoredShares checks that dana's ensemble predicts what it did in a release.
func (p *person) wantStoredShares(release string) {
	p.Helper()
	var want api.Consensus
	must.NoError(p.T, json.Unmarshal([]byte(p.readStored(release, "dana.json")), &want))
	if got := replyOf[api.Consensus](p, "GET /consensus?mass=36&site=forest", ""); !maps.Equal(got.Shares, want.Shares) {
		p.Errorf("got %+v, want %+v", got, want)
	}
}

func TestAStoredAdministratorKeepsHerDecisions(t *testing.T) {
	for _, release := range []string{"0.9.0", "0.10.0", "0.11.0"} {
		simulation.RunCase(t, release, func(t *simulation.T) {
			dana, _ := resumeStored(t, release, "dana", "visits.csv")
			for range 2 { // the second start reads what this release has written
				dana.has(dana.send("GET /settings", ""),
					`"here":true`, `"members-only":true`, `"person":"keeper"`, `"drop":\["frames"\]`, `"trust":\["eli"\]`)
				dana.has(dana.send("GET /members", ""), `"admin":{[^}]*"dana"`, `"removals":\[[^\]]*"fay"`)
				dana.wantStoredShares(release)
				dana.serve()
			}
			dana.serve("--here=false").has(dana.send("GET /labels", ""), `"used":24`, `"withheld":24`)
		})
	}
}

func TestAStoredWeightFollowsARenamedMember(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		dana, _ := copyStored(t, "0.10.0", "dana", "visits.csv")
		dana.editState("members.json", `"eli"`, `"elias"`)
		dana.serve().has(dana.send("GET /members", ""), `"name":"elias"`)
		dana.wantStoredShares("0.10.0")
	})
}

func TestAStoredMemberCatchesUpOnAStoredRemoval(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		dana, _ := resumeStored(t, "0.10.0", "dana", "visits.csv")
		ida, _ := copyStored(t, "0.10.0", "ida", "ida.csv")
		ida.editState("members.json", `http://[\d.:]+`, dana.address())
		if *ida.link().Token == *dana.link().Token {
			t.Fatal("ida should have the old token")
		}
		ida.serve().until("ida has the new token", func() bool { return *ida.link().Token == *dana.link().Token })
		dana.eventually("GET /members", `"name":"ida"[^}]*"state":"online"`)
	})
}
