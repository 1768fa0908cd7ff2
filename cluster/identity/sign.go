package identity

import (
	"crypto/ed25519"
	"errors"
	"slices"
)

// signing adds a context string to each signature, so that it cannot pass for a TLS signature, which uses the same key.
var signing = &ed25519.Options{Context: "caucus message"}

// Sign returns the public key, the signature and the message, in that order. Anybody can then verify who wrote it.
func (k *Key) Sign(message []byte) []byte {
	signature, _ := k.private.Sign(nil, message, signing) // fails only for invalid options
	return slices.Concat([]byte(k.private.Public().(ed25519.PublicKey)), signature, message)
}

// Verify checks the output of Key.Sign, and returns the message and its author.
func Verify(signed []byte) (author ID, message []byte, err error) {
	const keyEnd, signatureEnd = ed25519.PublicKeySize, ed25519.PublicKeySize + ed25519.SignatureSize
	if len(signed) < signatureEnd {
		return "", nil, errors.New("it has no signature")
	}
	public, signature, message := signed[:keyEnd], signed[keyEnd:signatureEnd], signed[signatureEnd:]
	if ed25519.VerifyWithOptions(public, message, signature, signing) != nil {
		return "", nil, errors.New("it was changed after its owner had signed it")
	}
	return idOf(public), message, nil
}
