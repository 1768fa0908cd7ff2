package table

// Hash mixes a text into a hash, ignoring ASCII case and treating "1,5" as "1.5". The hashes are saved and sent to other
// nodes, so the algorithm must not change.
func Hash(hash uint64, text string) uint64 {
	const prime = 1099511628211
	for _, b := range []byte(text) {
		switch {
		case 'A' <= b && b <= 'Z':
			b += 'a' - 'A'
		case b == ',':
			b = '.'
		}
		hash = (hash ^ uint64(b)) * prime
	}
	return Mix(hash)
}

// Mix scrambles the bits of x. Different inputs give different results.
func Mix(x uint64) uint64 {
	const odd = 0x9e3779b97f4a7c15
	for range 2 {
		x = (x + 1) * odd
		x ^= x >> 32
	}
	return x
}
