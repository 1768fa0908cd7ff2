package lend

// SealedBytes returns the size of the parcel's encrypted held-out votes.
func (p *Parcel) SealedBytes() int { return len(p.votes) }
