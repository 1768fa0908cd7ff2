//go:build simulate

package scenarios

import (
	"context"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"caucus/internal/must"
)

var (
	searchFor = flag.Duration("for", 10*time.Minute, "how long TestSearch plays new scenarios")
	firstSeed = flag.Uint64("seed", rand.Uint64N(1e9), "of the first scenario")
	mostKinds = flag.Int("faults", 1, "TestSearch ends when it has found this many kinds of faults")
	shrinkFor = flag.Duration("shrink", 3*time.Minute, "how long to look for the fewest steps")
	players   = flag.Int("players", runtime.NumCPU(), "how many scenarios are played at a time")
)

// TestInput plays the scenario on standard input.
func TestInput(t *testing.T) {
	text, err := io.ReadAll(os.Stdin)
	must.NoError(t, err)
	play(t, string(text))
}

// An outcome is what came of one play.
type outcome struct {
	fault     string // the rule that was broken; empty if none
	output    string
	simulated time.Duration
}

var (
	brokenRule = regexp.MustCompile(`BROKEN: ([^:]+):|(?m)^(panic: [a-z ]+|fatal error: .*)|(DATA RACE)`)
	simulated  = regexp.MustCompile(`simulated (\S+)`)
)

// playApart plays a scenario in a process of its own, since a fault may be a panic, or may stop the simulated clock.
func playApart(scenario string) (o outcome) {
	child := exec.CommandContext(context.Background(), os.Args[0], "-test.run=^TestInput$", "-test.v", "-test.timeout=2m")
	child.Stdin = strings.NewReader(scenario)
	output, err := child.CombinedOutput()
	o.output = string(output)
	if found := simulated.FindStringSubmatch(o.output); found != nil {
		o.simulated, _ = time.ParseDuration(found[1])
	}
	if found := brokenRule.FindStringSubmatch(o.output); found != nil {
		o.fault = strings.Join(found[1:], "")
	} else if err != nil {
		o.fault = err.Error()
	}
	return o
}

// A search counts what all players have done.
type search struct {
	mu        sync.Mutex
	scenarios uint64
	simulated time.Duration
	faults    map[string]int
}

// TestSearch plays one seed after the other.
func TestSearch(t *testing.T) {
	s, start := &search{faults: map[string]int{}}, time.Now()
	ctx, stop := context.WithTimeout(t.Context(), *searchFor)
	defer stop()
	var playing sync.WaitGroup
	for range *players {
		playing.Go(func() {
			for ctx.Err() == nil {
				seed := s.next()
				o := playApart(generate(seed))
				isNew, kinds := s.count(o)
				if kinds >= *mostKinds {
					stop()
				}
				if isNew {
					fmt.Printf("Seed %d fails after %v: %s. Looking for the fewest steps ...\n", seed, time.Since(start).Round(time.Second), o.fault)
					fmt.Println(report(seed, o))
					t.Fail()
				} else if o.fault != "" {
					fmt.Printf("Seed %d fails, too: %s.\n", seed, o.fault)
				}
			}
		})
	}
	playing.Wait()
	fmt.Printf("%d scenarios from seed %d on, %.1f simulated hours in %v. Faults: %v\n",
		s.scenarios, *firstSeed, s.simulated.Hours(), time.Since(start).Round(time.Second), s.faults)
}

func (s *search) next() (seed uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.scenarios++; s.scenarios%250 == 0 {
		fmt.Printf("%d scenarios so far\n", s.scenarios)
	}
	return *firstSeed + s.scenarios - 1
}

// count adds an outcome. It reports whether that is a new kind of fault, and how many kinds there are.
func (s *search) count(o outcome) (isNew bool, kinds int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.simulated += o.simulated; o.fault != "" {
		s.faults[o.fault]++
	}
	return s.faults[o.fault] == 1, len(s.faults)
}

// report shrinks the scenario of a seed, and writes it as a test.
func report(seed uint64, first outcome) string {
	const plays = 10
	last := first
	failures := func(scenario string, tries, enough int) (n int) {
		for i := 0; i < tries && n < enough; i++ {
			if o := playApart(scenario); o.fault == first.fault {
				last, n = o, n+1
			}
		}
		return n
	}
	scenario, tries := generate(seed), 1
	if failures(scenario, 2, 2) < 2 { // the failure depends on goroutine scheduling
		tries = 4
	}
	end := time.Now().Add(*shrinkFor)
	scenario = shrink(scenario, func(shorter string) bool { return time.Now().Before(end) && failures(shorter, tries, 1) == 1 })
	often := failures(scenario, plays, plays)
	indented := "\t\t" + strings.ReplaceAll(scenario, "\n", "\n\t\t")
	return fmt.Sprintf("%s\n// Seed %d: %s, in %d of %d plays.\nfunc TestSeed%[2]d(t *testing.T) {\n\tplay(t, `\n%[6]s`)\n}\n",
		last.output, seed, first.fault, often, plays, strings.TrimSuffix(indented, "\t"))
}
