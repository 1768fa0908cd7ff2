// Package split decides which rows of a table members get for training, and which stay hidden as the test. It reads and
// writes files, but uses no network.
//
//	Load ──> State ──────┐                        ┌─> a ConfirmationError for the organiser, if private data would be sent
//	                     ├──Change──> Outcome ────┼─> State ──WithTest──> State ──Commit──> the disk
//	the file ─> Settings ┘                        ├─> HandOut, the members' training table
//	                                              └─> Test ──Prepare──> TestSet
//	a file or folder ──OpenTest───────────────────────^
//
// The saved [State] has a hash of each cell, and the role (side) of each row: handed out for training, hidden for the test,
// or withheld from both. When the organiser edits the file, the pure function [Change] finds the known rows in it (package
// rowmatch) and keeps their roles. Test rows are drawn only when a competition begins (draw.go).
//
// A leaderboard needs only the [TestSet], and the [SavedTest] of each earlier test. [State.CountHidden] tells whether a
// model was trained on hidden rows, before a copy of it leaves.
package split
