package api

import "net/http"

// Problem is the body of every reply that is an error (RFC 9457), of type
// application/problem+json.
type Problem struct {
	Title  string `json:"title"`
	Status int    `json:"status"`
	Detail string `json:"detail"` // what is wrong and what to do
	Err    string `json:"error"`  // a copy of Detail, for clients that expect "error"
	Votes  []Vote `json:"votes,omitempty"`
}

// NewProblem returns an error that has its HTTP status.
func NewProblem(status int, text string) *Problem {
	return &Problem{Title: http.StatusText(status), Status: status, Detail: text, Err: text}
}

func (p *Problem) Error() string { return p.Err }

// Health is the reply of GET /healthz and GET /readyz.
type Health struct {
	Status string `json:"status"`
}
