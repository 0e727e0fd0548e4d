package dir

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/files/atomicfile"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/files/filelock"
)

// Retire adds an entry to the retired list of a subject's subject.yaml, and
// returns the file's path. Comments and everything else in the file stay as
// they are. root is the repository, r its work tree. Whether the versions may
// be retired, it does not ask. Retiring the last version of a file edited in place
// ends the subject, so a missing sunset becomes today.
func Retire(root string, r *Registry, name string, entry Retirement) (string, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	s := r.subjects[name]
	if s == nil {
		return "", fmt.Errorf("no subject %q in the registry", name)
	}
	file := r.settingsFile(s)
	if file == "" {
		return "", fmt.Errorf("the layout has no place for the %s of %s", settingsName, name)
	}
	if err := r.load(context.Background(), s); err != nil {
		return "", err
	}
	entry, err := r.completed(s, entry)
	if err != nil {
		return "", err
	}
	target := filepath.Join(root, filepath.FromSlash(file))
	if err := os.MkdirAll(filepath.Dir(target), 0o755); err != nil {
		return "", atomicfile.Failed(file, err)
	}
	unlock, err := filelock.Lock(target)
	if err != nil {
		return "", err
	}
	defer unlock()
	text, err := confined.ReadFile(root, target)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", err
	}
	before, _, _ := readSettings(file, text, s) // r may have read an older text
	for i, v := range entry.Versions {
		listed := func(other Retirement) bool { return slices.Contains(other.Digests, entry.Digests[i]) }
		if s.inPlace() && slices.ContainsFunc(before.Retired, listed) || !s.inPlace() && before.IsRetired(v) {
			return "", fmt.Errorf("version %d of %s is already retired", v, name)
		}
	}
	changed := insertRetired(text, entry)
	if before.Sunset == "" && slices.ContainsFunc(entry.Versions, s.isInForce) {
		changed = appendLine(changed, "sunset: "+time.Now().UTC().Format(time.DateOnly))
	}
	settings, _, findings := readSettings(file, changed, s)
	if len(findings) > 0 || len(settings.Retired) != len(before.Retired)+1 || !settings.IsRetired(entry.Versions[0]) {
		return "", fmt.Errorf("%s: cannot edit the retired list: add the entry by hand: {%s}", file, strings.Join(entry.fields(), ", "))
	}
	return file, atomicfile.Write(target, changed, 0o644)
}

// completed checks an entry, and adds the digests for a file edited in place.
func (r *Registry) completed(s *subject, entry Retirement) (Retirement, error) {
	if len(entry.Versions) == 0 || entry.Reason == "" || (entry.Exception == "") == (entry.Evidence == "") {
		return entry, errors.New("want versions, a reason, and either an exception or evidence")
	}
	entry.Digests = nil
	remains := func(v *evctl.Schema) bool { return !v.Retired && !slices.Contains(entry.Versions, v.Version) }
	for _, number := range entry.Versions {
		v := exactly(s.versions, number)
		switch {
		case v == nil:
			return entry, fmt.Errorf("subject %s has no version %d", s.name, number)
		case s.isInForce(number) && slices.ContainsFunc(s.versions, remains):
			return entry, fmt.Errorf("version %d of %s is the present content of %s: retire it together with all other versions, or leave it out", number, s.name, v.File)
		case s.inPlace():
			entry.Digests = append(entry.Digests, digest(v))
		}
	}
	return entry, nil
}

// insertRetired puts the entry first in the list, or the list last in the file.
func insertRetired(text []byte, entry Retirement) []byte {
	end := lineEnd(text)
	lines := strings.SplitAfter(string(text), "\n")
	at := slices.IndexFunc(lines, func(line string) bool { return strings.HasPrefix(strings.TrimPrefix(line, "\ufeff"), "retired:") })
	if at < 0 {
		return insertRetired(appendLine(text, "retired:"), entry)
	}
	indent := ""
	for _, line := range lines[at+1:] {
		if rest := strings.TrimLeft(line, " "); strings.TrimSpace(rest) != "" && rest[0] != '#' {
			if rest[0] == '-' {
				indent = line[:len(line)-len(rest)]
			}
			break
		}
	}
	added := indent + "- " + strings.Join(entry.fields(), end+indent+"  ") + end
	return []byte(strings.Join(slices.Insert(lines, at+1, added), ""))
}

func appendLine(text []byte, line string) []byte {
	end := lineEnd(text)
	if len(text) > 0 && text[len(text)-1] != '\n' {
		line = end + line
	}
	return slices.Concat(text, []byte(line+end))
}

func lineEnd(text []byte) string {
	if bytes.Contains(text, []byte("\r\n")) {
		return "\r\n"
	}
	return "\n"
}

// fields returns the entry as YAML keys with their values.
func (entry Retirement) fields() []string {
	fields := []string{"versions: " + strings.ReplaceAll(fmt.Sprint(entry.Versions), " ", ", ")}
	if len(entry.Digests) > 0 {
		fields = append(fields, `sha256: ["`+strings.Join(entry.Digests, `", "`)+`"]`)
	}
	for _, field := range [][2]string{{"reason", entry.Reason}, {"exception", entry.Exception}, {"evidence", entry.Evidence}} {
		if field[1] != "" {
			fields = append(fields, field[0]+": "+quote(field[1]))
		}
	}
	return fields
}
