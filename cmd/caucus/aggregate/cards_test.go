package aggregate

import (
	"strings"
	"testing"

	"caucus/ml"
	"caucus/node/model/upstream/naming"
)

func TestIsIris(t *testing.T) {
	for _, c := range []struct {
		name, features, classes string
		want                    bool
	}{
		{"Kaggle's spelling", "SepalLengthCm SepalWidthCm PetalLengthCm PetalWidthCm", "Iris-setosa Iris-virginica", true},
		{"other names for the features", "a b c d", "setosa versicolor virginica", true},
		{"classes as indexes", "sepal_length sepal_width petal_length petal_width", "0 1 2", true},
		{"a NumPy array", "feature0 feature1 feature2 feature3", "0 1 2", true},
		{"a wider NumPy array", "feature0 feature1 feature2 feature3 feature4", "0 1 2", false},
		{"another table of that shape", "bill depth flipper mass", "0 1 2", false},
		{"regression on flowers", "sepal_length sepal_width petal_length", "", false},
	} {
		t.Run(c.name, func(t *testing.T) {
			card := ml.Card{Columns: naming.Columns(strings.Fields(c.features)), Labels: strings.Fields(c.classes)}
			if got := IsIris(card); got != c.want {
				t.Errorf("got %v", got)
			}
		})
	}
}
