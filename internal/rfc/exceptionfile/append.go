// Package exceptionfile writes new entries of the exceptions file, and defines
// the scope of an entry. Package contracts/exceptions, which reads the file,
// shares it with the exceptions commands.
package exceptionfile

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"strings"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/files/atomicfile"
	"github.com/evctl/evctl/internal/files/filelock"
	"github.com/evctl/evctl/internal/syntax/yamldoc"
)

// A File is a parsed exceptions file with entries of type E.
type File[E any] interface {
	Find(id string) *E
	Faults() []evctl.Finding
}

// Append adds a pending exception to the file named path, which it creates if
// needed, and returns the new id. It holds the file's lock, and writes only a
// text in which parse finds the new entry.
func Append[E any, F File[E]](path string, request Request, now time.Time, parse func([]byte) (F, error)) (string, error) {
	unlock, err := filelock.Lock(path)
	if err != nil {
		return "", err
	}
	defer unlock()
	old, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", err
	}
	text, id, err := appendEntry(old, request, now, parse)
	if err != nil {
		return "", fmt.Errorf("add an exception to %s: %w", path, err)
	}
	return id, atomicfile.Write(path, text, 0o644)
}

const heading = `# Exceptions: temporary waivers of findings.
# Add one with evctl exceptions add FINGERPRINT. For the fields, see evctl explain exception/invalid.
version: 1
`

// appendEntry returns the text with the request at its end.
func appendEntry[E any, F File[E]](text []byte, request Request, now time.Time, parse func([]byte) (F, error)) ([]byte, string, error) {
	if len(bytes.TrimSpace(text)) == 0 {
		text = []byte(heading)
	}
	before, err := parse(text)
	if err != nil {
		return nil, "", err
	}
	id := newID(text, request, now)
	newline := Newline(string(text))
	out, indent := openList(string(text), newline)
	for i, line := range request.lines(id, now) {
		mark := "  "
		if i == 0 {
			mark = "- "
		}
		out += indent + mark + line + newline
	}
	if err := CheckSize(out); err != nil {
		return nil, "", err
	}
	if after, err := parse([]byte(out)); err == nil {
		if after.Find(id) != nil {
			return []byte(out), id, nil
		}
		if faults := after.Faults(); len(faults) > len(before.Faults()) {
			return nil, "", errors.New(faults[len(faults)-1].Message)
		}
	}
	return nil, "", errors.New("cannot append an entry: \"exceptions\" must be the last key in the file, and each entry must start on its own line")
}

// CheckSize refuses a text that is too large to be read back.
func CheckSize(text string) error {
	if len(text) > yamldoc.MaxLargeBytes {
		return fmt.Errorf("the file would be over the limit of %d bytes: shrink it with evctl exceptions prune --remove", yamldoc.MaxLargeBytes)
	}
	return nil
}

// Newline returns the line ending of a text.
func Newline(text string) string {
	if strings.Contains(text, "\r\n") {
		return "\r\n"
	}
	return "\n"
}

// openList returns the text, ended by a newline and with a list to append to,
// and the indentation of the list's entries.
func openList(text, newline string) (string, string) {
	if !strings.HasSuffix(text, "\n") {
		text += newline
	}
	firstEntry := regexp.MustCompile(`(?m)^exceptions:[^\n]*\n(?:[ \t]*(?:#[^\n]*)?\r?\n)*( *)- `)
	if m := firstEntry.FindStringSubmatch(text); m != nil {
		return text, m[1]
	}
	emptyList := regexp.MustCompile(`(?m)^exceptions:[ \t]*(?:\[[ \t]*\]|null|~)?[ \t]*(#.*)?\r?$`)
	if at := emptyList.FindStringSubmatchIndex(text); at != nil {
		comment := ""
		if at[2] >= 0 {
			comment = " " + strings.TrimRight(text[at[2]:at[3]], "\r")
		}
		return text[:at[0]] + "exceptions:" + comment + text[at[1]:], "  "
	}
	return text + "exceptions:" + newline, "  "
}

// newID derives six digits from the request, so that parallel branches need no shared counter.
// It skips the ids that the file mentions, in comments too: an id is never given twice.
func newID(text []byte, request Request, now time.Time) string {
	request.Waives = Description{} // its wording may change between releases
	undated := strings.Join(request.lines("", time.Time{}), "\n")
	sum := sha256.Sum256([]byte(undated))
	for {
		number := 100_000 + binary.BigEndian.Uint64(sum[:])%900_000
		id := fmt.Sprintf("EX-%d-%d", now.UTC().Year(), number)
		if !bytes.Contains(text, []byte(id)) {
			return id
		}
		sum = sha256.Sum256(sum[:])
	}
}
