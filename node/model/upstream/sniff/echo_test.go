package sniff

import (
	"fmt"
	"testing"

	"caucus/ml"
	"caucus/node/model/upstream/wire"
)

func TestEchoedDefaults(t *testing.T) {
	for name, c := range map[string]struct{ reply, want string }{
		"a default":                    {`{"area":0,"prediction":%v}`, "map[AREA:area]"},
		"a default among the inputs":   {`{"input":{"area":0,"rooms":%v}}`, "map[AREA:area]"},
		"an input in another spelling": {`{"area":%v}`, "map[]"},
		"feature importances":          {`{"importance":{"area":0,"rooms":0.%v}}`, "map[]"},
		"a field that is sent exactly": {`{"AREA":0,"prediction":%v}`, "map[]"},
		"a feature that is constant":   {`{"floor":1,"prediction":%v}`, "map[]"},
		"a status":                     {`{"status":"ok","prediction":%v}`, "map[]"},
		"no object":                    {`%v`, "map[]"},
	} {
		t.Run(name, func(t *testing.T) {
			var samples []Sample
			for _, x := range []float64{2, 3} {
				row := ml.Row{ml.Number(20 * x), ml.Number(x), ml.Number(1), ml.Number(x)}
				samples = append(samples, Sample{Row: row, Reply: wire.NewReply(fmt.Appendf(nil, c.reply, x))})
			}
			got := EchoedDefaults(samples, []string{"AREA", "rooms", "Floor", "Status"})
			if fmt.Sprint(got) != c.want {
				t.Errorf("got %v, want %s", got, c.want)
			}
		})
	}
}
