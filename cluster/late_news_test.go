package cluster

import (
	"math"
	"testing"
)

func TestLateNewsOfAModelChangeNothing(t *testing.T) {
	var k known
	for _, news := range []struct {
		what          string
		version, want uint32
	}{
		{"the first", 5000, 5000},
		{"after two changes", 5002, 5002},
		{"late", 5001, 5002},
		{"after a new start", 1234, 1234},
		{"after another start", math.MaxUint32, math.MaxUint32},
		{"after a change", 0, 0},
		{"late again", math.MaxUint32, 0},
	} {
		if k.hear(Member{Version: news.version}); k.Version != news.want {
			t.Errorf("%s: the version is %d, want %d", news.what, k.Version, news.want)
		}
	}
}
