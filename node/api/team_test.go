package api_test

import (
	"strings"
	"testing"

	"caucus/node/api"
)

func TestNewKindSuggestsLeastUsedModelKind(t *testing.T) {
	for kinds, want := range map[string]string{"knn": "randforest", "randforest knn": "boost", "randforest boost auto linear randforest": "boost"} {
		var members []api.Member
		for kind := range strings.FieldsSeq(kinds) {
			members = append(members, api.Member{Model: kind})
		}
		if got := api.NewKind(members); got != want {
			t.Errorf("beside %s: %s, want %s", kinds, got, want)
		}
	}
}
