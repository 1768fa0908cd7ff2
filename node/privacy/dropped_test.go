package privacy_test

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"
	"testing"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/state"
	"caucus/internal/must"
	"caucus/ml/centroids"
	"caucus/ml/dataset"
	"caucus/ml/train"
	"caucus/node/api"
	"caucus/node/model/lent"
	"caucus/node/team"
	"caucus/tests/simulation"
)

// people returns a file of 500 people. Without their names, it has 12 different rows.
func people() api.TestTable {
	csv := "name,weight,diagnosis\n"
	for i := range 500 {
		csv += fmt.Sprintf("Zebulon %d,%d,%s\n", i, 50+5*(i%12), []string{"well", "ill"}[i%12/6])
	}
	return api.TestTable{CSV: csv}
}

func TestLabelledRowsStayDistinctAfterColumnDrop(t *testing.T) {
	t.Parallel()
	for name, dropYesterday := range map[string][]string{"labelled before the drop": nil, "labelled after it": {"name"}} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			config := lab(t, "ana", patients(1, 60))
			config.Drop = dropYesterday
			yesterday := start(t, config)
			_, err := yesterday.owner.AddTable(t.Context(), people())
			must.NoError(t, err)
			has(t, yesterday.asOwner("POST /labels/share"), "200")
			must.NoError(t, yesterday.Close())

			config.Drop = []string{"name", "pulse"}
			ana, pupil := start(t, config), lab(t, "bo", patients(2, 60))
			pupil.LabelsFrom = []string{"ana"}
			bo := start(t, pupil, ana)
			for _, n := range []running{ana, bo} {
				eventually(t, `"labels":500`, func() any { return n.asOwner("GET /weights") })
			}

			// A second label for the same person is a correction. A label for another person adds a row.
			const file = `POST /labels/table {"csv": "name,weight,diagnosis\n%s,50,ill\n"}`
			has(t, ana.asOwner(fmt.Sprintf(file, "Zebulon 0")), `"ana":500`, `"used":500`)
			has(t, ana.asOwner(fmt.Sprintf(file, "Quillfeather")), `"ana":501`, `"used":501`)
			has(t, ana.asOwner("POST /labels/share"), `"shared":501`)
			must.NoError(t, bo.Close())
			lacks(t, newWitness(t, ana).askAll(), `Zebulon|Quillfeather|"id[0-9a-f]{24}`)
		})
	}
}

func TestDuplicateLabelledRowsInOneFileStayDistinct(t *testing.T) {
	simulation.Run(t, testDuplicateLabelledRowsInOneFileStayDistinct)
}

func testDuplicateLabelledRowsInOneFileStayDistinct(t *simulation.T) {
	nameless := api.TestTable{CSV: regexp.MustCompile(`(?m)^[^,]*,`).ReplaceAllString(people().CSV, "")}
	ana := start(t, lab(t, "ana", patients(1, 60)))
	for range 2 { // the second time adds nothing
		_, err := ana.owner.AddTable(t.Context(), nameless)
		must.NoError(t, err)
		eventually(t, `"labels":500`, func() any { return ana.asOwner("GET /weights") })
	}
	lacks(t, newWitness(t, ana).askAll(), `"id[0-9a-f]`)
}

// allThatIsTold returns what a member and a stranger get from a node with this table, of which it has labelled the
// first rows. Each such node is in a team with the same token, since the digest depends on that. It starts with a copy
// of one state folder, since the card's revision depends on the node's key.
func allThatIsTold(t *simulation.T, csv string, token identity.Token, stateRoot string) string {
	table, err := dataset.Read(strings.NewReader(csv), dataset.Options{Label: "diagnosis", Drop: []string{"hiv"}})
	must.NoError(t, err)
	c := lab(t, "ana", patients(1, 20))
	c.Model, err = train.New(t.Context(), table, train.Options{Kind: "tree"})
	must.NoError(t, err)
	c.Table, c.Groups, c.Drop, c.Token = table, centroids.FromDataset(table, 0, c.Model.Card()), table.Dropped, &token
	c.LentFile, err = lent.Encode(c.Model, "")
	must.NoError(t, err)
	must.NoError(t, os.CopyFS(c.StateRoot, os.DirFS(stateRoot)))
	ana := start(t, c)
	_, err = ana.owner.AddTable(t.Context(), api.TestTable{CSV: strings.Join(strings.SplitAfter(csv, "\n")[:1200], "")})
	must.NoError(t, err)
	has(t, ana.asOwner("POST /labels/share"), "200")
	eventually(t, "Evaluated on", func() any { return ana.asOwner("GET /evaluate") }) // /evaluate waits for the folds
	all := ana.stranger("GET /card") + ana.stranger("GET /predict?weight=70") + ana.stranger("GET /openapi.json")

	bo := newWitness(t, ana)
	other := bo.team.Await(t.Context(), func(v *team.View) bool { return v.Members[1].HasFolds() && v.Members[1].LabelsDigest.Rows > 0 }).Members[1]
	card, err := json.Marshal(other.Card)
	must.NoError(t, err)
	all += fmt.Sprint(string(card), other.LabelsDigest.Rows, other.LabelsDigest.Hash) // Sequence is a random number
	for _, topic := range []string{"labels", "copy"} {
		stream, err := bo.team.Cluster.Fetch(t.Context(), other.ID, cluster.Topic{Name: topic}, nil)
		must.NoError(t, err)
		answer, err := io.ReadAll(stream)
		must.NoError(t, err)
		stream.Close()
		all += string(answer)
	}
	return all
}

func testDroppedCellChangesNoSharedByte(t *simulation.T) {
	// The table is large enough that row hashes choose the held-out rows, and that only a sample of the labelled rows is
	// sent. The patient whose cell changes has a duplicate.
	rows := patients(1, 1) + patients(1, 3100) + patients(2, 3100)
	csv := "hiv," + header + "no," + strings.ReplaceAll(strings.TrimSpace(rows), "\n", "\nno,") + "\n"
	token := identity.NewToken()
	stateRoot := t.TempDir()
	folder, err := state.OpenFolder(stateRoot, "ana")
	must.NoError(t, err)
	must.NoError(t, folder.Close())
	healthy := allThatIsTold(t, csv, token, stateRoot)
	has(t, healthy, `"digest"`, `"summary"`, `"features"`)
	if ill := allThatIsTold(t, strings.Replace(csv, "\nno,", "\nyes,", 1), token, stateRoot); ill != healthy {
		at := 0
		for at < min(len(ill), len(healthy)) && ill[at] == healthy[at] {
			at++
		}
		t.Errorf("one cell changes %.200q\nto %.200q", healthy[max(0, at-100):], ill[max(0, at-100):])
	}
}

func TestTableDigestWithoutDropMatchesStoredCards(t *testing.T) {
	simulation.Run(t, testTableDigestWithoutDropMatchesStoredCards)
}

func testTableDigestWithoutDropMatchesStoredCards(t *simulation.T) {
	config := lab(t, "ana", patients(1, 60))
	config.Token = &identity.Token{1}
	bo := newWitness(t, start(t, config))
	other := bo.team.Await(t.Context(), func(v *team.View) bool { return v.Members[1].HasFolds() }).Members[1]
	if want := "4zul463ikmovydca"; other.Digest != want {
		t.Errorf("it is %s, and stored cards call this table %s", other.Digest, want)
	}
}
