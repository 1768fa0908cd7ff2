package labels

import (
	"encoding/json"
	"maps"
	"strings"
	"testing"

	"caucus/ml"
)

func TestLabelledRowsKeepOriginalsAndKeys(t *testing.T) {
	row := Row{Label: "yes", Features: map[string]ml.Value{
		"zip": ml.ParseCell("01067"), "owner": ml.ParseCell("false"), "region": ml.Value{}.WithOriginal("NA"),
	}}
	if want := `{"owner":"false","zip":1067}`; row.Key() != want {
		t.Errorf("the key is %s, and was %s in 0.7.0", row.Key(), want)
	}
	var received Row
	sent, _ := json.Marshal(row.Pack().unpack())
	if err := json.Unmarshal(sent, &received); err != nil || !maps.Equal(received.Features, row.Features) {
		t.Errorf("%s is read as %#v, %v", sent, received, err)
	}
	sent, _ = json.Marshal(without([]Packed{row.Pack()}, []string{"zip", "region"})[0].unpack())
	if strings.Contains(string(sent), "1067") || strings.Contains(string(sent), "NA") {
		t.Errorf("a dropped column is sent: %s", sent)
	}
}
