package node_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/node"
	"caucus/node/addon/pack"
	"caucus/node/api"
	"caucus/node/privacy"
	"caucus/tests/simulation"
)

func TestFixedWeights(t *testing.T) { simulation.Run(t, testFixedWeights) }

func testFixedWeights(t *simulation.T) {
	nodes := runAll(t, t.TempDir(),
		node.Config{Name: "ana", Model: passengers(1, "Age", "weights"), Weights: api.FixedWeights{"cy": 6, "di": 0}},
		node.Config{Name: "bo", Model: passengers(1, "Age")},
		node.Config{Name: "cy", Model: passengers(0, "Age")})
	ana := nodes[0]
	const summary = "1 of 3 predicts no; ana and bo predict yes, but the votes for no have more weight"
	eventually(t, "no ok 3/3: "+summary, consensus(ana, "Age=29&weights=70&wait=all"))
	const row = `"features": {"Age": 29, "weights": 70}, "wait": "all"`
	for _, c := range []struct{ rule, body, want string }{
		{"the setting applies", `{` + row + `}`, `"no":0.75`},
		{"an unknown name in the setting is a note", `{` + row + `}`, `fixed weights, no member is named \"di\"`},
		{"a request replaces the setting", `{` + row + `, "weights": {"bo": 3}}`, `"no":0.2,`},
		{"there is no self weight", `{` + row + `, "for": "me", "method": "learnt"}`, `"no":0.75`},
		{"majority is weighted", `{` + row + `, "method": "majority"}`, `"label":"no"`},
		{"a member with 0 is not asked", `{` + row + `, "weights": {"ana": 0}}`, `"because its weight is 0"`},
		{"members with 0 are not missed", `{` + row + `, "weights": {"ana": 0, "bo": 0}}`, `"clear":true`},
		{"a bare row may have the feature", `{"Age": 29, "weights": 70}`, `"label":"no"`},
		{"an unknown name is an error", `{` + row + `, "weights": {"di": 1}}`, `"error":"weights: no member is named`},
		{"somebody must vote", `{` + row + `, "weights": {"ana": 0, "bo": 0, "cy": 0}}`, "every member has the weight 0"},
		{"a weight is not negative", `{` + row + `, "weights": {"bo": -1}}`, `the weight of \"bo\" is -1`},
		{"null is not 0", `{` + row + `, "weights": {"bo": null}}`, "weights needs a number"},
		{"a list has no names", `{` + row + `, "weights": [1, 2, 3]}`, `\"weights\" was ignored`},
	} {
		if got := post(ana, "/consensus", c.body); !strings.Contains(got, c.want) {
			t.Errorf("%s: want %s in %s", c.rule, c.want, got)
		}
	}
	nodes[1].Close()
	eventually(t, "no ok 2/2 []", func() string {
		o := api.Options{Wait: "all", Weights: api.FixedWeights{"bo": 0, "cy": 2}}
		c, err := strangerOf(ana).Consensus(t.Context(), api.Features{List: ml.Row{ml.Number(29), ml.Number(70)}}, o)
		if err != nil {
			return err.Error() // the name of an offline member is known
		}
		return fmt.Sprintf("%s %s %d/%d %v", c.Label, c.Status, c.Counted, c.Invited, c.Missing)
	})
}

func TestWeightsRevealNoHiddenMember(t *testing.T) {
	simulation.Run(t, testWeightsRevealNoHiddenMember)
}

func testWeightsRevealNoHiddenMember(t *simulation.T) {
	ana := runAll(t, t.TempDir(),
		node.Config{Name: "ana", Model: passengers(1, "Age"), Weights: api.FixedWeights{"clinic": 3}},
		node.Config{Name: "clinic", Model: passengers(0, "Age"), Switches: privacy.Switches{MembersOnly: true}})[0]
	ask := func(c *api.Client, name string) string {
		o := api.Options{Wait: "all", Weights: api.FixedWeights{name: 3}}
		reply, err := c.Consensus(t.Context(), api.Features{List: ml.Row{ml.Number(29)}}, o)
		return strings.ReplaceAll(fmt.Sprintf("%s %v", reply.Label, err), name, "NAME")
	}
	eventually(t, "no <nil>", func() string { return ask(clientOf(ana), "clinic") })
	if hidden, unknown := ask(strangerOf(ana), "clinic"), ask(strangerOf(ana), "nobody"); hidden != unknown {
		t.Errorf("a hidden member gives %q, and an unknown one %q", hidden, unknown)
	}
	if reply := get(ana, "/consensus?Age=29"); strings.Contains(reply, "clinic") || !strings.Contains(reply, `"yes"`) {
		t.Errorf("a guest gets %s", reply)
	}
}

func TestFixedWeightsVoteAreShownAndPacked(t *testing.T) {
	simulation.Run(t, testFixedWeightsVoteAreShownAndPacked)
}

