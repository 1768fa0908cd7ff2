// Package identity says who a node is and which cluster it belongs to.
//
//   - A node is its Ed25519 [Key]. Its [ID] is a hash of the public half, so nobody can
//     claim the id of another node.
//   - A cluster is its [Token]: a secret that all members know, and nobody else.
//   - A [Link] is what a person pastes to let a node in: the URL of a member, and the token.
package identity

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/ed25519"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base32"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"math/big"
	"strconv"
	"time"
)

// ID names a node: 32 characters of a-z and 2-7, made from a hash of its public key.
type ID string

var idEncoding = base32.NewEncoding("abcdefghijklmnopqrstuvwxyz234567").WithPadding(base32.NoPadding)

// ParseID checks that s looks like an id. Only a session proves that a node owns it.
func ParseID(s string) (ID, error) {
	if b, err := idEncoding.DecodeString(s); err != nil || len(b) != 20 {
		return "", fmt.Errorf("%.40q is not a node id: that has 32 characters of a-z and 2-7", s)
	}
	return ID(s), nil
}

// Short returns the first four characters, which tell apart members of the same name.
func (id ID) Short() string { return string(id[:min(4, len(id))]) }

// Key is the private key of a node.
type Key struct{ private ed25519.PrivateKey }

// Generate makes a new key.
func Generate() *Key {
	seed := make([]byte, ed25519.SeedSize)
	rand.Read(seed) // never fails
	return KeyFromSeed(seed)
}

// ID returns the id of the node that has this key.
func (k *Key) ID() ID { return idOf(k.private.Public().(ed25519.PublicKey)) }

func idOf(public ed25519.PublicKey) ID {
	sum := sha256.Sum256(public)
	return ID(idEncoding.EncodeToString(sum[:20]))
}

// Password returns the node's password after it was rotated so many times. No other node knows it.
func (k *Key) Password(rotations uint64) string {
	purpose := "caucus password"
	if rotations > 0 {
		purpose += " " + strconv.FormatUint(rotations, 10)
	}
	return base64.RawURLEncoding.EncodeToString(derive(k.private.Seed(), purpose, 16))
}

// HashKey returns the secret for keyed hashes that the node stores. It never changes, and equals the first password.
func (k *Key) HashKey() string { return k.Password(0) }

// MetricsToken derives the read-only token for /metrics from a password. The token does not reveal the password.
func MetricsToken(password string) string {
	return base64.RawURLEncoding.EncodeToString(derive([]byte(password), "caucus metrics", 16))
}

// ForTunnel derives the node's key for SSH tunnel servers. It is stable, because some servers derive the public address
// from it. It does not reveal the node's id.
func (k *Key) ForTunnel() ed25519.PrivateKey {
	return ed25519.NewKeyFromSeed(derive(k.private.Seed(), "caucus tunnel", ed25519.SeedSize))
}

// Certificate returns a TLS certificate for this key, signed with a key derived from the team's token. In a handshake it
// proves that the node owns its id, and that the signer knew the token. Dates are ignored, so wrong clocks do no harm.
// serial must not be 0, and tells apart two running nodes with the same key. The certificate also carries the node's name,
// its Caucus version (program) and how often the team has replaced its token (number).
func (k *Key) Certificate(token Token, number uint64, name, program string, serial uint32) (tls.Certificate, error) {
	subject := pkix.Name{CommonName: name, Organization: []string{program}, SerialNumber: strconv.FormatUint(number, 10)}
	// Without this unit, a caller of another protocol and token may hang up before it has proved its key. Then neither side
	// would learn who must update.
	subject.OrganizationalUnit = []string{"r"}
	template := &x509.Certificate{SerialNumber: big.NewInt(int64(serial)), Subject: subject}
	der, err := x509.CreateCertificate(rand.Reader, template, template, k.private.Public(), token.signer())
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: k.private}, err
}

// ErrToken says that a certificate was made with another token.
var ErrToken = errors.New("the token does not match this team's")

// VerifyCertificate verifies a peer's certificate against the token, and returns the peer's id and serial. If only the
// signature is wrong, it returns the id along with ErrToken.
func VerifyCertificate(c *x509.Certificate, token Token) (id ID, serial uint32, err error) {
	public, ok := c.PublicKey.(ed25519.PublicKey)
	if !ok {
		return "", 0, ErrToken
	}
	if !ed25519.Verify(token.signer().Public().(ed25519.PublicKey), c.RawTBSCertificate, c.Signature) {
		return idOf(public), 0, ErrToken
	}
	return idOf(public), uint32(c.SerialNumber.Uint64()), nil
}

// signer is the key that signs the certificates of all members.
func (t Token) signer() ed25519.PrivateKey {
	return ed25519.NewKeyFromSeed(derive(t[:], "caucus member", ed25519.SeedSize))
}

// Key derives a key whose signature proves knowledge of the token, also to those who know only that key's ID.
func (t Token) Key() *Key { return KeyFromSeed(derive(t[:], "caucus rotation", ed25519.SeedSize)) }

// Tag returns the team's mDNS identifier for a day (UTC). Without the token, nobody can tell that the tags of two days
// belong to the same team.
func (t Token) Tag(day time.Time) string {
	return idEncoding.EncodeToString(derive(t[:], "caucus nearby "+day.UTC().Format(time.DateOnly), 10))
}

// Digest returns a hash of the given bytes, keyed with the token. The bytes are a table's hash, or a fixed word such as
// "team". The same bytes have a different digest in another team.
func (t Token) Digest(hash []byte) string {
	return idEncoding.EncodeToString(derive(t[:], "caucus table "+string(hash), 10))
}

// Seal encrypts plain with a key derived from the token.
func (t Token) Seal(plain []byte) []byte { return t.cipher().Seal(nil, nil, plain, nil) }

// SealStable is like Seal, but gives equal output for equal input, since its nonce is a keyed hash of plain.
func (t Token) SealStable(plain []byte) []byte {
	gcm, _ := cipher.NewGCM(t.block()) // cannot fail for an AES block
	sum := sha256.Sum256(plain)
	nonce := derive(t[:], "caucus nonce "+string(sum[:]), gcm.NonceSize())
	return gcm.Seal(nonce, nonce, plain, nil)
}

// Open decrypts the output of Seal. It fails if a byte is missing or changed. sealed is overwritten.
func (t Token) Open(sealed []byte) ([]byte, error) {
	return t.cipher().Open(sealed[:0], nil, sealed, nil)
}

func (t Token) cipher() cipher.AEAD {
	gcm, _ := cipher.NewGCMWithRandomNonce(t.block()) // cannot fail for an AES block
	return gcm
}

func (t Token) block() cipher.Block {
	block, _ := aes.NewCipher(derive(t[:], "caucus seal", 32)) // cannot fail: 32 bytes is a valid key size
	return block
}

// derive derives a key for one purpose from a secret, with HKDF. The key does not reveal the secret.
func derive(secret []byte, purpose string, length int) []byte {
	b, err := hkdf.Key(sha256.New, secret, nil, purpose, length)
	if err != nil {
		panic(err) // only a length that is too large can fail
	}
	return b
}

// Format prints the id, so that no log shows the key.
func (k Key) Format(s fmt.State, _ rune) { io.WriteString(s, "key of "+string(k.ID())) }

// Seed returns the secret from which KeyFromSeed makes the same key again.
func (k *Key) Seed() []byte { return k.private.Seed() }

// KeyFromSeed derives a key from a seed, which must have ed25519.SeedSize bytes.
func KeyFromSeed(seed []byte) *Key { return &Key{ed25519.NewKeyFromSeed(seed)} }
