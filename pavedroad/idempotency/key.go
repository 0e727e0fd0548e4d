package idempotency

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/evctl/evctl/internal/schema/guid"
)

const (
	keyHeader      = "Idempotency-Key"
	replayedHeader = "Idempotent-Replayed"
)

var errNoKey = errors.New("no key")

// parseKey reads the values of the header: one key, bare or as a string of RFC 8941.
func parseKey(values []string) (string, error) {
	if len(values) > 1 {
		return "", errors.New("the header is repeated")
	}
	key := strings.Trim(strings.Join(values, ""), " \t")
	if key == "" {
		return "", errNoKey
	}
	if len(key) > 1 && key[0] == '"' && key[len(key)-1] == '"' {
		key = key[1 : len(key)-1]
	}
	if strings.ContainsFunc(key, func(c rune) bool { return c <= ' ' || c > '~' || c == ',' || c == '"' || c == '\\' }) {
		return "", errors.New("want visible ASCII characters other than comma, quote and backslash")
	}
	if len(key) < 16 || len(key) > 64 {
		return "", fmt.Errorf("got %d characters, want 16 to 64", len(key))
	}
	return key, nil
}

// keyTime returns the time of a key that is a UUIDv7, or a UUIDv7 with a suffix such as ":charge".
func keyTime(key string) (time.Time, bool) { return guid.Time(key[:min(len(key), 36)]) }

// NewKey returns a UUIDv7. A client that may retry after a restart stores the key with
// the operation before the first attempt, and sets the Idempotency-Key header itself.
func NewKey() string {
	var id [16]byte
	rand.Read(id[:])
	return uuidV7(time.Now(), id)
}

func uuidV7(at time.Time, id [16]byte) string {
	copy(id[:6], binary.BigEndian.AppendUint64(nil, uint64(at.UnixMilli()))[2:])
	return uuid(7, id)
}

func uuid(version byte, id [16]byte) string {
	id[6] = version<<4 | id[6]&0x0f
	id[8] = 0x80 | id[8]&0x3f
	return guid.Format(id)
}

// A scope identifies an operation.
type scope struct{ tenant, endpoint, key string }

// derive must never change: an operation that is resumed after an upgrade repeats its calls.
func (s scope) derive(step string) string {
	id := [16]byte(digest([]byte(s.tenant), []byte(s.endpoint), []byte(s.key), []byte(step)))
	if minted, ok := keyTime(s.key); ok {
		return uuidV7(minted, id)
	}
	return uuid(8, id)
}

// lockID is the key of the operation's advisory lock.
func (s scope) lockID() int64 {
	return int64(binary.BigEndian.Uint64(digest([]byte(s.tenant), []byte(s.endpoint), []byte(s.key))))
}

// digest is the SHA-256 of parts, each preceded by its length.
func digest(parts ...[]byte) []byte {
	hash := sha256.New()
	var length [8]byte
	for _, part := range parts {
		binary.BigEndian.PutUint64(length[:], uint64(len(part)))
		hash.Write(length[:])
		hash.Write(part)
	}
	return hash.Sum(nil)
}
