package node_test

import (
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/node/addon/pack"
	"caucus/node/api"
	"caucus/tests/simulation"
)

func TestMemberWithOtherCodesCountsOnlyIfTrusted(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		trust  []string
		voters int
	}{
		"by default": {nil, 1},
		"trusted":    {[]string{"bo"}, 2},
	} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			ana := lending(t, owner(t, "ana", patients(60, 1, "0", "1")))
			ana.Trust = c.trust
			n := runAll(t, t.TempDir(), ana, lending(t, owner(t, "bo", patients(200, 2, "1", "2"))))[0]
			eventually(t, "1", func() string { return lentModels(t, n)()[:1] })
			for _, options := range []string{"for=me", "for=anyone", "method=majority", "weights=bo=5"} {
				if got := reply(t, n, "sugar=8&"+options).Counted; got != c.voters {
					t.Errorf("%s: %d voted", options, got)
				}
			}
			bo := n.Members(t.Context()).Members[1]
			if bo.State != api.Online || bo.Excluded != (c.trust == nil) {
				t.Errorf("%+v", bo)
			}
			quorum := get(n, "/consensus?sugar=8&quorum=2")
			if strings.Contains(quorum, "the quorum is 2: bo (excluded: its classes are 1, 2") != (c.trust == nil) {
				t.Error(quorum)
			}

			packed, err := clientOf(n).Pack(t.Context())
			must.NoError(t, err)
			model, err := pack.Read(packed.File)
			must.NoError(t, err)
			if got := len(model.View().Voters); got != c.voters {
				t.Errorf("%d vote in the pack, which lacks %v", got, packed.Missing)
			}
		})
	}
}
