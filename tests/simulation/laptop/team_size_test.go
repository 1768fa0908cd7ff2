//go:build bench

package laptop_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"caucus/bench/goal"
	"caucus/cluster/session"
	"caucus/internal/must"
	"caucus/ml"
	"caucus/node/api"
	"caucus/tests/simulation"
	"caucus/tests/simulation/laptop"
)

var members = flag.Int("members", 250, "how many TestMany starts")

// TestMany lets very many members meet and answer, each with "caucus serve" on a laptop of its own. Then it fills the
// team, and one more comes.
func TestMany(t *testing.T) { simulation.Run(t, testMany) }

func testMany(t *simulation.T) {
	c := &crowd{T: t, start: time.Now()}
	c.grow(1)
	team, _ := c.laptops[0].API().Members(t.Context())
	c.link = team.JoinLink
	c.grow(*members)
	c.report("until each lists all")

	time.Sleep(2 * time.Minute)
	c.report("the next two minutes, in which they measure each other")

	time.Sleep(time.Minute)
	c.report("a minute at rest")

	c.measureGossip()

	for _, l := range c.laptops {
		c.ask(l)
	}
	time.Sleep(15 * time.Second)
	c.report("each asks one question, and gets all votes and rounds")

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
	*simulation.T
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
	must.WriteFile(c, tableOf(l), text)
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
		for size > 1 && !strings.Contains(l.Terminal(), fmt.Sprintf(": %d members.", size)) {
			if time.Sleep(time.Second); time.Now().After(end) {
				c.Fatalf("%s does not list all:\n%s", l.Name, l.Terminal())
			}
		}
	}
}

// ask sends one request to a member, checks that all vote, and returns the ID of the round.
func (c *crowd) ask(l *laptop.Laptop) string {
	row := api.Features{List: ml.Row{ml.Number(90), ml.Number(80)}}
	answer, err := l.API().Consensus(c.Context(), row, api.Options{Wait: "all"})
	if err != nil || answer.Counted != len(c.laptops) || answer.Label != "yes" {
		c.Fatalf("%s: %s, %v", l.Name, answer.Summary, err)
	}
	return answer.Round
}

// measureGossip follows single rounds on links with a delay of 20 ms. Its byte counts include the votes, and all other traffic
// of the 15 s after a request.
func (c *crowd) measureGossip() {
	const rounds, window = 10, 15 * time.Second
	c.setDelay(20 * time.Millisecond)
	defer c.setDelay(0)
	var mostByAsker int64
	var slowest99, slowest time.Duration
	before := c.totalSent()
	for i := range rounds {
		asker := c.laptops[i*len(c.laptops)/rounds]
		askerBefore, end := asker.Traffic().Sent, time.Now().Add(window)
		arrivals := c.awaitRound(c.ask(asker))
		time.Sleep(time.Until(end))
		mostByAsker = max(mostByAsker, asker.Traffic().Sent-askerBefore)
		slowest99, slowest = max(slowest99, arrivals[len(arrivals)*99/100]), max(slowest, arrivals[len(arrivals)-1])
	}
	byTeam := (c.totalSent() - before) / rounds
	size := fmt.Sprint(len(c.laptops), " simulated members, one request: ")
	met := []bool{
		goal.AtMost(size+"the asker sends", float64(mostByAsker)/1000, "KB", 300),
		goal.AtMost(size+"the team sends", float64(byTeam)/1000, "KB", 2600),
		goal.AtMost(size+"99% have it after", slowest99.Seconds(), "s", 5),
		goal.AtMost(size+"all have it after", slowest.Seconds(), "s", 60),
	}
	if slices.Contains(met, false) {
		c.Error("gossip misses a target")
	}
	c.report(fmt.Sprint(rounds, " such requests"))
}

// awaitRound returns how long a round took to reach each member, the quickest first.
func (c *crowd) awaitRound(id string) (arrivals []time.Duration) {
	start, waiting := time.Now(), slices.Clone(c.laptops)
	for len(waiting) > 0 {
		if time.Sleep(500 * time.Millisecond); time.Since(start) > time.Minute {
			c.Fatalf("%d members lack the round after a minute", len(waiting))
		}
		waiting = slices.DeleteFunc(waiting, func(l *laptop.Laptop) bool {
			_, rounds, _ := l.Send("GET /rounds", nil) // an error counts as a missing round
			hasRound := strings.Contains(rounds, id)
			if hasRound {
				arrivals = append(arrivals, time.Since(start))
			}
			return hasRound
		})
	}
	return arrivals
}

func (c *crowd) setDelay(delay time.Duration) {
	for _, from := range c.laptops {
		for _, to := range c.laptops {
			if from != to {
				c.Delay(from.Host, to.Host, delay)
			}
		}
	}
}

func (c *crowd) totalSent() (sum int64) {
	for _, l := range c.laptops {
		sum += l.Traffic().Sent
	}
	return sum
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
