package api

import "time"

// An EventKind says what has happened.
type EventKind string

// The kinds of events that change a node or its team.
const (
	EventStart        EventKind = "start"
	EventStop         EventKind = "stop" // this node is shutting down gracefully
	EventJoin         EventKind = "join"
	EventRecovery     EventKind = "recovery"     // a known member is online again
	EventFailure      EventKind = "failure"      // a member has gone offline without a goodbye
	EventShutdown     EventKind = "shutdown"     // a member has said goodbye
	EventNewModel     EventKind = "new-model"    // a member has come back with another model
	EventLeave        EventKind = "leave"        // a member is no longer in this node's team
	EventRemoval      EventKind = "removal"      // Peer has removed Member
	EventRefusal      EventKind = "refusal"      // Peer tried to remove Member, but is not the administrator
	EventResignation  EventKind = "resignation"  // the administrator has left
	EventIncompatible EventKind = "incompatible" // a member has another protocol; Detail says who must update
	EventNotJoined    EventKind = "not-joined"
	EventPassword     EventKind = "password" // the node's password was rotated
	EventURL          EventKind = "url"
	EventTunnel       EventKind = "tunnel" // the node's tunnel is not open
	EventModelDown    EventKind = "model-down"
	EventModelUp      EventKind = "model-up"
	EventMuted        EventKind = "muted"
	EventUnmuted      EventKind = "unmuted"
	EventNotLent      EventKind = "not-lent"
	EventMismatch     EventKind = "mismatch" // the tables of Members differ
	EventCutOff       EventKind = "cut-off"  // requests have outlasted the drain timeout
	EventNote         EventKind = "note"     // a warning that only has a text
)

// The kinds of events that ordinary use causes.
const (
	EventVote       EventKind = "vote"
	EventPrediction EventKind = "prediction" // this node has combined the votes of a round
	EventGossip     EventKind = "gossip"     // Peer has delivered a round of Member
	EventRepair     EventKind = "repair"     // Peer has delivered rounds that this node had missed
	EventRepairSent EventKind = "repair-sent"
	EventWeights    EventKind = "weights"
	EventDropped    EventKind = "dropped" // the reader was too slow
)

// An Event is one line of "caucus monitor". It has no feature values. Its kind says which fields are set.
type Event struct {
	Seq   uint64    `json:"seq" description:"counts the events of this process"`
	Time  time.Time `json:"time" description:"when this node observed it"`
	Kind  EventKind `json:"kind" description:"what happened, such as join, failure, recovery, vote, gossip, repair or weights"`
	Level string    `json:"level" enum:"debug,info,warn" description:"its log level"`
	Text  string    `json:"text" description:"the event as a sentence"`
	Past  bool      `json:"past,omitempty" description:"it happened before the stream was opened"`

	Member   string `json:"member,omitempty" description:"name of the member that it is about"`
	MemberID string `json:"member_id,omitempty" description:"id of that member"`
	Model    string `json:"model,omitempty" description:"its model type"`
	URL      string `json:"url,omitempty" description:"its URL, or this node's public one"`
	Version  string `json:"version,omitempty" description:"its Caucus version"`
	Peer     string `json:"peer,omitempty" description:"name of the member that delivered, relayed or caused it"`
	PeerID   string `json:"peer_id,omitempty" description:"id of that member"`

	Round   string   `json:"round,omitempty" description:"id of the round"`
	Path    string   `json:"path,omitempty" enum:"push,gossip,repair" description:"how the round arrived"`
	Label   string   `json:"label,omitempty" description:"the predicted class or value, for a single row"`
	Outcome string   `json:"outcome,omitempty" description:"outcome of a vote, or status of a prediction"`
	Weight  *float64 `json:"weight,omitempty" description:"the vote's share of the prediction, for a single row"`
	Lent    bool     `json:"lent,omitempty" description:"the vote came from a lent model on this node"`
	MS      float64  `json:"ms,omitempty" description:"latency in milliseconds"`
	Count   int      `json:"count,omitempty" description:"number of rows, rounds, notes or dropped events"`

	Detail  string         `json:"detail,omitempty" description:"the reason for a warning"`
	Columns []string       `json:"columns,omitempty" description:"the columns of a mismatch"`
	Members []string       `json:"members,omitempty" description:"the members of a mismatch"`
	Weights []WeightChange `json:"weights,omitempty" description:"the mean weight of each voter"`

	Before ModelSummary `json:"before,omitzero" description:"new-model: the member's previous model"`
	After  ModelSummary `json:"after,omitzero" description:"new-model: its model now"`
}

// A ModelSummary has the type and the score on a member's model card.
type ModelSummary struct {
	Member   string  `json:"member" description:"name of the member at that time"`
	Model    string  `json:"model" description:"model type"`
	Accuracy float64 `json:"accuracy,omitempty" description:"held-out accuracy that the member reports, from 0 to 1; absent if not measured"`
	Error    float64 `json:"error,omitempty" description:"regression: held-out MAE that the member reports; absent if not measured"`
}

// A WeightChange has a voter's mean weight, and that of the previous event.
type WeightChange struct {
	Member   string   `json:"member" description:"name of the voter"`
	MemberID string   `json:"member_id" description:"its id"`
	Weight   float64  `json:"weight" description:"its weight now, from 0 to 1"`
	Before   *float64 `json:"before,omitempty" description:"its previous weight, if that differs"`
}
