package exceptions

import (
	"slices"
	"strings"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/exceptions/rules"
	"github.com/evctl/evctl/internal/rfc/exceptionfile"
	"github.com/evctl/evctl/internal/syntax/yamldoc"
	"github.com/evctl/evctl/internal/text/person"
)

// document is the file as it is written.
type document struct {
	Version    int     `yaml:"version"`
	Exceptions []entry `yaml:"exceptions"`
}

type entry struct {
	ID        string                    `yaml:"id"`
	Rules     []string                  `yaml:"rules"`
	Match     exceptionfile.Match       `yaml:"match"`
	Waives    exceptionfile.Description `yaml:"waives"`
	Reason    string                    `yaml:"reason"`
	Owner     string                    `yaml:"owner"`
	FiledAt   string                    `yaml:"filed_at"`
	Decision  Decision                  `yaml:"decision"`
	DecidedAt string                    `yaml:"decided_at"`
	Approver  string                    `yaml:"approver"`
	ExpiresAt string                    `yaml:"expires_at"`
	Renews    string                    `yaml:"renews"`
	ClosedAt  string                    `yaml:"closed_at"`
	URL       string                    `yaml:"url"`
}

// Parse reads an exceptions file. Resolve turns a rule's id or alias into its
// id. A text that is not such a file is an error with a position; an entry
// that is incomplete is left out and becomes a finding of [File.Apply].
func Parse(name string, text []byte, resolve func(string) (id string, ok bool)) (*File, error) {
	doc, err := yamldoc.ParseLarge(name, text)
	if err != nil {
		return nil, err
	}
	return decode(name, doc, resolve)
}

func decode(name string, doc *yamldoc.Document, resolve func(string) (string, bool)) (*File, error) {
	content := document{Version: 1}
	if err := doc.Decode(&content); err != nil {
		return nil, err
	}
	if content.Version != 1 {
		return nil, &yamldoc.Error{Position: doc.Position("version"), Message: "unsupported version: want version: 1"}
	}
	file := &File{Name: name, Exceptions: slices.Grow([]Exception(nil), len(content.Exceptions)), byID: map[string]int{}}
	seen := map[string]bool{}
	for i, raw := range content.Exceptions {
		r := reader{entry: raw, resolve: resolve, seen: seen, above: file}
		r.e.Position = doc.Position("exceptions", i)
		r.e.places = places(doc, i)
		r.read()
		if len(r.faults) == 0 {
			file.byID[r.e.ID] = len(file.Exceptions)
			file.Exceptions = append(file.Exceptions, r.e)
		}
		file.faults = append(file.faults, r.faults...)
	}
	return file, nil
}

func places(doc *yamldoc.Document, i int) map[string]evctl.Position {
	out := make(map[string]evctl.Position, len(keyOrder))
	for _, key := range keyOrder {
		out[key] = doc.Position("exceptions", i, key)
	}
	return out
}

// reader turns one entry into an Exception and collects what is wrong with it.
type reader struct {
	entry
	resolve func(string) (string, bool)
	seen    map[string]bool
	above   *File // the valid entries so far
	e       Exception
	faults  []evctl.Finding
}

func (r *reader) fault(key, message string, args ...any) {
	r.faults = append(r.faults, r.e.finding(rules.Invalid, key, message, args...))
}

func (r *reader) read() {
	r.e.ID, r.e.Reason, r.e.Owner, r.e.URL = r.ID, r.Reason, r.Owner, r.URL
	r.e.Decision, r.e.Approver = r.Decision, r.Approver
	r.readID()
	r.readRules()
	r.readMatch()
	r.e.Waives = fromStored(r.Waives).within(r.e.Match)
	if strings.TrimSpace(r.Reason) == "" {
		r.fault("reason", "reason is missing: say why the finding cannot be fixed yet")
	}
	if person.Key(r.Owner) == "" {
		r.fault("owner", "owner is missing: name who requests the exception")
	}
	r.e.FiledAt = r.day("filed_at", r.FiledAt, true)
	r.readDecision()
	r.e.ClosedAt = r.day("closed_at", r.entry.ClosedAt, false)
	if r.entry.ClosedAt != "" && r.e.ClosedAt.Before(r.e.FiledAt) {
		r.fault("closed_at", "closed on %s before it was filed on %s", format(r.e.ClosedAt), format(r.e.FiledAt))
	}
	r.readRenewal()
}

// readRenewal wants a renewal to follow an approval above it: a chain cannot
// close into a circle, and each link was judged before the next was asked for.
func (r *reader) readRenewal() {
	if r.entry.Renews == "" {
		return
	}
	r.e.Renews = r.entry.Renews
	old := r.above.Find(r.e.Renews)
	switch {
	case old == nil || old.Decision != Approved:
		r.fault("renews", "renews %s, which is not an approved exception earlier in the file", r.e.Renews)
	case r.e.FiledAt.Before(old.DecidedAt):
		r.fault("renews", "filed on %s before %s was decided on %s", format(r.e.FiledAt), old.ID, format(old.DecidedAt))
	case slices.ContainsFunc(r.e.Rules, func(id string) bool { return !slices.Contains(old.Rules, id) }):
		r.fault("renews", "renews %s but adds rules; file a separate exception for the added rules", old.ID)
	}
}

