// Package accepted reads, applies and writes accepted breaks: recorded decisions to break
// compatibility, which never expire.
//
// Each entry is a file of its own, so that two changes never conflict. Call [Read], then
// [Set.Apply]. [Write] adds an entry, and [Decide] records an approver's decision.
package accepted

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/contracts/exceptions/rules"
	"github.com/evctl/evctl/internal/match"
	"github.com/evctl/evctl/internal/schema/contentdigest"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/schemafile"
	"github.com/evctl/evctl/internal/syntax/yamldoc"
	"github.com/evctl/evctl/internal/text/person"
	registryrules "github.com/evctl/evctl/registry/rules"
)

// Folder returns where the entries are: beside the configuration.
func Folder(cfg *config.Config) string {
	return path.Join(cfg.Dir(), discover.AcceptedFolder)
}

// CanCover reports whether an entry can cover the findings of a rule.
func CanCover(rule string) bool {
	return strings.HasPrefix(rule, "compat/") || rule == registryrules.VersionGap.ID || leavesNoFinding(rule)
}

// leavesNoFinding reports whether a rule's findings end with the merge of their change.
func leavesNoFinding(rule string) bool {
	return rule == registryrules.SubjectRemoved.ID || rule == registryrules.VersionRemoved.ID || rule == registryrules.VersionImmutable.ID ||
		rule == registryrules.TopicChanged.ID || rule == registryrules.ContentTypeChanged.ID
}

// An Entry records the breaks of one change. Days are YYYY-MM-DD.
type Entry struct {
	Version    int    `yaml:"version"`
	Reason     string `yaml:"reason"`
	AcceptedAt string `yaml:"accepted_at"`
	Base       string `yaml:"base"` // the base branch's commit at that time
	// The owner and the decision are empty if the base branch named no approvers.
	Owner     string              `yaml:"owner"`
	Decision  exceptions.Decision `yaml:"decision"`
	DecidedAt string              `yaml:"decided_at"`
	Approver  string              `yaml:"approver"`
	Records   []Record            `yaml:"findings"`

	ID   string `yaml:"-"` // the file's name without its ending
	File string `yaml:"-"` // relative to the repository's root

	doc *yamldoc.Document
}

// A Record is one finding of an entry.
type Record struct {
	Fingerprint string `yaml:"fingerprint"`
	Rule        string `yaml:"rule"`
	Subject     string `yaml:"subject"`
	Breaks      []int  `yaml:"breaks"`
	Digest      string `yaml:"digest"`
	Identity    string `yaml:"identity"` // may be empty
}

// Stored returns the record as the matcher reads it.
func (r Record) Stored() match.Record {
	scope := match.Scope{Breaks: r.Breaks, Digest: r.Digest, Identity: r.Identity}
	return match.Record{Kind: match.Accepted, Rule: r.Rule, Subject: r.Subject, Fingerprint: r.Fingerprint, Scope: scope}
}

