//go:build full

package web_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"caucus/internal/must"
	"caucus/ml/dataset"
	"caucus/ml/train"
	"caucus/node"
)

func tableOf(t *testing.T, csv string) *dataset.Dataset {
	t.Helper()
	table, err := dataset.Read(strings.NewReader(csv), dataset.Options{})
	must.NoError(t, err)
	return table
}

// flowers starts the team of the README: each member has seen one species. It takes no names, or three.
func flowers(t *testing.T, names ...string) (nodes []*node.Node) {
	t.Helper()
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	for i := range 3 {
		csv, err := os.ReadFile(fmt.Sprintf("../../../ml/dataset/data/flowers/laptop-%d.csv", i+1))
		must.NoError(t, err)
		c := member(t, tableOf(t, string(csv)), i)
		if names != nil {
			c.Name = names[i]
		}
		nodes = append(nodes, startNode(t, c, nodes))
	}
	return nodes
}

// texts is JavaScript for the sorted texts of some elements.
func texts(elements string) string {
	return fmt.Sprintf(`[...document.querySelectorAll(%q)].map((element) => element.textContent).sort().join()`, elements)
}

func TestMapStartsWithTopFeaturesAndAllClasses(t *testing.T) {
	nodes := flowers(t)
	p := open(t, nodes[0].URL())
	for _, n := range nodes {
		p.do(chromedp.Navigate(n.URL()))
		p.ready()
		p.wait(texts("#map-say .axis") + ` === "petal_length,petal_width"`)
		p.wait(`document.querySelectorAll("#map-say .region").length === 3 && document.querySelectorAll("#map-who .region").length === 3`)
	}
	p.clean()
}

func TestMapStartsWithTopFeaturesForKNNForestAndSVM(t *testing.T) {
	p := open(t, startNodes(t, dataset.Iris(), 1)[0].URL())
	for _, kind := range []string{"knn", "randforest", "svm"} {
		model, err := train.New(t.Context(), dataset.Iris(), train.Options{Kind: kind})
		must.NoError(t, err)
		p.do(chromedp.Navigate(startNode(t, node.Config{Model: model}, nil).URL()))
		p.ready()
		p.wait(texts("#map-say .axis") + ` === "petal_length,petal_width"`)
	}
}

// With the own values in the other eight columns, the whole map would have the own label.
func TestMapShowsAllClassesDespiteManyFeatures(t *testing.T) {
	var tables []*dataset.Dataset
	for k, label := range []string{"low", "middle", "high"} {
		csv := "a,b,c,d,e,f,g,h,i,j,label\n"
		for row := range 30 {
			for column := range 10 {
				csv += fmt.Sprintf("%d.5,", 20*k+row*(column+2)%13)
			}
			csv += label + "\n"
		}
		tables = append(tables, tableOf(t, csv))
	}
	p := open(t, startNodes(t, tables[0], 1, tables[1:]...)[0].WebUILink())
	p.wait(texts("#map-say .name") + ` === "high,low,middle"`)
	p.click("#map-say")
	p.see("#decided", "middle")
}

func TestMapPrefersNumericToCategoricalAxes(t *testing.T) {
	csv := "club,shoe,age,income,buys\n"
	for i := range 400 {
		age, income := i*7%41, i*11%37
		csv += fmt.Sprintf("%s,%d,%d,%d,%t\n", []string{"in", "out"}[i%2], i%13, age, income, age+income+24*(i%2) > 50)
	}
	p := open(t, startNodes(t, tableOf(t, csv), 1)[0].URL())
	p.ready()
	p.wait(texts("#map-say .axis") + ` === "age,income"`)
}

func TestMapShowsPredictionAtPointerOrKeyboardCursor(t *testing.T) {
	p := open(t, flowers(t)[2].URL())
	p.ready()
	p.eval(`((map, box = map.getBoundingClientRect()) => map.dispatchEvent(new MouseEvent("mousemove", {clientX: box.left, clientY: box.bottom})))(document.getElementById("map-say"))`)
	p.see("#map-say .tip", "species: setosa")
	p.see("#decided", "virginica")

	p.typeInto("#map-say", strings.Repeat(kb.ArrowUp+kb.ArrowRight, 12))
	p.see("#map-said", "species: versicolor")
	p.do(chromedp.KeyEvent(kb.Enter))
	p.see("#decided", "versicolor")
	p.ready()
	p.wait(`document.activeElement.id === "map-say"`)
	p.clean()
}

func TestMapShowsCategoricalAxes(t *testing.T) {
	passengers, err := dataset.Read(strings.NewReader("sex,deck,survived\n"+strings.Repeat("female,1,yes\nfemale,3,yes\nmale,1,no\nmale,3,no\nmale,2,no\n", 10)), dataset.Options{})
	must.NoError(t, err)
	p := open(t, startNodes(t, passengers, 2)[0].WebUILink())
	p.wait(`document.getElementById("map-x").selectedOptions[0]?.text === "sex"`) // the most important feature
	p.wait(`[...document.querySelectorAll("#map-area .tick")].map((tick) => tick.textContent).join() === "male,female,1,2,3"`)
	p.click("#map-area .big .region + .region")
	p.see("#decided", "survived: yes")
	p.see("#votes", "survived: yes")
	p.clean()
}

func TestMapMarkerCoversNoClassName(t *testing.T) {
	passengers, err := dataset.Read(strings.NewReader("sex,deck,survived\n"+strings.Repeat("female,A,yes\nfemale,B,yes\nmale,A,no\nmale,B,no\n", 10)), dataset.Options{})
	must.NoError(t, err)
	p := open(t, startNodes(t, passengers, 2)[0].WebUILink())
	p.see("#map-say", "survived: yes")
	for place, deck := range map[string]string{"75%": "A", "25%": "B"} { // the names are at 25%
		p.pick("#value-1", deck)
		p.predict()
		p.wait(`document.querySelector(".big .marker").style.top === "` + place + `"`)
		p.wait(`(() => {
			const marker = document.querySelector(".big .marker").getBoundingClientRect();
			return [...document.querySelectorAll(".big .name")].every((element) => {
				const name = element.getBoundingClientRect();
				return name.bottom <= marker.top || name.top >= marker.bottom || name.right <= marker.left || name.left >= marker.right;
			});
		})()`)
	}
	p.clean()
}
