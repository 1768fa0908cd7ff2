package weight

import "caucus/node/vote"

// ShareAmongCopies divides the weights of a row's ballots in place, so that the copies of one model have one vote
// together. Only the copies that voted share it. Call it once, after Weigh.
func ShareAmongCopies(ballots []vote.Ballot) {
	var copies map[int]float64
	for i := range ballots {
		if b := &ballots[i]; b.CopyID != 0 && b.Abstain == "" {
			if copies == nil {
				copies = map[int]float64{}
			}
			copies[b.CopyID]++
		}
	}
	for i := 0; i < len(ballots) && copies != nil; i++ {
		ballots[i].Weight /= max(1, copies[ballots[i].CopyID])
	}
}