func testFixedWeightsVoteAreShownAndPacked(t *simulation.T) {
	own := town(t, "ana", 1)
	own.Weights = api.FixedWeights{"bo": 3, "cy": 0}
	ana := runAll(t, t.TempDir(), own, lending(t, town(t, "bo", 1.2)), lending(t, town(t, "cy", 1)))[0]
	eventually(t, "2", func() string { return lentModels(t, ana)()[:1] })
	eventually(t, "[0.25 0.75 0] <nil>", func() string {
		w, err := clientOf(ana).Weights(t.Context())
		var shares []float64
		for _, m := range w.Members {
			shares = append(shares, m.Counts)
		}
		return fmt.Sprint(shares, err)
	})
	packed, err := clientOf(ana).Pack(t.Context())
	model, readErr := pack.Read(packed.File)
	if err != nil || readErr != nil {
		t.Fatal(err, readErr)
	}
	row := api.Features{ByName: map[string]ml.Value{"area": ml.Number(60), "year": ml.Number(2000)}}
	votes := func(n *running, weights api.FixedWeights) string {
		c, err := clientOf(n).Consensus(t.Context(), row, api.Options{Wait: "all", Weights: weights})
		must.NoError(t, err)
		return fmt.Sprint(*c.Prediction, c.Votes[0].Weight, c.Votes[1].Weight, c.Votes[2].Weight)
	}
	file := start(t, t.TempDir(), "file", model)
	if got, want := votes(file, nil), votes(ana, nil); got != want || !strings.HasSuffix(got, " 0.25 0.75 0") {
		t.Errorf("the pack gives %s, and its team %s", got, want)
	}
	other := api.FixedWeights{"cy": 2}
	reweighted := run(t, t.TempDir(), node.Config{Name: "file", Model: model, Weights: other})
	for _, got := range []string{votes(file, other), votes(reweighted, nil)} {
		if want := votes(ana, other); got != want || !strings.HasSuffix(got, " 0.25 0.25 0.5") {
			t.Errorf("with other weights, the pack gives %s, and its team %s", got, want)
		}
	}
	single, err := clientOf(reweighted).Predict(t.Context(), row)
	if want := votes(ana, other); err != nil || !strings.HasPrefix(want, fmt.Sprint(*single.Prediction, " ")) {
		t.Errorf("/predict of the pack gives %+v, %v, and its team %s", single, err, want)
	}
}

func TestNobodyGainsTrustByTakingAName(t *testing.T) {
	simulation.Run(t, testNobodyGainsTrustByTakingAName)
}

func testNobodyGainsTrustByTakingAName(t *simulation.T) {
	root := t.TempDir()
	config := node.Config{Name: "ana", Model: passengers(1, "Age"), Trust: []string{"bo"}}
	ana := run(t, root, config)
	notes := func() string { return fmt.Sprint(reply(t, ana, "Age=29").Notes) }
	eventually(t, `[no member is named "bo" yet, so nobody is trusted under that name]`, notes)
	bo := start(t, t.TempDir(), "bo", passengers(1, "Age"), ana)
	eventually(t, "yes ok 2/2: all 2 predict yes", consensus(ana, "Age=29"))
	eventually(t, "[]", notes)
	bo.Close()
	ana.Close()

	ana = run(t, root, config)
	namesake := start(t, t.TempDir(), "bo", passengers(1, "Age"), ana)
	id := namesake.Members(t.Context()).Self
	const taken = "bo is not trusted, since an earlier node had that name"
	eventually(t, "["+taken+"]", notes)
	advised := taken + ". To overrule that: caucus set --trust bo," + id + nodeFlag(ana)
	if w := settledWeights(t, ana); !slices.Contains(w.Notes, advised) {
		t.Errorf("the owner gets %q", w.Notes)
	}
	ana.Close()

	config.Trust = []string{id}
	config.Listen = addressOf(ana)
	ana = run(t, root, config)
	eventually(t, "yes ok 2/2: all 2 predict yes", consensus(ana, "Age=29"))
	eventually(t, "[]", notes)
}

func nodeFlag(n *running) string { return " --node " + strings.TrimPrefix(n.URL(), "http://") }

// memberAt returns what a node says about a teammate, once nothing changes any more.
func memberAt(n, teammate *running) api.Member {
	time.Sleep(20 * time.Second)
	id := teammate.Members(n.t.Context()).Self
	team := n.Members(n.t.Context())
	all := slices.Concat(team.Members, team.Absent)
	return all[slices.IndexFunc(all, func(m api.Member) bool { return m.ID == id })]
}

