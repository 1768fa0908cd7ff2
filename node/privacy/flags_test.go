package privacy_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/node"
	"caucus/node/api"
	"caucus/node/model/lent"
	"caucus/node/model/upstream"
	"caucus/node/privacy"
	"caucus/node/team"
	"caucus/tests/simulation"
)

func TestMembersOnlyRejectsGuests(t *testing.T) {
	simulation.Run(t, testMembersOnlyRejectsGuests)
}

func testMembersOnlyRejectsGuests(t *simulation.T) {
	config := lab(t, "ana", patients(1, 60))
	config.MembersOnly = true
	ana := start(t, config)
	for reply := range strings.Lines(probe(ana)) {
		isOpen := slices.Contains([]string{`200 {"status":"ok"}` + "\n", "200 <!doctype html>\n", "200 \n"}, reply) // the last is to HEAD
		if strings.HasPrefix(reply, "200 ") && !isOpen {
			t.Errorf("a stranger gets %s", reply)
		}
	}
	has(t, ana.stranger("GET /predict?weight=70"), "401", "for members only")
	for _, request := range []string{"GET /healthz", "GET /readyz", "HEAD /healthz", "GET /", "GET /page.js"} {
		has(t, ana.stranger(request)[:3], "200")
	}
	has(t, ana.asOwner("GET /predict?weight=70"), "200")
	has(t, fmt.Sprint(ana.sent("")), "map[]")
}

func TestMembersOnlyHoldsAtTeammates(t *testing.T) {
	simulation.Run(t, testMembersOnlyHoldsAtTeammates)
}

func testMembersOnlyHoldsAtTeammates(t *simulation.T) {
	heavy := ""
	for i, line := range strings.Split(patients(3, 5), "\n")[:5] {
		_, rest, _ := strings.Cut(line, ",")
		heavy += fmt.Sprintf("%d,%s\n", 190+i, rest)
	}
	config := lab(t, "anabel", strings.ReplaceAll(patients(1, 210), "Dr Clark", "Dr Yew")+heavy)
	config.MembersOnly = true
	config.LentFile, _ = lent.Encode(config.Model, "")
	anabel := start(t, config)
	bo := start(t, lab(t, "bo", patients(2, 150)), anabel)
	const question = "GET /consensus?weight=70&wait=all"
	eventually(t, "copy", func() any { return bo.asOwner(question) })
	members, err := anabel.owner.Members(t.Context())
	must.NoError(t, err)
	via := "GET /via/" + members.Self + "/predict?weight=70"
	has(t, bo.asOwner(via), "200")
	has(t, bo.asOwner("GET /card"), `"max":190`)

	for _, away := range []bool{false, true} {
		if away {
			must.NoError(t, anabel.Close())
			eventually(t, api.Offline, func() any { return bo.asOwner("GET /members") })
		}
		has(t, bo.asOwner(question), `"counted":2`)
		has(t, bo.stranger(question), `"counted":1`)
		has(t, bo.stranger(via), "there is no member")
		lacks(t, probe(bo), `anabel|Dr Yew|\b190\b[,)]|`+members.Self)
	}
	packed, err := bo.owner.Pack(t.Context())
	if err != nil || len(packed.Members) != 1 || !strings.Contains(packed.Missing[0], "members only") {
		t.Errorf("the pack has %+v, and lacks %v: %v", packed.Members, packed.Missing, err)
	}
}

func TestUndoneAndClearedLabelsLeaveTeammates(t *testing.T) {
	simulation.Run(t, testUndoneAndClearedLabelsLeaveTeammates)
}

func testUndoneAndClearedLabelsLeaveTeammates(t *simulation.T) {
	ana := start(t, lab(t, "ana", patients(1, 60)))
	config := lab(t, "bo", patients(2, 60))
	config.LabelsFrom = []string{"ana"}
	bo := start(t, config, ana)
	for _, step := range []struct{ request, learns string }{
		{`POST /labels/table {"csv": "weight,diagnosis\n61,well\n99,ill\n"}`, `"labels":2`},
		{`POST /labels/table {"csv": "weight,diagnosis\n62,well\n"}`, `"labels":3`},
		{"POST /labels/undo", `"labels":2`},
		{"POST /labels/clear", `"labels":0`},
	} {
		has(t, ana.stranger(step.request)[:3], "401")
		has(t, ana.asOwner(step.request)[:3], "200")
		has(t, ana.asOwner("POST /labels/share")[:3], "200")
		eventually(t, step.learns, func() any { return bo.asOwner("GET /weights") })
	}
	has(t, ana.asOwner("POST /labels/undo"), "409", "nothing to undo")
}

func TestSavedPrivacyReportEscapesText(t *testing.T) {
	simulation.Run(t, testSavedPrivacyReportEscapesText)
}

