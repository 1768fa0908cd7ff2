//go:build bench

package laptop_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"caucus/cluster/session"
	"caucus/ml"
	"caucus/node/api"
	"caucus/sim"
	"caucus/sim/laptop"
)

var members = flag.Int("members", 250, "how many TestMany starts")

// TestMany lets very many members meet and answer, each with "caucus serve" on a laptop of its own. Then it fills the
// team, and one more comes.
func TestMany(t *testing.T) { sim.Run(t, testMany) }

func testMany(t *sim.T) {
	c := &crowd{T: t, start: time.Now()}
	c.grow(1)
	team, _ := c.laptops[0].API().Members(t.Context())
	c.link = team.JoinLink
	c.grow(*members)
	c.report("until each lists all")

	time.Sleep(2 * time.Minute)
	c.report("the next two minutes, in which they measure each other")

	for _, l := range c.laptops {
		row := api.Features{List: ml.Row{ml.Number(90), ml.Number(80)}}
		answer, err := l.API().Consensus(t.Context(), row, api.Options{Wait: "all"})
		if err != nil || answer.Counted != len(c.laptops) || answer.Label != "yes" {
			t.Fatalf("%s: %s, %v", l.Name, answer.Summary, err)
		}
	}
	time.Sleep(time.Millisecond) // the last one still tells the others of its answer
	c.report("each asks one question, and gets all votes")

	time.Sleep(time.Minute)
	c.report("a minute at rest")

	if *members >= 250 {
		c.grow(session.MaxSessions + 1)
		beyond := c.add()
		c.serve(beyond)
		_, line, _ := strings.Cut(beyond.Terminal(), "NOT joined: ")
		fmt.Printf("Member %d reads: NOT joined: %s", len(c.laptops), line)
		if !strings.HasPrefix(line, "the team is full") {
			t.Error(beyond.Terminal())
		}
	}
	for _, l := range c.laptops { // kill the nodes, to avoid a goodbye between every pair
		l.Program.Kill()
	}
}

// A crowd is a team that counts its traffic.
type crowd struct {
	*sim.T
	laptops []*laptop.Laptop
	link    string

	start time.Time // start of the period that the next report covers
	sent  []int64   // bytes that each laptop had sent at start
}

func (c *crowd) add() *laptop.Laptop {
	l := laptop.New(c.T, fmt.Sprint("n", len(c.laptops)))
	c.writeTable(l)
	c.laptops, c.sent = append(c.laptops, l), append(c.sent, 0)
	return l
}

func (c *crowd) serve(l *laptop.Laptop) {
	if err := l.Serve(tableOf(l), "--model", "bayes", "--join", c.link); err != nil {
		c.Error(err)
	}
}

func tableOf(l *laptop.Laptop) string { return filepath.Join(l.Home, "fruit.csv") }

// writeTable makes up 30 rows for a new member.
func (c *crowd) writeTable(l *laptop.Laptop) {
	random, text := rand.New(rand.NewPCG(uint64(len(c.laptops)), 0)), []byte("size,sugar,ripe\n")
	for i := range 30 {
		mean, answer := 30+40*float64(i%2), []string{"no", "yes"}[i%2]
		text = fmt.Appendf(text, "%.1f,%.1f,%s\n", mean+15*random.NormFloat64(), mean+15*random.NormFloat64(), answer)
	}
	if err := os.WriteFile(tableOf(l), text, 0o600); err != nil {
		c.Fatal(err)
	}
}

// grow starts members all at once, and waits until each lists all.
func (c *crowd) grow(size int) {
	var starting sync.WaitGroup
	for len(c.laptops) < size {
		l := c.add()
		starting.Go(func() { c.serve(l) })
	}
	starting.Wait()
	end := time.Now().Add(5 * time.Minute)
	for _, l := range c.laptops {
		for size > 1 && !strings.Contains(l.Terminal(), fmt.Sprintf("You are in: %d members.", size)) {
			if time.Sleep(time.Second); time.Now().After(end) {
				c.Fatalf("%s does not list all:\n%s", l.Name, l.Terminal())
			}
		}
	}
}

// report prints what each member has sent since the last report.
func (c *crowd) report(what string) {
	var sum, most int64
	for i, l := range c.laptops {
		sent := l.Traffic().Sent - c.sent[i]
		sum, most, c.sent[i] = sum+sent, max(most, sent), c.sent[i]+sent
	}
	fmt.Printf("%d simulated members, %-56s %4.0f s, %6.0f KB sent by each, %6.0f KB at most\n",
		len(c.laptops), what+":", time.Since(c.start).Seconds(), float64(sum)/float64(len(c.laptops))/1000, float64(most)/1000)
	c.start = time.Now()
}
