//go:build full

package web_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"caucus/cluster/identity"
	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/centroids"
	"caucus/ml/dataset"
	"caucus/ml/modeltest"
	"caucus/ml/train"
	"caucus/node"
	"caucus/node/nodetest"
)

func TestOwnerPredictsLabelsAndRemovesMember(t *testing.T) {
	nodes := startNodes(t, dataset.Iris(), 3)
	p := open(t, nodes[0].WebUILink())
	p.wait(`document.querySelectorAll("#members tbody tr").length === 3`)
	p.wait(`location.href === "` + nodes[0].URL() + `/"`) // the password is not for those who look at the screen

	p.enter("#value-2", "1.4")
	p.enter("#value-3", "0.2")
	p.predict()
	p.see("#decided", "setosa")
	p.wait(`document.querySelectorAll(".votes tbody tr").length === 3`)
	p.see("#answer .banner", "Confident prediction")

	p.click("#truth button")
	p.wait(`document.querySelector('#truth [aria-pressed="true"]')?.textContent === "setosa"`)
	p.see("#learning", "Labels given: "+nodes[0].Name()+" 1")
	p.see("#rounds", "All 3 predict setosa")

	p.ready()
	p.click(".big .plot")
	p.see("#decided", "versicolor")

	p.click("#to-team")
	p.eval(`document.querySelector("#members tbody tr:last-child").click()`) // find and click in one step: a member update replaces the row
	p.eval(`document.querySelector(".member-details button").click()`)
	p.click("#confirm .primary")
	p.see("#members-outcome", "is removed")
	p.wait(`document.querySelectorAll("#members tbody tr").length === 2`)
	p.clean()

	if err := nodes[0].Close(); err != nil {
		t.Error(err)
	}
	p.see("#trouble", "no connection")
}

func TestGuestPredictsWithoutOwnerControls(t *testing.T) {
	n := startNodes(t, dataset.Iris(), 1)[0]
	p := open(t, n.URL())
	p.click("#typical")
	p.see("#decided", "versicolor")
	p.click("#clear")
	p.enter("#value-2", "5.8") // the sepals are unknown
	p.enter("#value-3", "2.2")
	p.click("#ask")
	p.see("#decided", "virginica")
	p.wait(`!/team|member|only this/i.test(document.getElementById("ask-tab").innerText)`)
	p.see("#answer .likely", "virginica")
	p.ready()
	for _, part := range []string{"#invite", "#to-team", "#to-recent", "#truth button"} {
		p.wait(`!document.querySelector("` + part + `")?.checkVisibility()`)
	}
	p.click("#clear")
	p.click("#ask")
	p.see("#decided", "No prediction")
	p.see("#answer .summary", "This node abstains: no feature has a usable value.")
	p.wait(`!document.querySelector(".likely")`)
	p.clean()
}

func TestAbstentionIsNotShownAsAgreement(t *testing.T) {
	petals, err := dataset.Read(strings.NewReader("petal_length,species\n"+strings.Repeat("1.4,setosa\n4.5,versicolor\n5.8,virginica\n", 20)), dataset.Options{})
	must.NoError(t, err)
	p := open(t, startNodes(t, dataset.Iris(), 2, petals)[0].URL())
	p.click("#clear")
	p.enter("#value-3", "0.2") // petal_width, which the third model does not know
	p.click("#ask")
	p.see("#decided", "setosa")
	p.see("#answer .banner", "Not all members voted")
}

func TestMemberWithSimilarRowsHasMostWeight(t *testing.T) {
	small, large := lengths(t, 0), lengths(t, 100)
	p := open(t, startNodes(t, small, 1, large, large)[0].WebUILink())
	p.see("#decided", "long") // the page asks about typical values without a click
	p.wait(`document.querySelectorAll("#members tbody tr").length === 3`)
	p.see("#map-area", "Who has most weight")
	p.wait(`document.getElementById("map-x").selectedOptions[0].text === "length"`) // the most important feature

	p.enter("#value-0", "15") // is long for one, and short for those who only know 100 and more
	p.predict()
	p.see("#answer .asked", "length\u00a015") // the answer before it had the same summary
	p.see("#answer .summary", "1 of 3 predicts long")
	p.see("#answer .banner", "Confident prediction.") // the two others do not matter
	p.see("#answer .votes", "has similar rows")

	// The map has the values of all.
	p.wait(`[...document.querySelectorAll("#map-area .tick")].some((tick) => tick.textContent === "100")`)

	p.explain()
	p.see("#reasons", "Mostly because length is 15")
	p.see("#reasons tbody tr:nth-child(2)", "length 15")
	p.clean()
}

// shared is a model as caucus.share names it.
type shared struct{ ml.Model }

func (s shared) Card() ml.Card {
	card := s.Model.Card()
	card.Kind = "HistGradientBoostingClassifier"
	return card
}

func TestLongModelNameFitsMembersTable(t *testing.T) {
	nodes := startNodes(t, dataset.Iris(), 1)
	knn, err := train.New(t.Context(), dataset.Iris(), train.Options{Kind: "knn"})
	must.NoError(t, err)
	startNode(t, node.Config{Name: "emil", Model: shared{knn}}, nodes)
	p := open(t, nodes[0].WebUILink())
	p.wait(`document.querySelectorAll("#members tbody tr").length === 2`)
	p.click("#to-team")
	p.wait(`document.querySelector("#members table").getBoundingClientRect().right <= document.querySelector("#members").getBoundingClientRect().right + 1`)
	p.clean()
}

