package rowmatch_test

import (
	"fmt"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/rowmatch"
)

// These values are in the files and messages of released versions. Never update them.
func TestStoredAndSentKeysKeepTheirValues(t *testing.T) {
	csv := "Size,colour,y\n7.50,Red,1\n7.5,red,1\nNA,blue,0\n"
	numbers := []float64{1, 1, 0}
	for i := range 200 {
		y := i * i * i % 211 % 3
		csv += fmt.Sprintf("%d,blue,%d\n", i%9, y)
		numbers = append(numbers, float64(y))
	}
	d, err := dataset.Read(strings.NewReader(csv), dataset.Options{Label: "y"})
	must.NoError(t, err)
	check := func(format string, key any, want string) {
		t.Helper()
		if got := fmt.Sprintf(format, key); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	row, order := ml.Row{ml.Number(7.5), ml.Text("Red")}, rowmatch.OrderDigest(d.Labels, d.Y, nil)
	cells := [][]uint32{{rowmatch.CellHash("7.50")}, {rowmatch.CellHash("Red")}}
	check("%x", d.Keys()[:3], "[b7448523904f75cd b69352ce5685f71d e922fbfb84374c70]") // FileHashes and ShuffleKeys
	check("%x", rowmatch.ShuffleKeys([]uint64{rowmatch.ValueHash(row, "1")}), "[563a339b4882272e]")
	check("%x", rowmatch.Fingerprint([]float64{7.5, 0}, []string{"red"}), "1e8f5a0c")
	check("%x", cells, "[[7061db0c] [71de7137]]")
	check("%x", rowmatch.RowKeys(1, cells...), "[1875ac9005ce9897]")
	check("%x", rowmatch.PrintedHash(row), "a1ab39e48f31e14b")
	check("%s", rowmatch.FeatureKey(map[string]ml.Value{"b": row[0], "a": row[1]}), `{"a":"Red","b":7.5}`)
	check("%x", rowmatch.ShortHash([]byte("{}")), "44136fa355b3678a")
	check("%s", rowmatch.SecretID([]byte("secret"), "{}", 2), "iddf03e2b9f909b1fd398c67e8")
	check("%x", rowmatch.TableDigest(d.Keys()), "057841dc90d01e9b553b9d26dccec26627c8144f1eaf3b47f642eb08ed1d67f5")
	check("%x", order, "34ba3bec47b08ece269ba83d3b2307fb4d6c24b67de123260534a5ec6a7c70cb")
	check("%x", rowmatch.OrderDigest(nil, nil, numbers), "df4aa6cfaf0c070903813210835139862b04727bf0dc1c0fdfc40590e36b06f4")
	check("%s", rowmatch.ColumnDigest(d, d.Columns, []string{"size", "Colour"}, order, "ana"), "0c5d9236fae59331114d9110")
}
