package users

import (
	"crypto/pbkdf2"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"
)

const (
	passwordScheme = "pbkdf2-sha256"
	tokenScheme    = "sha256:"

	// Iterations is the cost of a new password hash, as OWASP recommends it.
	Iterations    = 600_000
	maxIterations = 10_000_000
)

// NewToken returns a random token of 130 bits.
func NewToken() string { return "evctl_" + rand.Text() }

// HashToken returns "sha256:HEX". A token is random, so a fast hash protects it.
func HashToken(token string) string {
	sum := sha256.Sum256([]byte(token))
	return tokenScheme + hex.EncodeToString(sum[:])
}

func isTokenHash(text string) bool {
	digits, ok := strings.CutPrefix(text, tokenScheme)
	sum, err := hex.DecodeString(digits)
	return ok && err == nil && len(sum) == sha256.Size
}

// HashPassword returns "pbkdf2-sha256:ITERATIONS:SALT:KEY", with salt and key in hexadecimal.
func HashPassword(password string, iterations int) (string, error) {
	salt := make([]byte, 16)
	rand.Read(salt)
	key, err := pbkdf2.Key(sha256.New, password, salt, iterations, sha256.Size)
	return fmt.Sprintf("%s:%d:%x:%x", passwordScheme, iterations, salt, key), err
}

// VerifyPassword reports whether a password has the hash. It is slow by design.
func VerifyPassword(hash, password string) bool {
	h, ok := parsePasswordHash(hash)
	if !ok {
		return false
	}
	key, err := pbkdf2.Key(sha256.New, password, h.salt, h.iterations, sha256.Size)
	return err == nil && subtle.ConstantTimeCompare(key, h.key) == 1
}

type passwordHash struct {
	iterations int
	salt, key  []byte
}

func parsePasswordHash(text string) (h passwordHash, ok bool) {
	parts := strings.Split(text, ":")
	if len(parts) != 4 || !strings.EqualFold(parts[0], passwordScheme) {
		return h, false
	}
	var errs [3]error
	h.iterations, errs[0] = strconv.Atoi(parts[1])
	h.salt, errs[1] = hex.DecodeString(parts[2])
	h.key, errs[2] = hex.DecodeString(parts[3])
	return h, errs == [3]error{} && h.iterations > 0 && h.iterations <= maxIterations && len(h.salt) > 0 && len(h.key) == sha256.Size
}
