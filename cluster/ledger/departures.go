package ledger

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"slices"

	"caucus/cluster/identity"
)

const (
	departureMagic    = "departure\x01"
	maxDepartures     = 256
	maxDepartureBytes = 300
	maxSerialGap      = 1 << 20 // keeps a member from using up the serial numbers
)

// A Status says that a member has gone, or that it is back.
type Status struct {
	Member identity.ID `json:"member"`
	Team   string      `json:"team"`   // stands for one of the team's tokens, so that it counts in no other team
	Serial uint64      `json:"serial"` // a Lamport clock
	IsBack bool        `json:"back,omitempty"`
}

// A Departure is a signed Status: a leave or a return if the member is its author, and otherwise a retirement. Its JSON
// form is the signed message, which decoding verifies.
type Departure struct {
	Status
	Author identity.ID
	signed []byte
}

func (d Departure) MarshalJSON() ([]byte, error) { return json.Marshal(d.signed) }

func (d *Departure) UnmarshalJSON(text []byte) (err error) {
	if err := json.Unmarshal(text, &d.signed); err != nil {
		return err
	}
	if len(d.signed) > maxDepartureBytes {
		return errors.New("a departure is too large")
	}
	d.Author, err = verify(d.signed, departureMagic, &d.Status)
	return err
}

func compareAge(a, b Departure) int {
	return cmp.Or(cmp.Compare(a.Serial, b.Serial), bytes.Compare(a.signed, b.signed))
}

// Departures has the last record about each member, the newest last. It is never changed in place.
type Departures []Departure

// Sign returns a record that is newer than all in ds. It sets status.Serial.
func (ds Departures) Sign(author *identity.Key, status Status) Departure {
	status.Serial = ds.lastSerial() + 1
	return Departure{Status: status, Author: author.ID(), signed: sign(author, departureMagic, status)}
}

func (ds Departures) lastSerial() uint64 {
	if len(ds) == 0 {
		return 0
	}
	return ds[len(ds)-1].Serial
}

// With adds a record, and reports whether it was news. The order in which records arrive does not matter.
func (ds Departures) With(d Departure) (_ Departures, isNews bool) {
	isSuperseded := slices.ContainsFunc(ds, func(old Departure) bool {
		return old.Member == d.Member && compareAge(old, d) >= 0
	})
	isTooOld := len(ds) >= maxDepartures && compareAge(d, ds[0]) < 0
	if isSuperseded || isTooOld || d.Serial > ds.lastSerial()+maxSerialGap {
		return ds, false
	}
	next := slices.DeleteFunc(slices.Clone(ds), func(old Departure) bool { return old.Member == d.Member })
	next = append(next, d)
	slices.SortFunc(next, compareAge)
	return next[max(0, len(next)-maxDepartures):], true
}

// IsGone reports whether a member has left or was retired.
func (ds Departures) IsGone(id identity.ID) bool {
	return slices.ContainsFunc(ds, func(d Departure) bool { return d.Member == id && !d.IsBack })
}

// HasLeft reports whether a member has left of its own accord.
func (ds Departures) HasLeft(id identity.ID) bool {
	return slices.ContainsFunc(ds, func(d Departure) bool { return d.Member == id && d.Author == id && !d.IsBack })
}
