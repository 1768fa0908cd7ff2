package server

import (
	"bytes"
	"encoding/json"
	"time"

	"github.com/gin-gonic/gin"

	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/question"
	"caucus/node/team"
)

// stream sends each vote as it comes, then the answer.
func (s *Server) stream(c *gin.Context, v *team.View, asked question.Rows, o consensus.Options, quorum int) {
	o.OnVote = func(v api.Vote) { sendEvent(c, "vote", v) }
	r := consensus.Ask(c.Request.Context(), v, asked, o)
	if err := s.finishRound(c, r, quorum); err != nil {
		sendEvent(c, "problem", err)
		return
	}
	sendEvent(c, "answer", r.Consensus)
}

// sendEvent writes one server-sent event.
func sendEvent(c *gin.Context, name string, body any) {
	c.Header("Cache-Control", "no-store")
	c.Header("X-Accel-Buffering", "no") // turn off nginx's buffering
	c.SSEvent(name, body)
	c.Writer.Flush()
}

// events streams the members, the weights and the recent rounds to the page. It checks for changes once a second.
func (s *Server) events(c *gin.Context) (any, error) {
	c.Header("Content-Type", "text/event-stream")
	c.Header("Cache-Control", "no-store")
	c.Header("X-Accel-Buffering", "no") // turn off nginx's buffering
	last := map[string][]byte{}
	sendIfChanged := func(name string, body any) {
		text, err := json.Marshal(body)
		if err == nil && !bytes.Equal(text, last[name]) {
			last[name] = text
			sendEvent(c, name, body)
		}
	}
	tick := time.Tick(time.Second)
	for quiet := 0; ; quiet++ {
		if quiet%15 == 0 { // keep-alive: proxies close idle connections
			if _, err := c.Writer.WriteString(": still here\n\n"); err != nil {
				return nil, nil
			}
			c.Writer.Flush()
		}
		members, _ := s.members(c)
		sendIfChanged("members", members)
		weights, _ := s.weights(c)
		sendIfChanged("weights", weights)
		if rounds := s.Recent.List(s.Team.Now()); len(rounds) > 0 {
			sendIfChanged("rounds", rounds[:min(20, len(rounds))])
		}
		select {
		case <-c.Request.Context().Done():
			return nil, nil
		case <-tick:
		}
	}
}