func TestBannerWarnsIfMostSimilarMemberIsOffline(t *testing.T) {
	nodes := startNodes(t, lengths(t, 0), 1, lengths(t, 100))
	p := open(t, nodes[0].WebUILink())
	p.wait(`document.querySelectorAll("#members tbody tr").length === 2`)
	p.click("#ask")
	p.wait(`document.querySelectorAll(".votes tbody tr").length === 2`)
	must.NoError(t, nodes[1].Close())
	p.see("#members-online", "1 of 2 online")
	p.enter("#value-0", "115")
	p.click("#ask")
	p.see("#answer .banner", "The member that was trained on similar rows is missing")
}

// lengths is a table of 40 rows. Those of usual length are long.
func lengths(t *testing.T, from int) *dataset.Dataset {
	t.Helper()
	csv := "length,width,kind\n"
	for i := range 40 {
		csv += fmt.Sprintf("%d,%d,%s\n", from+i/2, i%4, map[bool]string{true: "short", false: "long"}[i < 12])
	}
	table, err := dataset.Read(strings.NewReader(csv), dataset.Options{})
	must.NoError(t, err)
	return table
}

func TestUnneededVoteKeepsPredictionConfident(t *testing.T) {
	nodes := startNodes(t, dataset.Iris(), 3)
	model, err := train.New(t.Context(), dataset.Iris(), train.Options{Kind: "knn"})
	must.NoError(t, err)
	neverReady := modeltest.Before(model, func(ctx context.Context, _ []ml.Row) error {
		<-ctx.Done()
		return ctx.Err()
	})
	startNode(t, node.Config{Model: neverReady}, nodes)
	p := open(t, nodes[0].WebUILink())
	p.wait(`document.querySelectorAll("#members tbody tr").length === 4`)
	p.click("#ask")
	p.see("#answer .votes", "not needed")
	p.see("#answer .banner", "Confident prediction")
}

func TestLargeCSVIsPredictedCompletely(t *testing.T) {
	const rows = 6000 // more than one question has
	var csv strings.Builder
	csv.WriteString("plant,sepal_length,sepal_width,petal_length,petal_width\n")
	for i := range rows {
		fmt.Fprintf(&csv, "\"no. %d,\n left,\n below\",,,%.1f,%.1f\n", i, 1+float64(i%60)/10, 0.1+float64(i%25)/10)
	}
	p := open(t, startNodes(t, dataset.Iris(), 3)[0].URL())
	p.predictFile(csv.String())
	p.see("#scored .headline", "6,000 rows: ")
	p.see("#scored tbody", "no. ")

	answers := p.download("#download", "rows-answers.csv")
	table, err := dataset.Read(strings.NewReader(answers), dataset.Options{Label: "prediction"})
	must.NoError(t, err)
	if table.Len() != rows || len(table.Labels) != 3 {
		t.Errorf("the file has %d rows and the labels %v", table.Len(), table.Labels)
	}
	p.clean()
}

func TestEvaluationShowsScoresAndConfusionMatrix(t *testing.T) {
	p := open(t, startNodes(t, dataset.Iris(), 3)[0].WebUILink())
	p.click("#to-test")
	p.click("#test-title")
	p.enter("#column", "kind")
	p.evaluateFile("petal_length,petal_width,kind\n" + strings.Repeat("1.45,0.21,setosa\n4.41,1.32,versicolor\n4.42,1.33,virginica\n", 20))
	p.see("#tested .headline", ".")
	p.see(`#tested .scores [data-head="Accuracy"]`, "67")
	p.wait(`document.querySelector(".matrix tbody tr:last-child").textContent === "virginica0200"`)
	p.clean()
}

func TestTextFromTablesIsNeverHTML(t *testing.T) {
	const evil = `<img src=x onerror=alert(1)>`
	var csv strings.Builder
	fmt.Fprintln(&csv, evil+",size,kind")
	for i := range 60 {
		fmt.Fprintf(&csv, "%s%d,%d,%s%d\n", evil, i%2, i, evil, i%2)
	}
	table, err := dataset.Read(strings.NewReader(csv.String()), dataset.Options{Label: "kind"})
	must.NoError(t, err)
	p := open(t, startNodes(t, table, 2)[0].WebUILink())
	p.click("#ask")
	p.see("#decided", evil)
	p.see("#fields", evil)
	p.see("#rounds", evil)
	p.clean() // the image would be asked for, and not be there
}

// startNodes starts a team: the given number of nodes with the same table, and one for each other table.
func startNodes(t *testing.T, table *dataset.Dataset, count int, others ...*dataset.Dataset) (nodes []*node.Node) {
	t.Helper()
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	for i, table := range append(slices.Repeat([]*dataset.Dataset{table}, count), others...) {
		nodes = append(nodes, startNode(t, member(t, table, i), nodes))
	}
	return nodes
}

// member returns the settings of a team's i-th node. Each has another model.
func member(t *testing.T, table *dataset.Dataset, i int) node.Config {
	t.Helper()
	model, err := train.New(t.Context(), table, train.Options{Kind: "knn", Params: map[string]float64{"n_neighbors": float64(3 + 4*i)}})
	must.NoError(t, err)
	return node.Config{Model: model, Groups: centroids.FromDataset(table, 0, model.Card())}
}

// startNode starts a node that joins the last of some others.
func startNode(t *testing.T, c node.Config, others []*node.Node) *node.Node {
	t.Helper()
	if len(others) > 0 {
		c.Join = []identity.Link{nodetest.Link(t, others[len(others)-1])}
	}
	return nodetest.Start(t, c)
}

func trained(t *testing.T, table *dataset.Dataset, kind string) ml.Model {
	t.Helper()
	model, err := train.New(t.Context(), table, train.Options{Kind: kind})
	must.NoError(t, err)
	return model
}