func TestWeightsAndTrustFollowAMembersKey(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		root := t.TempDir()
		own := node.Config{Name: "ana", Model: passengers(1, "Age")}
		other := node.Config{Name: "b", DisplayName: "b-tree", Model: passengers(0, "Age")}
		ana := run(t, root, own)
		b := run(t, root, other, ana)
		memberAt(ana, b)
		for _, step := range []struct{ rule, entries, name, want string }{
			{"an offline member is bound by its last name", "b-tree", "b-svm", "b-tree"},
			{"the binding is saved", "b-tree", "b-svm", "b-tree"},
			{"the current name beats a former one", "b-tree b-svm", "b-svm", "b-svm"},
			{"the latest former name counts", "b-tree b-svm", "b-knn", "b-svm"},
			{"an earlier one remains", "b-tree", "b-knn", "b-tree"},
			{"a removed entry has forgotten its keys", "b-svm", "b-knn", ""},
			{"a name is bound when it appears", "b-boost", "b-boost", "b-boost"},
			{"an empty list covers nobody", "", "b-knn", ""},
			{"an empty list has forgotten all keys", "b-boost", "b-knn", ""},
		} {
			b.Close()
			ana.Close()
			own.Trust = strings.Fields(step.entries)
			own.Weights = api.FixedWeights{}
			for _, name := range own.Trust {
				own.Weights[name] = 0
			}
			other.DisplayName = step.name
			ana = run(t, root, own)
			b = run(t, root, other, ana)
			if m := memberAt(ana, b); m.WeightEntry != step.want || m.TrustEntry != step.want || m.Ref != step.name {
				t.Errorf("%s: %+v", step.rule, m)
			}
			if c := reply(t, ana, "Age=29"); step.want != "" && (c.Counted != 1 || c.Notes != nil) {
				t.Errorf("%s: %d votes, and the notes %q", step.rule, c.Counted, c.Notes)
			}
		}
	})
}

func TestWeightByNameCoversNamesakesAndByRefOnlyOne(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		root := t.TempDir()
		own := node.Config{Name: "ana", Model: passengers(1, "Age"), Weights: api.FixedWeights{"bo": 0}}
		ana := run(t, root, own)
		first := start(t, t.TempDir(), "bo", passengers(0, "Age"), ana)
		second := start(t, t.TempDir(), "bo", passengers(0, "Age"), ana)
		ref := memberAt(ana, second).Ref
		if c := reply(t, ana, "Age=29"); c.Counted != 1 {
			t.Errorf("a namesake votes: %s", c.Summary)
		}
		ana.Close()
		own.Weights = api.FixedWeights{"bo": 0, ref: 3}
		ana = run(t, root, own, first)
		impostor := start(t, t.TempDir(), ref, passengers(1, "Age"), ana)
		for n, want := range map[*running]string{first: "bo", second: ref, impostor: ""} {
			if got := memberAt(ana, n).WeightEntry; got != want {
				t.Errorf("%s has the entry %q, want %q", n.Name(), got, want)
			}
		}
		if c := reply(t, ana, "Age=29"); c.Shares["no"] != 0.6 {
			t.Errorf("the shares are %v", c.Shares)
		}
	})
}

func TestRenamedMembersLentModelKeepsWeightInPack(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		root := t.TempDir()
		own, other := clinic(t, "ana", 80), lending(t, clinic(t, "bo", 80))
		own.Weights = api.FixedWeights{"bo": 3}
		ana := run(t, root, own)
		for _, name := range []string{"bo", "bo-2"} {
			other.DisplayName = name
			bo := run(t, root, other, ana)
			memberAt(ana, bo)
			bo.Close()
		}
		ana.Close()
		ana = run(t, root, own)
		if bo := settledWeights(t, ana).Members[1]; bo.Name != "bo-2" || bo.Counts != 0.75 {
			t.Errorf("%+v", bo)
		}
		checkPackVotesAlike(t, ana)
	})
}

func TestAdviceKeepsExistingEntriesAndIsOwnerOnly(t *testing.T) {
	simulation.RunCase(t, "trust", func(t *simulation.T) {
		own, friend := clinic(t, "ana", 80), clinic(t, "bo", 80)
		friend.DisplayName = "bo 2"
		own.Trust = []string{"bo 2"}
		ana := runAll(t, t.TempDir(), own, friend, noisyClinic(t, "cy", 1600))[0]
		w := settledWeights(t, ana)
		team := ana.Members(t.Context())
		c, _ := clientOf(ana).Consensus(t.Context(), api.Features{List: ml.Row{ml.Number(50), ml.Number(8)}}, api.Options{})
		for i, got := range []any{w.Notes, w.Advice, c.Notes, c.Advice, team.Members[2].Notes, team.Advice} {
			if !strings.Contains(fmt.Sprint(got), `caucus set --trust "bo 2,cy"`+nodeFlag(ana)) {
				t.Errorf("place %d has %v", i, got)
			}
		}
		if got := get(ana, "/consensus?"+illPatient); strings.Contains(got, "--trust") {
			t.Errorf("a guest gets %s", got)
		}
	})
	simulation.RunCase(t, "weights", func(t *simulation.T) {
		own := clinic(t, "ana", 80)
		own.Weights = api.FixedWeights{"ana": 0, "bo": 0.5}
		_, err := clientOf(run(t, t.TempDir(), own)).Pack(t.Context())
		if !strings.Contains(fmt.Sprint(err), "caucus set --weights bo=0.5,ana=1 --node") {
			t.Error(err)
		}
	})
}
