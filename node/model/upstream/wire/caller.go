package wire

import (
	"context"
	"fmt"
	"net/http"

	"caucus/node/queue"
)

// ErrorFor returns err as the caller of ctx may read it. Only the node's owner gets a server's own words, which may
// quote a key in a form that no mask finds. Guests get its status. So do teammates, whose nodes have guests, too.
func ErrorFor(ctx context.Context, err error) error {
	no := AsRefusal(err)
	if no == nil || queue.IsOwner(ctx) {
		return err
	}
	text := "its model server gives no valid prediction"
	if no.Status != 0 {
		text = fmt.Sprintf("its model server rejects the request: %d %s", no.Status, http.StatusText(no.Status))
	}
	switch {
	case no.isPublic:
		text = no.Reason
	case no.advice != "":
		text += ". " + no.advice
	case !no.Busy:
		text += ". Only its owner can see why, with its node's password"
	}
	return reworded{text, err}
}

// RefusePublicly is like Refuse, for a reason that quotes no reply, so that anybody may read it.
func RefusePublicly(format string, values ...any) error {
	return &Refusal{Reason: fmt.Sprintf(format, values...), Kind: Unreadable, isPublic: true}
}

// reworded is an error with another text.
type reworded struct {
	text string
	err  error
}

func (r reworded) Error() string { return r.text }
func (r reworded) Unwrap() error { return r.err }
