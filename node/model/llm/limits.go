package llm

import (
	"encoding/json"
	"errors"
	"net/http"
	"regexp"
	"sync"

	"caucus/node/model/upstream/wire"
)

var errRowTooLong = errors.New("the row is too long for the language model's context")

// limits remembers which prompts the server has found too long, in estimated tokens. The two sizes are separate, so
// that one huge row does not cost the other rows their examples.
type limits struct {
	mu           sync.Mutex
	budget       int // for a prompt with examples
	refusedAlone int // the shortest prompt without examples that was too long
}

func (l *limits) current() (budget, refusedAlone int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.budget, l.refusedAlone
}

// exclude lowers the limits, so that neither this prompt nor a longer one of its kind is sent again.
func (l *limits) exclude(prompt []chatMessage) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if tokens := estimateTokens(prompt...); rowsIn(prompt) > 1 {
		l.budget = min(l.budget, tokens/2)
	} else {
		l.refusedAlone = min(l.refusedAlone, tokens)
	}
}

// contextMessage matches the messages of vLLM, Ollama and older llama.cpp, which have no error code for a long prompt.
var contextMessage = regexp.MustCompile(`(?i)context (length|size|window)|maximum model length|prompt is too long`)

// isTooLong reports whether err is the server's refusal of a prompt for its length.
func isTooLong(err error) bool {
	no := wire.AsRefusal(err)
	if no == nil || no.Busy {
		return false
	}
	var reply struct{ Error struct{ Code, Type any } }
	_ = json.Unmarshal(no.Body, &reply) // other shapes are left to contextMessage
	return no.Status == http.StatusRequestEntityTooLarge ||
		reply.Error.Code == "context_length_exceeded" || // OpenAI
		reply.Error.Type == "exceed_context_size_error" || // llama.cpp
		no.Status >= http.StatusBadRequest && contextMessage.MatchString(no.Reason)
}
