//go:build full

package agent_test

import (
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/node/api"
	"caucus/tests/simulation"
)

// ward writes a table of patients with consecutive numbers.
func (p *person) ward(first, count int) string {
	lines := []string{"sugar,pulse,ill"}
	for i := first; i < first+count; i++ {
		sugar := i * 7919 % 100_003
		lines = append(lines, fmt.Sprintf("%d.5,%d,%t", sugar, 60+i%37, sugar > 50_000 != (i%9 == 0)))
	}
	return p.write("ward.csv", lines)
}

// wantRowsSent checks how many training rows the node has ever sent.
func (p *person) wantRowsSent(want int) {
	p.Helper()
	time.Sleep(time.Minute) // simulated
	got := 0
	for _, sent := range replyOf[api.Sheet](p, "GET /privacy", "").Sent {
		if sent.What == api.SentSample {
			got += sent.Count
		}
	}
	if got != want {
		p.Fatalf("%d training rows were sent, want %d\n%s", got, want, p.Terminal())
	}
}

func sendingWard(t *simulation.T) *person {
	bo := newPerson(t, "bo")
	bo.serve(bo.ward(50_000, 200), "--model=linear")
	ana := newPerson(t, "ana")
	ana.serve(ana.ward(0, 1200), "--model=linear", "--send-rows", "--join", bo.link().String())
	ana.shows("These columns leave: sugar, pulse.")
	ana.wantRowsSent(1000)
	ana.Stop()
	return ana
}

func TestOnlyAConfirmationOpensANewBudget(t *testing.T) {
	const on = `{"send-rows":true}`
	simulation.Run(t, func(t *simulation.T) {
		ana := sendingWard(t)
		ana.serve(ana.ward(2000, 1200), "--send-rows", "--yes=all").shows("no rows are sent: up to 1,000 rows have left")
		ana.wantRowsSent(1000)
		ana.eventually("GET /evaluate", `"code":"send_rows"`)

		ana.want(409, "1,000 rows have left", "PATCH /settings?confirm=true", on) // nothing was asked yet
		ana.want(200, "", "PATCH /settings?confirm=true", `{"send-rows":false}`)
		ana.want(409, "These columns leave: sugar, pulse.", "PATCH /settings", on)
		ana.want(409, "1,000 rows have left", "PATCH /settings", on)
		ana.wantRowsSent(1000)

		ana.want(200, "", "PATCH /settings?confirm=true", on)
		ana.wantRowsSent(2000)
		ana.Stop()
		ana.serve(ana.ward(4000, 1200), "--send-rows").want(409, "2,000 rows have left", "PATCH /settings", on)
		ana.wantRowsSent(2000)
	})
}

func TestDamagedListOfSentRowsStopsSending(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := sendingWard(t)
		must.WriteFile(ana.T, filepath.Join(ana.Home, "nodes", ".sent-rows", "lists.json"), "{")
		ana.ward(2000, 1200)
		ana.serve().shows("no rows are sent: the list of sent rows is damaged")
		ana.want(400, "lists.json", "PATCH /settings", `{"send-rows":true}`)
		ana.wantRowsSent(1000)
	})
}

func TestBudgetThatCutsTheSampleIsOfferedAnew(t *testing.T) {
	const on = `{"send-rows":true}`
	simulation.Run(t, func(t *simulation.T) {
		ana, bo := newPerson(t, "ana"), newPerson(t, "bo")
		bo.serve(bo.ward(50_000, 200), "--model=linear")
		ana.serve(ana.ward(0, 900), "--model=linear", "--send-rows", "--join", bo.link().String()).wantRowsSent(900)
		ana.Stop()
		ana.serve(ana.ward(2000, 900)).shows("only 100 rows are sent")
		ana.wantRowsSent(1000)
		ana.want(409, "1,000 rows have left", "PATCH /settings", on)
		ana.want(200, "", "PATCH /settings?confirm=true", on)
		ana.wantRowsSent(1800)
	})
}
