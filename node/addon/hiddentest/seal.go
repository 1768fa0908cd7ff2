package hiddentest

import (
	"bufio"
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"caucus/cluster/identity"
	"caucus/cluster/reach"
	"caucus/node/addon/hiddentest/split"
)

// seal encodes t for sending: the Offer as a line of JSON, then the CSV, gzipped and encrypted with the team's token.
func seal(t *split.HandOut, token identity.Token) []byte {
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	_ = json.NewEncoder(z).Encode(t.Offer) // writing to a buffer cannot fail
	_, _ = z.Write(t.CSV)
	_ = z.Close()
	return token.Seal(packed.Bytes())
}

// unseal decodes the output of seal. Truncated or damaged input is an error.
func unseal(from io.Reader, token identity.Token) (*split.HandOut, error) {
	const limit = split.MaxBytes + split.MaxBytes/2 // leave room for CSV quoting
	sealed, readErr := io.ReadAll(io.LimitReader(from, limit))
	packed, err := token.Open(sealed)
	if readErr != nil || err != nil {
		return nil, errors.New("the download of the table was interrupted")
	}
	z, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return nil, err
	}
	text := bufio.NewReader(io.LimitReader(z, limit+1))
	line, _ := text.ReadSlice('\n') // ignore the error: a line that is too long fails to parse below
	t := &split.HandOut{}
	parseErr := json.Unmarshal(line, &t.Offer) // before the next read, which overwrites line
	t.CSV, readErr = io.ReadAll(text)
	if len(line)+len(t.CSV) > limit {
		return nil, fmt.Errorf("the table is larger than %d MB", split.MaxBytes>>20)
	}
	t.KeeperName = reach.Printable(t.KeeperName, 64)
	if len(t.CSV) > 0 {
		t.Digest = t.Hash() // the digest becomes a file name, so never trust the sender's value
	}
	return t, cmp.Or(parseErr, readErr)
}
