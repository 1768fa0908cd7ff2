package session

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"slices"
	"testing"
)

func TestCompressedMessageMustMatchDeclaredLength(t *testing.T) {
	body := bytes.Repeat([]byte("vote"), 20_000)
	packed := deflate("", body)
	for name, c := range map[string]struct {
		length  int
		packed  []byte
		isValid bool
	}{
		"as announced":   {len(body), packed, true},
		"longer":         {100, packed, false},
		"shorter":        {len(body) + 1, packed, false},
		"over the limit": {maxBody + 1, packed, false},
		"cut off":        {len(body), packed[:len(packed)/2], false},
		"not compressed": {len(body), body, false},
	} {
		stream, result := (&Manager{ctx: t.Context()}).newRPCStream(&session{}, nil), make(chan outcome, 1)
		stream.asked[1] = result
		head := binary.AppendUvarint([]byte{answer | deflated, 1}, uint64(c.length))
		in := bufio.NewReader(bytes.NewReader(slices.Concat(head, c.packed, []byte("next"))))
		if err := stream.read(in); (err == nil) != c.isValid {
			t.Fatalf("%s: got %v", name, err)
		}
		if rest, _ := in.ReadString(0); c.isValid && (rest != "next" || !bytes.Equal((<-result).body, body)) {
			t.Errorf("%s: the body is wrong, or %q is left", name, rest)
		}
	}
}
