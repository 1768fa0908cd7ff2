package heldout

import (
	"fmt"
	"strings"
	"testing"

	"caucus/cluster/identity"
	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/node/team"
)

func TestColumnDigestIgnoresOnlyDroppedCells(t *testing.T) {
	digest := func(member identity.ID, order, firstRow string) string {
		csv := "weight,hiv,diagnosis\n" + firstRow + "\n"
		for i := range 40 {
			csv += fmt.Sprintf("%d,no,%s\n", 50+i%7, []string{"well", "ill"}[i%2])
		}
		table, err := dataset.Read(strings.NewReader(csv), dataset.Options{Label: "diagnosis", Drop: []string{"hiv"}})
		must.NoError(t, err)
		h := &Votes{Config: Config{Table: table}, hashes: team.TableHashes{Order: []byte(order)}}
		return h.digestOfColumns(member, ml.Names(table.Columns))
	}
	first := digest("ana", "answers", "70,no,ill")
	for name, c := range map[string]struct {
		digest string
		isSame bool
	}{
		"a dropped cell": {digest("ana", "answers", "70,yes,ill"), true},
		"a used cell":    {digest("ana", "answers", "71,no,ill"), false},
		"other answers":  {digest("ana", "others", "70,no,ill"), false},
		"another member": {digest("bo", "answers", "70,no,ill"), false},
	} {
		if (c.digest == first) != c.isSame {
			t.Errorf("%s: %q, and before %q", name, c.digest, first)
		}
	}
}
