package tests

import (
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"caucus/ml"
	"caucus/node/api"
	"caucus/tests/simulation"
)

// The members of these stored teams ran on one machine, and are upgraded together.

// Two nodes share a state directory, and the first has 30 labelled rows with classes like 007.
func TestStoredTeamOfTheFirstReleaseResumes(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		const table = "0.1.0/parcels/parcels.csv"
		first := newOwner(t, "first", table).restore("0.1.0/parcels/lab/node", "0.1.0/parcels/lab/second")
		second := newOwner(t, "second").beside(first)
		second.home = first.home
		ben := newOwner(t, "ben", table).beside(first).restore("0.1.0/parcels/laptop/ben")
		first.serve("--data", first.path("parcels.csv"))
		second.serve("--name", "second")
		ben.serve("--lend")
		for _, o := range []*owner{first, second, ben} {
			if c := o.awaitVotes(3, "weight=3&box=5+kg"); !c.Unanimous || c.Label != "007" {
				t.Errorf("got %+v", c)
			}
		}
		for _, o := range []*owner{first, second, ben} {
			first.awaitRight(get[api.Card](o, "/card").Name, 30, 30)
		}

		first.awaitVotes(2, "here=true&weight=3&box=5+kg")
		ben.Stop()
		for _, day := range []struct {
			typed []string
			want  string
		}{{nil, api.ForAnyone}, {[]string{"--for", ""}, ""}, {nil, ""}} {
			first.serve(day.typed...).awaitVotes(3, "weight=3&box=5+kg")
			if card := get[api.Card](first, "/card"); card.Kind != "knn" || card.For != day.want {
				t.Errorf("serve %q: %s for %q, want knn for %q", day.typed, card.Kind, card.For, day.want)
			}
		}
	})
}

// A script with two lines starts the same two nodes after an upgrade, and on the day after it.
func TestStoredScriptResumesTheSameNodes(t *testing.T) {
	for _, version := range []string{"0.2.0", "0.3.0", "0.4.0", "0.5.0"} {
		simulation.RunCase(t, version, func(t *simulation.T) {
			first := newOwner(t, "first").restore(version+"/script/node", version+"/script/node-2")
			second := newOwner(t, "second").beside(first)
			second.home = first.home
			secondID := stored[[]struct{ ID string }](testdata(version, "script/node/members.json"))[0].ID
			for range 2 {
				first.serve()
				second.serve("--model", "randforest", "--join", "localhost:5001")
				second.awaitVotes(2, "features=5.1,3.5,1.4,0.2")
				votes := first.awaitVotes(2, "features=5.1,3.5,1.4,0.2").Votes
				isSecond := func(v api.Vote) bool { return v.Node == secondID && v.Model == "randforest" }
				if get[api.Card](first, "/card").Kind != "knn" || len(votes) != 2 || !slices.ContainsFunc(votes, isSecond) {
					t.Errorf("the script has started %+v", votes)
				}
				first.Stop()
				second.Stop()
			}
		})
	}
}

// To 0.1.0, 14 whole numbers in 26 rows were classes. They stay so for who upgrades, and for who joins.
func TestStoredIntegerTargetStaysAClassification(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		const table = "0.1.0/rooms/tiny.csv"
		ana := newOwner(t, "ana", table).restore("0.1.0/rooms/ana/node").serve()
		ben := newOwner(t, "ben", table).beside(ana).restore("0.1.0/rooms/ben/node").serve()
		cy := newOwner(t, "cy", table).beside(ana)
		cy.serve("--data", cy.path("tiny.csv"), "--model", "knn", "--join", ana.joinLink())
		for range 2 {
			for _, o := range []*owner{ana, ben, cy} {
				o.awaitVotes(3, "size=50")
				if classes := get[api.Card](o, "/card").Labels; len(classes) != 14 {
					t.Errorf("the classes are %q", classes)
				}
			}
			ben.serve()
		}
	})
}

// To 0.1.0, yes and Yes were two classes.
func TestStoredLabelledRowsMatchClassesInAnyCase(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := newOwner(t, "ana", "0.1.0/sold/ana.csv").restore("0.1.0/sold/ana/node").serve()
		newOwner(t, "ben", "0.1.0/sold/ben.csv").beside(ana).restore("0.1.0/sold/ben/node").serve()
		await(ana, "/weights", func(w api.Weights) bool {
			return len(w.Members) == 2 && w.Members[0].Correct == 60 && w.Members[1].Correct == 60
		})
	})
}

// 0.2.0 read 20% in a workbook as 0.2. Its labelled rows, lent models and model files have that unit.
func TestStoredFractionsAreReadAsPercentages(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := newOwner(t, "ana", "0.2.0/rebates/ana.xlsx").restore("0.2.0/rebates/ana/node").serve()
		isOff := func(m api.MemberWeight) bool { return m.Counted < 30 || m.Error > 6 }
		bothAreClose := func(w api.Weights) bool { return len(w.Members) == 2 && !slices.ContainsFunc(w.Members, isOff) }
		ana.checkRebate(2, 20) // with the model that ben has lent
		await(ana, "/weights", bothAreClose)

		newOwner(t, "ben", "0.2.0/rebates/ben.xlsx").beside(ana).restore("0.2.0/rebates/ben/node").serve()
		await(ana.serve(), "/members", func(m api.Members) bool { return m.Members[0].State == m.Members[1].State })
		await(ana, "/weights", bothAreClose)

		cy := newOwner(t, "cy").beside(ana).serve("--model-file", testdata("0.2.0/rebates/cy.caucus"), "--join", ana.joinLink())
		ana.checkRebate(3, 20)
		cy.checkRebate(3, 0.2)
	})
}

