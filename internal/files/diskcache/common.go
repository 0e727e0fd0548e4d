package diskcache

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"io"
	"os"
	"path/filepath"
	"regexp"
)

// OpenCommon opens the cache of that name in evctl's common folder: $EVCTL_CACHE, or else a
// folder in the user's cache directory. It returns nil with EVCTL_CACHE=off, or without a folder.
func OpenCommon(name string, limit int64) *Cache {
	dir := os.Getenv("EVCTL_CACHE")
	if dir == "off" {
		return nil
	}
	if dir == "" {
		user, err := os.UserCacheDir()
		if err != nil {
			return nil
		}
		dir = filepath.Join(user, "evctl")
	}
	return Open(filepath.Join(dir, name), limit)
}

// BuildID identifies the running program in keys. Copies of one build have the same ID.
// A program that cannot read its own file gets a random ID, and so finds no entry.
func BuildID() string {
	name, err := os.Executable()
	if err != nil {
		return rand.Text()
	}
	id, err := buildIDOf(name)
	if err != nil {
		return rand.Text()
	}
	return id
}

// buildIDOffset is the offset before which the Go linker puts a program's build ID.
const buildIDOffset = 32 << 10

// buildIDOf returns the content hash in a program's Go build ID, or else a hash of the whole file.
func buildIDOf(program string) (string, error) {
	file, err := os.Open(program)
	if err != nil {
		return "", err
	}
	defer file.Close()
	hash := sha256.New()
	head, err := io.ReadAll(io.TeeReader(io.LimitReader(file, buildIDOffset), hash))
	if err != nil {
		return "", err
	}
	// An ID is four hashes with slashes between them. The last hash is that of the content.
	lastHashes := regexp.MustCompile(`/[\w-]{20}/[\w-]{20}/([\w-]{20})`)
	if match := lastHashes.FindSubmatch(head); match != nil {
		return string(match[1]), nil
	}
	_, err = io.Copy(hash, file)
	return hex.EncodeToString(hash.Sum(nil)), err
}