func testSavedPrivacyReportEscapesText(t *simulation.T) {
	const tag = "<img src=x onerror=alert(1)>"
	rows := strings.NewReplacer("Dr Adams", tag, "well", "</p>"+tag).Replace(patients(1, 60))
	var page strings.Builder
	facts := lab(t, "</title>"+tag, rows).PrivacyFacts()
	facts.Card.Target = "x\n# Nothing leaves"
	must.NoError(t, privacy.Page.Execute(&page, facts.Report()))
	has(t, page.String(), "&lt;img src=x onerror=alert(1)&gt;")
	lacks(t, page.String(), "<img|<h2>Nothing")
}

func TestPrivacyReportCoversOptionalSettings(t *testing.T) {
	simulation.Run(t, testPrivacyReportCoversOptionalSettings)
}

func testPrivacyReportCoversOptionalSettings(t *simulation.T) {
	f := lab(t, "ana", patients(1, 60)).PrivacyFacts()
	f.MembersOnly, f.Server, f.Nearby, f.Public, f.Card.Lends = true, true, true, "srv.us", true
	f.Card.Number, f.Card.Groups.Same = &ml.NumberCard{Min: 1, Max: 9, Typical: 4}, []ml.Column{{Name: "site", Min: 3, Max: 3}}
	relay := team.NewProfile(team.Card{Card: ml.Card{Asks: "models.example"}}, 0, nil)
	f.Members = []*team.Member{{Profile: relay}}
	f.Left = &privacy.Counts{}
	has(t, fmt.Sprint(f.Report()), "1 to 9, median 4", "through srv.us", "[site 0 - 3]", "(your model has 0)",
		"Your model at this machine", "that it gets to models.example", "Nothing.", "target value of a single row")
	f.Card.Kind, f.Card.Asks = "llm", "api.example"
	has(t, fmt.Sprint(f.Report()), "The language model at api.example")
}

func TestPrivacyReportBeginsWithFiveLineSummary(t *testing.T) {
	simulation.Run(t, testPrivacyReportBeginsWithFiveLineSummary)
}

func testPrivacyReportBeginsWithFiveLineSummary(t *simulation.T) {
	config := lab(t, "ana", patients(1, 60))
	config.MinRows, config.Drop = 5, []string{"name"}
	short := func() string {
		first := config.PrivacyFacts().Report().Sections[0]
		if len(first.Lines) != 5 {
			t.Errorf("%+v", first)
		}
		return fmt.Sprint(first)
	}
	whole := func() string { return fmt.Sprint(config.PrivacyFacts().Report()) }
	has(t, short(), "No row of your table does, unless you send it", "members get each input", "Does your model leave? No", "Everybody who reaches the address")
	lacks(t, short(), "--")
	has(t, whole(), "TLS 1.3", "--drop name, --groups 5. Off: --members-only and --here.")
	config = keeping(t, lending(t, config), header+patients(5, 30))
	config.Tunnel = "srv.us"
	has(t, short(), "The 30 rows of your hidden test go", "members get a copy", "Everybody on the Internet", "sees the leaderboard")
	config.Here, config.MembersOnly, config.Model = true, true, elsewhere(t, config.Model)
	has(t, short(), "Members get no input", "votes on goes to models.example", "Nobody else gets anything")
	lacks(t, short(), "hidden test|board")
	has(t, whole(), "? --members-only, --here, --lend")
	lacks(t, whole(), "Off:")
}

func TestPrivacyReportCountsRowsSentToRemoteModel(t *testing.T) {
	simulation.Run(t, testPrivacyReportCountsRowsSentToRemoteModel)
}

func testPrivacyReportCountsRowsSentToRemoteModel(t *simulation.T) {
	config := lab(t, "relay", patients(1, 60))
	near := start(t, config)
	config.Model, config.StateRoot = elsewhere(t, config.Model), t.TempDir()
	far := start(t, config)
	for server, want := range map[string]int{near.URL(): 0, far.URL(): 3} {
		model, err := upstream.Open(t.Context(), server, upstream.Options{Machine: t.Local.Machine})
		must.NoError(t, err)
		ana := start(t, node.Config{Name: "ana", Model: model, Listen: config.Listen, StateRoot: t.TempDir(), Log: config.Log})
		before := ana.sent("models.example")[api.SentToModel]
		has(t, ana.asOwner(`POST /predict {"instances": [{"weight": 60}, {"weight": 70}, {"weight": 80}]}`), "200")
		if got := ana.sent("models.example")[api.SentToModel] - before; got != want {
			t.Errorf("the sheet counts %d rows, want %d", got, want)
		}
	}
}

func TestInvitationReflectsPrivacyFlags(t *testing.T) {
	simulation.Run(t, testInvitationReflectsPrivacyFlags)
}

func testInvitationReflectsPrivacyFlags(t *simulation.T) {
	config := lab(t, "ana", patients(1, 60))
	open := start(t, config).Members(t.Context())
	lacks(t, open.Invitation+open.InvitationNote, "members-only|lend")
	config.Here, config.MembersOnly = true, true
	closed := start(t, config).Members(t.Context())
	has(t, closed.Invitation, " --members-only --join ")
	has(t, closed.InvitationNote, "only if they lend their models (--lend)", "Every member then has that model")
}