func TestStoredPackMixesFractionsAndPercentages(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		newOwner(t, "ana").serve("--model-file", testdata("0.11.0/rebates.caucus")).checkRebate(2, 20)
	})
}

// checkRebate checks that the ensemble and each of its votes predict about want.
func (o *owner) checkRebate(votes int, want float64) {
	o.Helper()
	isOff := func(label string) bool {
		x, _ := ml.ReadNumber(label)
		return math.Abs(x/want-1) > 0.1
	}
	c := o.awaitVotes(votes, "price=50&weeks=15")
	if isOff(c.Label) || slices.ContainsFunc(c.Votes, func(v api.Vote) bool { return isOff(v.Label) }) {
		o.Errorf("all should predict about %v: %+v", want, c)
	}
}

func TestStoredExportsVoteAsTheyDid(t *testing.T) {
	for _, version := range versionsFrom("0.7.0") {
		simulation.RunCase(t, version, func(t *simulation.T) {
			files := []string{testdata(version, "exports/north.caucus"), testdata(version, "exports/south.caucus")}
			o := newOwner(t, "own").serve("--name", "own", "--data", testdata("0.11.0/hives.csv"), "--label", "queen",
				"--drop", "keeper", "--model", "bayes", "--with", strings.Join(files, ","))
			got := o.awaitVotes(3, "mass=16.2&site=meadow&frames=4.59").Votes
			for _, want := range stored[[]api.Vote](testdata(version, "exports/votes.json"))[1:] {
				isSame := func(v api.Vote) bool {
					return v.Node == want.Node && v.Name == want.Name && v.Probabilities["old"] == want.Probabilities["old"]
				}
				if !slices.ContainsFunc(got, isSame) {
					t.Errorf("%+v is not among %+v", want, got)
				}
			}
			o.awaitVotes(2, "mass=36&site=forest&frames=9") // south has exported predictions for other rows
		})
	}
}

func TestStoredSampleAndReportsOfSentRows(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		sam := newOwner(t, "sam", "0.11.0/hives.csv").restore("0.11.0/state/nodes/sam")
		sample := stored[map[string]any](sam.folder("sam") + "/sample.json")
		tom := stored[[]api.Gain](testdata("0.11.0/sam.json"))[1]
		tom.Tested = api.Tested{Metric: "accuracy", MetricAlone: tom.Alone, MetricTogether: tom.Together}
		for range 2 {
			sam.has(sam.serve().text("GET /settings"), `"send-rows":true`)
			await(sam, "/evaluate", func(e api.Evaluation) bool { return slices.Contains(e.Gains, tom) })
		}
		lists := stored[struct{ Lists map[string]map[string]any }](sam.folder(".sent-rows") + "/lists.json").Lists
		if got := lists["queen"]; got["drawn"] != sample["drawn"] || !contains(got["keys"], sample["keys"]) {
			t.Errorf("the list has %v rows, and not those of the sample", got["drawn"])
		}
	})
}

func TestStoredSplitStillBarsTheRemovedMember(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		val := newOwner(t, "val", "0.11.0/hives.csv").restore("0.11.0/state/nodes/val").serve()
		wes := newOwner(t, "wes", "0.11.0/hives.csv").restore("0.11.0/state/nodes/wes").beside(val)
		wes.serve("--join", val.joinLink())
		for range 2 {
			time.Sleep(time.Minute) // simulated
			val.has(val.text("GET /members"), "the team has split: uma removed wes")
			if c := get[api.Consensus](val, "/consensus?wait=all&mass=36&site=forest"); c.Counted != 1 {
				t.Errorf("wes has got the row: %+v", c.Votes)
			}
			val.serve()
		}
	})
}

func TestStoredContactsKeepTheirRelayAndProvedToken(t *testing.T) {
	type contact struct{ Relay, Proved string }
	simulation.Run(t, func(t *simulation.T) {
		ray := newOwner(t, "ray", "0.11.0/hives.csv").restore("0.11.0/state/nodes/ray")
		file := ray.folder("ray") + "/members.json"
		want := stored[[]contact](file)
		newTeammate(t, ray.serve())
		await(ray, "/members", func(m api.Members) bool {
			return slices.ContainsFunc(m.Members, func(m api.Member) bool { return m.Name == "bo" })
		})
		time.Sleep(time.Minute) // simulated: she saves her contacts again, with bo
		ray.Stop()
		got := stored[[]contact](file)
		if len(got) != 3 || !slices.Contains(got, want[0]) || !slices.Contains(got, want[1]) {
			t.Errorf("she knows %+v, and knew %+v", got, want)
		}
	})
}

func TestStoredIrisFilesKeepTheirOwnNames(t *testing.T) {
	for _, file := range []string{"flowers.caucus", "flowers-pack.caucus"} {
		simulation.RunCase(t, file, func(t *simulation.T) {
			o := newOwner(t, "flo").serve("--model-file", testdata("0.11.0", file))
			table := api.Table{CSV: "sepal.length,sepal.width,petal.length,petal.width\n5.1,3.5,1.4,0.2\n", OwnSpelling: true}
			scored, err := o.API().PredictTable(t.Context(), table)
			o.check(err)
			o.has(scored.Rows, "Iris-setosa")
		})
	}
}
