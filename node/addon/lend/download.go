package lend

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"caucus/cluster/identity"
	"caucus/node/model/lent"
)

// The download protocol: a request is the SHA-256 of the file, then the number of bytes received so far. The reply is the
// SHA-256 of the sender's file, then the remaining bytes, or the whole file if the two hashes differ. So an interrupted
// download resumes, and an unchanged model is not sent again.

// A source sends a download request to one member, and returns the reply.
type source = func(have []byte) (io.ReadCloser, error)

// Send answers a download request for file. have is the request: the hash and length of what the requester already has.
func Send(w io.Writer, file, have []byte) error {
	sum := sha256.Sum256(file)
	if at, same := bytes.CutPrefix(have, sum[:]); same && len(at) == 8 {
		file = file[min(binary.BigEndian.Uint64(at), uint64(len(file))):]
	}
	_, err := w.Write(append(sum[:], file...))
	return err
}

// A download is the part of a file that has arrived so far.
type download struct {
	sum  [sha256.Size]byte
	file []byte
}

// read downloads the rest of the file. It starts from the beginning if the sender's file has a different hash.
func (d *download) read(ask source) error {
	stream, err := ask(binary.BigEndian.AppendUint64(d.sum[:], uint64(len(d.file))))
	if err != nil {
		return err
	}
	defer stream.Close()
	var sum [sha256.Size]byte
	if _, err := io.ReadFull(stream, sum[:]); err != nil {
		return err
	}
	if sum != d.sum {
		d.sum, d.file = sum, nil
	}
	rest, err := io.ReadAll(io.LimitReader(stream, int64(lent.MaxSize+1-len(d.file))))
	d.file = append(d.file, rest...)
	return err
}

// part returns the part of a copy (its model or its votes) that has the hash sum. It returns old if that has this hash, and
// otherwise downloads the part. An empty sum means that the copy has no such part, and gives nil.
func (d *download) part(sum, old []byte, ask source) ([]byte, error) {
	if len(sum) != sha256.Size {
		return nil, nil
	}
	if bytes.Equal(sumOf(old), sum) {
		return old, nil
	}
	if !bytes.Equal(d.sum[:], sum) {
		d.sum, d.file = [sha256.Size]byte(sum), nil
	}
	if err := d.read(ask); err != nil {
		return nil, err
	}
	file := d.file
	d.file = nil
	return file, nil
}

// state returns what this node has from an owner, and the download of its model, which it creates if needed.
func (c *Store) state(id identity.ID) (loan, *download) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.downloads[id] == nil {
		c.downloads[id] = &download{}
	}
	return c.loans[id], c.downloads[id]
}

// errUnusable marks a copy that is itself faulty, so downloading it again would not help.
var errUnusable = errors.New("the lent model cannot be used")

// fetchParts downloads the parts of m that this node lacks, and stores the copy. For each owner, only one call may run at a
// time.
func (c *Store) fetchParts(m *manifest, askModel, askVotes source) (err error) {
	old, modelDownload := c.state(m.owner)
	p := &SignedModel{manifest: m}
	if old.model != nil {
		p.file = old.model.File
	}
	if old.signedModel != nil {
		p.votes = old.signedModel.votes
	}
	if p.votes, err = new(download).part(m.VotesSum, p.votes, askVotes); err != nil {
		return err
	}
	if p.file, err = modelDownload.part(m.ModelSum, p.file, askModel); err != nil {
		return err
	}
	if err = p.load(old.model); err == nil {
		err = lent.CheckSpeed(p.model, m.Card.Card)
	}
	if err != nil {
		return fmt.Errorf("%w: %w", errUnusable, err)
	}
	c.setModel(p)
	return nil
}
