// Package scenarios runs random sequences of user actions and failures, to find ordering bugs. It has only tests.
//
// A scenario is a list of steps for three to six people, each with a simulated laptop that runs the real "caucus serve":
//
//	ana types data=own model=tree lend=true
//	bo types data=own model=linear join=ana
//	ana is-killed
//	all calm
//
// While it is played, the test records what Caucus told each person. These rules must hold:
//
//  1. After a quiet minute, all who can reach each other list the same members. They have each other's newest model card,
//     lent model and labelled rows, as far as their privacy settings allow (convergence_test.go).
//  2. A reply names every member that is missing. A restart changes no weight, and fixed weights count exactly
//     (answers_test.go).
//  3. What Caucus reported as saved is never lost: labelled rows, settings (settings_test.go) and hidden-test scores
//     (contest_test.go).
//  4. Planted secret values never appear in outgoing plaintext (secrets_test.go). Rows and columns that were kept
//     back are not shared without the user's consent (contest_test.go).
//  5. A change that is refused has changed nothing, and sent nothing (settings_test.go, secrets_test.go).
//  6. A replaced or withdrawn lent model never returns (lent_models_test.go).
//  7. Each recent round reaches its connected audience, and nobody else (rounds_test.go).
//  8. Within six minutes of a healing, all who want a team and have its token are in it. A node that has left dials
//     nobody, a token file undoes no removal, and only a pinned administrator's removals count (membership_test.go).
//  9. No locked-out key obtains a token without the current link, even as a lender or under a second name. No kept
//     member is locked out, even if the remover has never met it. A node that has seen a removal sends the removed
//     member no row (removals_test.go, rights_test.go).
//  10. Training rows leave only under --send-rows, without targets or hidden rows, and only to teammates. A link to
//     another team ends the setting (sample_test.go).
//  11. No secret that is planted in a table reaches a guest, nor a teammate without a consent for its team and task
//     (planted_test.go).
//
// steps_test.go lists the steps, and generate_test.go makes a scenario from a seed. "go test" plays a few seeds, and
// the scenarios of known_failures_test.go. "make simulate" plays new seeds for ten minutes. It shrinks a failing
// scenario to the fewest steps that still fail, and prints them as a test for known_failures_test.go. Goroutine
// scheduling varies between runs, so it also says how often that scenario fails.
//
// To cover a new add-on, add a step to verbs and to the generator, and a rule where it fits.
package scenarios
