// Package quarantine reads the list of events that replays leave out or replace: the
// file that org.quarantine names.
package quarantine

import (
	_ "embed"
	"errors"
	"fmt"
	"io/fs"
	"strconv"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/schema/guid"
	"github.com/evctl/evctl/internal/syntax/yamldoc"
)

// Schema is the JSON Schema of the file, for editors.
//
//go:embed quarantine.schema.json
var Schema string

// An Entry lists one event. In a [List], ids are in lower case.
type Entry struct {
	EventID    string         `yaml:"event_id"`
	Reason     string         `yaml:"reason"`
	ReplacedBy string         `yaml:"replaced_by"` // the id of the correction; may be empty
	Position   evctl.Position `yaml:"-"`
}

// YAML returns the lines to append to the list.
func (e Entry) YAML() string {
	text := fmt.Sprintf("- event_id: %s\n  reason: %s\n", scalar(e.EventID), scalar(e.Reason))
	if e.ReplacedBy != "" {
		text += fmt.Sprintf("  replaced_by: %s\n", scalar(e.ReplacedBy))
	}
	return text
}

// scalar quotes all but a UUID. Each of Go's escapes is one of YAML's.
func scalar(text string) string {
	if guid.Valid(text) {
		return text
	}
	return strconv.Quote(strings.ToValidUTF8(text, "\ufffd"))
}

// A List holds checked entries. A nil List is empty.
type List struct {
	entries []Entry
	index   map[string]int    // by event id
	last    map[string]string // see Correction
}

// Load reads the file at path for the repository at root, and calls it name in positions.
// An empty path gives an empty list. A file that is missing or wrong gives a *yamldoc.Error.
func Load(root, path, name string) (*List, error) {
	if path == "" {
		return nil, nil
	}
	text, err := confined.ReadFile(root, path)
	if err != nil {
		return nil, unreadable(name, err)
	}
	return Parse(name, text)
}

// Read is Load for a file of fsys.
func Read(fsys fs.FS, name string) (*List, error) {
	if name == "" {
		return nil, nil
	}
	text, err := fs.ReadFile(fsys, name)
	if err != nil {
		return nil, unreadable(name, err)
	}
	return Parse(name, text)
}

// unreadable explains an error from reading the file.
func unreadable(name string, err error) error {
	if cause := (*fs.PathError)(nil); errors.As(err, &cause) {
		err = cause.Err
	}
	if errors.Is(err, fs.ErrNotExist) {
		err = fs.ErrNotExist
	}
	return &yamldoc.Error{Position: evctl.Position{File: name, Line: 1, Column: 1},
		Message: fmt.Sprintf("cannot read the quarantine list: %v; create the file with the content [], or remove org.quarantine from evctl.yaml", err)}
}

// Parse reads and checks a list. Each discard of an event appends an entry, so an id may repeat:
// its first entry with replaced_by counts, or else its first. The error is a *yamldoc.Error.
func Parse(name string, text []byte) (*List, error) {
	doc, err := yamldoc.ParseLarge(name, text)
	if err != nil {
		return nil, err
	}
	if root := doc.Root(); root.IsMapping() || root.Text() != "" {
		return nil, &yamldoc.Error{Position: root.Position(), Message: "the quarantine list must be a YAML list of entries {event_id, reason, replaced_by}, or []: rewrite the file, or remove org.quarantine from evctl.yaml"}
	}
	l := &List{index: map[string]int{}, last: map[string]string{}}
	var all []Entry
	if err := doc.Decode(&all); err != nil {
		return nil, err
	}
	fault := func(i int, key, format string, args ...any) error {
		return &yamldoc.Error{Position: doc.Position(i, key), Message: fmt.Sprintf(format, args...)}
	}
	for i, item := range doc.Root().Items() {
		e := &all[i]
		e.EventID, e.ReplacedBy, e.Position = strings.ToLower(e.EventID), strings.ToLower(e.ReplacedBy), item.Get("event_id").Position()
		first, repeated := l.index[e.EventID]
		switch {
		case e.EventID == "":
			return nil, fault(i, "event_id", "the entry has no event_id: add the id of the quarantined event")
		case !guid.Valid(e.EventID):
			return nil, fault(i, "event_id", "event_id %.50q is not a UUID: copy it from the event", e.EventID)
		case repeated && e.ReplacedBy != "" && l.entries[first].ReplacedBy != "" && e.ReplacedBy != l.entries[first].ReplacedBy:
			return nil, fault(i, "event_id", "event %s is already listed on line %d, with another replaced_by: keep the entry that names its correction", e.EventID, l.entries[first].Position.Line)
		case strings.TrimSpace(e.Reason) == "":
			return nil, fault(i, "reason", "the entry has no reason: say why event %s is quarantined", e.EventID)
		case item.Get("replaced_by").Exists() && !guid.Valid(e.ReplacedBy):
			return nil, fault(i, "replaced_by", "replaced_by %.50q is not a UUID: copy the event_id of the correction, or remove the key", e.ReplacedBy)
		case e.ReplacedBy == e.EventID:
			return nil, fault(i, "replaced_by", "event %s is replaced by itself: name the correction, which has its own event_id", e.EventID)
		}
		if !repeated {
			l.index[e.EventID], l.entries = len(l.entries), append(l.entries, *e)
		} else if e.ReplacedBy != "" && l.entries[first].ReplacedBy == "" {
			l.entries[first] = *e
		}
	}
	for i, e := range all {
		if !l.follow(e) {
			return nil, fault(i, "replaced_by", "replaced_by leads from event %s into a cycle: the last correction must not be replaced", e.EventID)
		}
	}
	return l, nil
}

// follow records where the chain of corrections from e ends; false means a cycle.
func (l *List) follow(e Entry) bool {
	var chain []string
	id := e.EventID
	for ; e.ReplacedBy != "" && l.last[id] == ""; e, _ = l.Find(id) {
		if chain, id = append(chain, id), e.ReplacedBy; len(chain) > len(l.entries) {
			return false
		}
	}
	if known := l.last[id]; known != "" {
		id = known
	}
	for _, replaced := range chain {
		l.last[replaced] = id
	}
	return true
}

// Entries returns the entries in the order of the file.
func (l *List) Entries() []Entry {
	if l == nil {
		return nil
	}
	return l.entries
}

// Find returns the entry of an event id in any letter case.
func (l *List) Find(id string) (Entry, bool) {
	if l != nil {
		if i, ok := l.index[strings.ToLower(id)]; ok {
			return l.entries[i], true
		}
	}
	return Entry{}, false
}

// Correction returns the id of the event that finally takes the place of a listed one,
// or "" if none does. A correction may itself be listed: with replaced_by the chain
// goes on, and without it the chain ends at an event that is replayed as a stub.
func (l *List) Correction(id string) string {
	if l == nil {
		return ""
	}
	return l.last[strings.ToLower(id)]
}
