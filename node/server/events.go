package server

import (
	"context"
	"time"

	"github.com/gin-gonic/gin"

	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/consensus/reply"
	"caucus/node/consensus/wording"
	"caucus/node/input"
	"caucus/node/team"
)

// stream runs a round, and sends each vote as a server-sent event when it arrives, followed by the ensemble prediction.
func (s *Server) stream(c *gin.Context, v *team.View, asked input.Rows, o consensus.Options, quorum int) {
	o.OnVote = func(r *consensus.Round, voter int) { sendEvent(c, "vote", reply.Votes(r, r.Count(0))[voter]) }
	r := consensus.Ask(c.Request.Context(), v, asked, o)
	answer, err := s.finishRound(c, r, quorum)
	if err != nil {
		sendEvent(c, "problem", err)
		return
	}
	sendEvent(c, "answer", answer)
}

// sendEvent writes one server-sent event.
func sendEvent(c *gin.Context, name string, body any) {
	event, err := formatEvent(name, body)
	if err != nil {
		event, _ = formatEvent("problem", internalError(err)) // cannot fail for strings
	}
	setStreamHeaders(c)
	_, _ = c.Writer.WriteString(event) // if the client has gone, the request's context ends the round
	c.Writer.Flush()
}

// events streams all that the web UI shows to its owner, as it changes.
func (s *Server) events(c *gin.Context) (any, error) {
	s.Team.Cluster.Dialer.RedialSoon() // whoever opens the web UI expects to see the members that are back
	core := func(ctx context.Context, send func(string, any) bool) {
		Repeat(ctx, time.Second, func() {
			send("members", s.Members(ctx))
			send("sharing", s.factsForPage(c).Sharing())
			send("weights", s.weightsForPage(c))
			send("rounds", s.Recent.List(s.Team.CurrentView(), 20))
		})
	}
	feeds := []Feed{s.cardFeed(c), core, Polled("settings", func(c *gin.Context) any { return s.setupFor(c) })(c)}
	for _, feedFor := range s.Feeds {
		feeds = append(feeds, feedFor(c))
	}
	s.ServeFeeds(c, feeds...)
	return nil, nil
}

// guestEvents is events for a page without the password. With ?follow=false, or if too many guests have a stream, it
// ends after the first event of each feed.
func (s *Server) guestEvents(c *gin.Context) (any, error) {
	defer s.guestStreams.Add(-1)
	follows := s.guestStreams.Add(1) <= MaxGuestStreams && c.Query("follow") != "false"
	feeds := []Feed{s.cardFeed(c)}
	for _, feedFor := range s.GuestFeeds {
		feeds = append(feeds, feedFor(c))
	}
	if !follows {
		feeds = []Feed{firstEvents(feeds)}
	}
	s.ServeFeeds(c, feeds...)
	return nil, nil
}

// firstEvents returns a feed with one event of each of the given ones, and then the event "end".
func firstEvents(feeds []Feed) Feed {
	return func(ctx context.Context, send func(string, any) bool) {
		for _, feed := range feeds {
			once, stop := context.WithCancel(ctx)
			feed(once, func(name string, body any) bool {
				defer stop()
				return send(name, body)
			})
			stop()
		}
		send("end", nil)
	}
}

type monitorQuery struct {
	Follow bool `query:"follow" default:"true" example:"false" description:"false: end after the recent events"`
}

// monitor streams the node's events. Unlike /events, it makes the node neither dial nor validate.
func (s *Server) monitor(c *gin.Context) (any, error) {
	reader, stop := s.Events.Watch()
	defer stop()
	if c.Query("follow") == "false" {
		events, _ := reader.Read()
		setStreamHeaders(c)
		for _, e := range events {
			sendEvent(c, "event", e)
		}
		return nil, nil
	}
	s.Team.Changed() // weights are reported only while somebody watches
	s.ServeFeeds(c, func(ctx context.Context, send func(string, any) bool) {
		for ctx.Err() == nil {
			events, more := reader.Read()
			for _, e := range events {
				send("event", e)
				if e.Kind == api.EventStop && !e.Past {
					return
				}
			}
			select {
			case <-ctx.Done():
			case <-more:
			}
		}
	})
	return nil, nil
}

// weightsForPage returns what GET /weights does. In a class it returns the current weights without calling Await, which would
// start an evaluation just because the web UI is open.
func (s *Server) weightsForPage(c *gin.Context) any {
	v := s.Team.CurrentView()
	if v.Role == "" {
		weights, _ := s.weights(c)
		return weights
	}
	weights := wording.Weights(v)
	if !v.Measured && v.Role == api.Student {
		weights.Worth.Text = "In a class, your node evaluates the others only when you request a prediction, or the leaderboard on your own table."
	}
	return weights
}