// Subjects returns the subjects of the entry's findings, sorted.
func (e *Entry) Subjects() []string {
	var names []string
	for _, r := range e.Records {
		names = append(names, r.Subject)
	}
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

// A Set is the content of the folder.
type Set struct {
	Entries []*Entry        // the valid ones, by name
	Faults  []evctl.Finding // about the others, which accept nothing
}

// Read reads the YAML files of a folder. A missing folder is empty.
func Read(fsys fs.FS, folder string) (*Set, error) {
	files, err := fs.ReadDir(fsys, folder)
	if err != nil && !errors.Is(err, fs.ErrNotExist) && fs.ValidPath(folder) {
		return nil, fmt.Errorf("read %s: %w", folder, err)
	}
	set := &Set{}
	for _, file := range files {
		if !IsEntryFile(file.Name()) {
			continue
		}
		e, faults := readEntry(fsys, path.Join(folder, file.Name()))
		if set.Faults = append(set.Faults, faults...); e != nil {
			set.Entries = append(set.Entries, e)
		}
	}
	return set, nil
}

// IsEntryFile reports whether a file of the folder is read as an entry.
func IsEntryFile(name string) bool {
	ending := strings.ToLower(path.Ext(name))
	return (ending == ".yaml" || ending == ".yml") && !schemafile.IsAppleDouble(name)
}

// readEntry returns the entry in a file, or what is wrong with the file.
func readEntry(fsys fs.FS, file string) (*Entry, []evctl.Finding) {
	text, err := fs.ReadFile(fsys, file)
	if err != nil {
		return nil, []evctl.Finding{newEntry(file).fault(evctl.Position{File: file}, "", "%v", err)}
	}
	return Parse(file, text)
}

func newEntry(file string) *Entry {
	return &Entry{Version: 1, File: file, ID: strings.TrimSuffix(path.Base(file), path.Ext(file))}
}

// Parse returns the entry in the text of a file, or what is wrong with the text.
func Parse(file string, text []byte) (*Entry, []evctl.Finding) {
	e := newEntry(file)
	var err error
	if e.doc, err = yamldoc.ParseLarge(file, text); err == nil {
		err = e.doc.Decode(e)
	}
	if bad, ok := errors.AsType[*yamldoc.Error](err); ok {
		return nil, []evctl.Finding{e.fault(bad.Position, "", "%s", bad.Message)}
	} else if err != nil {
		return nil, []evctl.Finding{e.fault(evctl.Position{File: file}, "", "%v", err)}
	}
	if faults := e.faults(); len(faults) > 0 {
		return nil, faults
	}
	return e, nil
}

func (e *Entry) faults() (faults []evctl.Finding) {
	need := func(ok bool, message string, keys ...any) {
		if !ok {
			faults = append(faults, e.fault(e.position(keys...), fmt.Sprint(keys...), "%s", message))
		}
	}
	need(e.Version == 1, "unsupported version: want version: 1", "version")
	need(strings.TrimSpace(e.Reason) != "", "reason is missing: say why the break is intended", "reason")
	need(isDay(e.AcceptedAt), "accepted_at must be a date as YYYY-MM-DD", "accepted_at")
	need(e.Base == "" || isHex(e.Base, 40) || isHex(e.Base, 64), "base must be the full id of a commit", "base")
	switch e.Decision {
	case "", exceptions.Pending:
	case exceptions.Approved, exceptions.Denied:
		need(isDay(e.DecidedAt), "decided_at must be a date as YYYY-MM-DD", "decided_at")
		need(person.Key(e.Approver) != "", "approver is missing: name who decided", "approver")
	default:
		need(false, "decision must be pending, approved or denied", "decision")
	}
	need(e.Decision == "" || person.Key(e.Owner) != "", "owner is missing: name who asks for the decision", "owner")
	need(len(e.Records) > 0, "findings is missing: an entry covers only the findings that it lists", "findings")
	for i, r := range e.Records {
		need(isHex(r.Fingerprint, len(evctl.Finding{}.ID())), "a finding needs its fingerprint", "findings", i, "fingerprint")
		need(CanCover(r.Rule), "rule must be a compat/ rule, or the removal or edit of a subject or version", "findings", i, "rule")
		need(r.Subject != "", "a finding needs its subject", "findings", i, "subject")
		need(r.Breaks != nil && !slices.ContainsFunc(r.Breaks, func(v int) bool { return v < 1 }), "breaks must list the versions that the finding breaks", "findings", i, "breaks")
		need(isHex(r.Digest, contentdigest.Length), "a finding needs the digest of its new content", "findings", i, "digest")
	}
	return faults
}

func isDay(text string) bool {
	_, err := time.Parse(time.DateOnly, text)
	return err == nil
}

func isHex(text string, length int) bool {
	return len(text) == length && strings.Trim(text, "0123456789abcdef") == ""
}

func (e *Entry) position(keys ...any) evctl.Position {
	at := e.doc.Position(keys...)
	at.File, at.Line = e.File, max(at.Line, 1)
	return at
}

func (e *Entry) fault(at evctl.Position, key, message string, args ...any) evctl.Finding {
	f := rules.Invalid.At(at, "%s accepts nothing: %s", e.ID, fmt.Sprintf(message, args...))
	f.Subject, f.Key = e.ID, key
	f.Remedy = "correct the file, or delete it and run evctl accept again"
	return f
}

// finding reports a problem of a valid entry, at one of its keys.
func (e *Entry) finding(rule evctl.Rule, key, message string, args ...any) evctl.Finding {
	f := rule.At(e.position(key), message, args...)
	f.Subject, f.Path = e.ID, "/"+key
	return f
}

// decision is what an entry says, without its name and its reason.
func (e *Entry) decision() string {
	return fmt.Sprintf("%q", []any{e.Base, e.Decision, e.DecidedAt, person.Key(e.Owner), person.Key(e.Approver), e.Records})
}

// Without returns the entries for which the other set has none with the same decision about
// the same findings. Names and reasons may differ.
func (s *Set) Without(other *Set) []*Entry {
	unmatched, inFile := map[string]int{}, map[string]string{}
	for _, e := range other.Entries {
		inFile[e.File] = e.decision()
		unmatched[inFile[e.File]]++
	}
	match := func(e *Entry) bool {
		unmatched[e.decision()]--
		return unmatched[e.decision()] >= 0
	}
	// A file that both sets have is matched first, so that its copy counts as another entry.
	rest := slices.DeleteFunc(slices.Clone(s.Entries), func(e *Entry) bool { return inFile[e.File] == e.decision() && match(e) })
	return slices.DeleteFunc(rest, match)
}
