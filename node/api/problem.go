package api

import (
	"net/http"

	"caucus/internal/advice"
)

// Problem is the body of every reply that is an error (RFC 9457), of type
// application/problem+json.
type Problem struct {
	Title  string `json:"title"`
	Status int    `json:"status"`
	Detail string `json:"detail"` // what is wrong and what to do
	Err    string `json:"error"`  // a copy of Detail, for clients that expect "error"
	Votes  []Vote `json:"votes,omitempty"`

	Advice []advice.Advice `json:"advice,omitempty" description:"The advice in detail, for clients that word it themselves."`
}

// NewProblem returns an error that has its HTTP status. contained is the advice in text.
func NewProblem(status int, text string, contained ...advice.Advice) *Problem {
	return &Problem{Title: http.StatusText(status), Status: status, Detail: text, Err: text, Advice: contained}
}

func (p *Problem) Error() string { return p.Err }

// Health is the reply of GET /healthz and GET /readyz.
type Health struct {
	Status string `json:"status"`
}
