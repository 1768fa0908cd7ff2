package event

import (
	"bytes"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"caucus/node/api"
)

func TestASlowReaderMissesTrafficButNoNotice(t *testing.T) {
	s := NewStream(nil)
	r, stop := s.Watch()
	defer stop()
	s.Publish(api.Event{Kind: api.EventFailure, Member: "bo"})
	for range capacity + 7 {
		s.Publish(api.Event{Kind: api.EventVote, Outcome: api.OK})
	}
	events, more := r.Read()
	if len(events) != capacity+2 || events[0].Count != 7 || events[1].Text != "bo stopped responding" {
		t.Fatalf("%d events, beginning with %+v", len(events), events[:2])
	}
	s.Publish(api.Event{Kind: api.EventJoin, Member: "cy"})
	<-more
	if events, _ = r.Read(); len(events) != 1 || events[0].Past {
		t.Errorf("the next read has %+v", events)
	}
}

func TestAWatcherGetsRecentEventsAndMakesTheStreamWatched(t *testing.T) {
	s := NewStream(nil)
	s.Publish(api.Event{Kind: api.EventRepair, Count: 1})
	before := s.IsWatched()
	r, stop := s.Watch()
	events, _ := r.Read()
	during := s.IsWatched()
	stop()
	if len(events) != 1 || !events[0].Past || before || !during || s.IsWatched() {
		t.Errorf("%+v; watched before, during and after: %v, %v, %v", events, before, during, s.IsWatched())
	}
}

func TestEachKindIsOneLineOfTextAndOneLogRecord(t *testing.T) {
	for kind := range kinds {
		t.Run(string(kind), func(t *testing.T) {
			var log bytes.Buffer
			s := NewStream(slog.New(slog.NewJSONHandler(&log, &slog.HandlerOptions{Level: slog.LevelDebug})))
			r, stop := s.Watch()
			defer stop()
			const name = "bo\n\x1b[2J"
			e := api.Event{Kind: kind, Member: name, Peer: name, Detail: name, Label: "ill", Outcome: api.OK}
			e.Weights = []api.WeightChange{{Member: name}}
			s.Publish(e)
			events, _ := r.Read()
			if text := events[0].Text; text == "" || strings.ContainsAny(text, "\n\x1b") || strings.Contains(text, "%!") {
				t.Errorf("the text is %q", text)
			}
			if record := log.String(); strings.Count(record, "\n") != 1 || strings.Contains(record, `"ill"`) {
				t.Errorf("the log has %s", record)
			}
		})
	}
}

func TestALoggedWarningBecomesANoteWithoutItsValues(t *testing.T) {
	s := NewStream(nil)
	r := s.Notices()
	log := s.Tee(slog.New(slog.DiscardHandler))
	log.Info("found a tunnel")
	log.Warn("saving failed", "error", "Age=29")
	if events, _ := r.Read(); len(events) != 1 || events[0].Text != "saving failed" {
		t.Errorf("%+v", events)
	}
}

func TestSummarizeMergesMembersThatDidTheSame(t *testing.T) {
	var events []api.Event
	for _, name := range []string{"a", "b", "c", "d", "e"} {
		events = append(events, api.Event{Kind: api.EventJoin, Member: name})
	}
	events = append(events,
		complete(api.Event{Kind: api.EventRemoval, Member: "e", Peer: "a"}),
		api.Event{Kind: api.EventShutdown, Member: "a"}, api.Event{Kind: api.EventShutdown, Member: "b"})
	want := []string{"a, b, c and 2 others joined", "a removed e", "a and b shut down"}
	if got := Summarize(events); !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}

func TestANewModelHasOnlyTheScoresOfItsCards(t *testing.T) {
	got := Describe(api.Event{
		Kind:   api.EventNewModel,
		Before: api.ModelSummary{Member: "b-tree", Model: "tree", Error: 12345.6},
		After:  api.ModelSummary{Member: "b-flask", Model: "flask"},
	})
	if got != "b-tree changed its model from tree (MAE 12,300) to flask, and is now named b-flask" {
		t.Error(got)
	}
}