func (r *reader) readID() {
	switch {
	case !isID(r.ID):
		r.fault("id", "invalid id %q: want the form EX-2026-014", r.ID)
	case r.seen[r.ID]:
		r.fault("id", "duplicate id %s: an earlier entry uses it", r.ID)
	}
	r.seen[r.ID] = true
}

// isID reports whether a text looks like EX-2026-014.
func isID(text string) bool {
	rest, ok := strings.CutPrefix(text, "EX-")
	year, number, _ := strings.Cut(rest, "-")
	return ok && len(year) == 4 && len(number) >= 3 && strings.Trim(year+number, "0123456789") == ""
}

func (r *reader) readRules() {
	if len(r.Rules) == 0 {
		r.fault("rules", "rules is missing: list the ids of the rules to waive")
	}
	for _, name := range r.Rules {
		id, ok := r.resolve(name)
		r.e.Rules = append(r.e.Rules, id)
		switch family, _, _ := strings.Cut(id, "/"); {
		case !ok:
			r.fault("rules", "unknown rule %q; evctl explain lists the rules", name)
		case family == "parse" || family == "exception" && id != rules.GuardLoosened.ID:
			r.fault("rules", "rule %s cannot be waived, because other checks depend on it", id)
		default:
			continue
		}
		r.faults[len(r.faults)-1].Key = name
	}
}

func (r *reader) readMatch() {
	m := r.Match
	scope := m.Scope.Sorted()
	r.e.Match = Match{m.Fingerprint, m.Service, m.Operations, m.Subject, m.Path, scope.Breaks, scope.Values, scope.Digest, scope.Identity}
	others := m.Service != "" || len(m.Operations) > 0 || m.Subject != "" || m.Path != ""
	switch {
	case m.Fingerprint != "" && others:
		r.fault("match", "match cannot combine a fingerprint with other fields")
	case m.Fingerprint == "" && m.Service == "" && m.Subject == "":
		r.fault("match", "match needs a fingerprint, a subject or a service")
	case scope.Identity != "" && m.Fingerprint == "":
		r.fault("match", "match.identity requires match.fingerprint")
	case m.Service != "" && m.Subject != "":
		r.fault("match", "match cannot have both a service and a subject")
	case len(m.Operations) > 0 && m.Service == "":
		r.fault("match", "match.operations requires match.service")
	case m.Scope.Breaks != nil && (len(m.Scope.Breaks) == 0 || slices.Min(m.Scope.Breaks) < 1):
		r.fault("match", "match.breaks must list version numbers, which start at 1")
	case m.Scope.Values != nil && len(m.Scope.Values) == 0:
		r.fault("match", "match.values is empty: list the new values, or delete the key")
	}
}

func (r *reader) readDecision() {
	switch r.Decision {
	case Pending:
		r.e.ExpiresAt, _ = time.Parse(time.DateOnly, r.entry.ExpiresAt) // Decide reports a malformed date
		return
	case Approved, Denied:
	default:
		r.fault("decision", "invalid decision %q: want %s, %s or %s", r.Decision, Pending, Approved, Denied)
		return
	}
	r.e.DecidedAt = r.day("decided_at", r.entry.DecidedAt, true)
	if r.e.DecidedAt.Before(r.e.FiledAt) && !r.e.DecidedAt.IsZero() {
		r.fault("decided_at", "decided on %s before it was filed on %s", format(r.e.DecidedAt), format(r.e.FiledAt))
	}
	if person.Key(r.e.Approver) == "" {
		r.fault("approver", "approver is missing: name who decided")
	}
	r.e.ExpiresAt = r.day("expires_at", r.entry.ExpiresAt, r.Decision == Approved)
	if r.Decision == Approved && !r.e.ExpiresAt.IsZero() && r.e.ExpiresAt.Before(r.e.DecidedAt) {
		r.fault("expires_at", "expires on %s before it was decided on %s", format(r.e.ExpiresAt), format(r.e.DecidedAt))
	}
}

// day reads YYYY-MM-DD.
func (r *reader) day(key, text string, required bool) time.Time {
	if text == "" && !required {
		return time.Time{}
	}
	day, err := time.Parse(time.DateOnly, text)
	switch {
	case text == "":
		r.fault(key, "%s is missing: want a date as YYYY-MM-DD", key)
	case err != nil:
		r.fault(key, "%s is %q, want a date as YYYY-MM-DD", key, text)
	}
	return day
}

// Find returns the valid exception with the id, or nil. A nil file has none.
func (f *File) Find(id string) *Exception {
	if f == nil {
		return nil
	}
	if len(f.byID) == len(f.Exceptions) {
		i, ok := f.byID[id]
		if !ok {
			return nil
		}
		if f.Exceptions[i].ID == id {
			return &f.Exceptions[i]
		}
	}
	// The caller built or changed the list.
	if i := slices.IndexFunc(f.Exceptions, func(e Exception) bool { return e.ID == id }); i >= 0 {
		return &f.Exceptions[i]
	}
	return nil
}
