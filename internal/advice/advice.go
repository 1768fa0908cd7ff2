// Package advice holds the sentences that tell a user which setting to change.
//
// A terminal has flags, and the web UI has controls, so one sentence cannot serve both. An Advice therefore has a stable
// code and values beside its sentence for the terminal. Replies list the advice that their messages contain, and
// node/server/web/assets/advice.js has the web UI's sentence for each code.
//
// An Advice is an argument of a message:
//
//	fmt.Errorf("%s is not a usable target. %w", column, advice.ChooseTarget)
//	note.Notice("%s may leak the target. %s", column, advice.Drop(column))
//
// It is also the fix of a note; python/caucus/_fixes.py words those. A one-off sentence that suits every interface needs
// no code. It may name its flag in parentheses, which the web UI omits: "Lend your model (--lend)."
package advice

// An Advice is one sentence about what to do. It has no full stop, because it may end with a command.
type Advice struct {
	Code   string            `json:"code" description:"Identifies the advice, such as choose_target. Codes are stable; the text may change."`
	Values map[string]string `json:"values,omitempty" description:"The variable parts of the text, such as column names."`
	Text   string            `json:"text" description:"The sentence for a terminal, exactly as it occurs in a message of this reply."`

	Setting string `json:"setting,omitempty" description:"The setting or option to change, if there is one."`
	Value   string `json:"value,omitempty" description:"Its new value; a list is one line of CSV."`
}

// On returns advice that ends with a command, directed to the node at an address such as localhost:5001. Without that,
// the command would act on the node that was started last. address may be empty.
func (a Advice) On(address string) Advice {
	if address != "" {
		a.Text += " --node " + address
	}
	return a
}

// Error returns the sentence for a terminal. It lets an error wrap an Advice with %w.
func (a Advice) Error() string { return a.Text }

// Mark returns err, and records that its message contains some advice.
func Mark(err error, contained []Advice) error { return marked{err, contained} }

type marked struct {
	error
	contained []Advice
}

func (m marked) Unwrap() error { return m.error }

// In returns the advice among the arguments of a message, including advice that an error wraps.
func In(args ...any) (found []Advice) {
	for _, arg := range args {
		switch arg := arg.(type) {
		case Advice:
			found = append(found, arg)
		case marked:
			found = append(append(found, arg.contained...), In(arg.error)...)
		case interface{ Unwrap() error }:
			found = append(found, In(arg.Unwrap())...)
		case interface{ Unwrap() []error }:
			for _, err := range arg.Unwrap() {
				found = append(found, In(err)...)
			}
		}
	}
	return found
}
