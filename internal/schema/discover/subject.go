package discover

import (
	"crypto/sha256"
	"encoding/hex"
	"path"
	"strings"
)

// MaxName is the most characters of a subject name; a topic's name may have 249.
const MaxName = 200

// SubjectName returns a file's path without its schema ending.
func SubjectName(file string) string {
	if ending := SchemaEnding(file); ending != "" {
		return file[:len(file)-len(ending)]
	}
	return Stem(file)
}

// IsLegal reports whether a subject name consists of letters, digits, '.', '_' and '-',
// in parts that do not begin with '.' or '-', nor the first with '_'. It ignores the length.
func IsLegal(name string) bool {
	for part := range strings.SplitSeq(name, "/") {
		if !isLegalPart(part) {
			return false
		}
	}
	return name[0] != '_'
}

func isLegalPart(part string) bool {
	return part != "" && !strings.ContainsFunc(part, isIllegal) && part[0] != '.' && part[0] != '-'
}

func isIllegal(c rune) bool {
	return (c < 'a' || c > 'z') && (c < 'A' || c > 'Z') && (c < '0' || c > '9') && !strings.ContainsRune("._-", c)
}

// LegalName returns a legal name as it is. In any other name, each part that is illegal
// or too long becomes its legal characters and a digest, so that different names stay
// different whatever other files exist. Stored files hold the results: they must not change.
func LegalName(name string) string {
	const longFile = MaxName / 2
	parts := strings.Split(name, "/")
	for i, part := range parts {
		if !isLegalPart(part) || i == 0 && part[0] == '_' {
			parts[i] = abbreviate(part)
		}
	}
	if name = strings.Join(parts, "/"); len(name) <= MaxName {
		return name
	}
	folder, file := path.Split(name)
	if len(file) > longFile {
		file = abbreviate(file)
	}
	if len(folder)+len(file) > MaxName {
		folder = abbreviate(folder) + "/"
	}
	return folder + file
}

// abbreviate returns the start of a text, with '_' for each run of illegal characters,
// and a digest of the whole.
func abbreviate(text string) string {
	const readable, digestBytes = 80, 4
	words := strings.TrimLeft(strings.Join(strings.FieldsFunc(text, isIllegal), "_"), "._-")
	sum := sha256.Sum256([]byte(text))
	return strings.TrimPrefix(words[:min(len(words), readable)]+"_"+hex.EncodeToString(sum[:digestBytes]), "_")
}
