// Package naming decides what subjects are called. It reads no files.
//
// A file, a series of version files or a message claims a name: the one that a pattern in
// evctl.yaml gives (it is listed), or else its own (it is found). A file that has moved away from its
// pattern keeps that claim. Claims to one name are rivals. An [Entry] is a claim with its name.
// [Next] turns the claims of one state into names. It is applied to the commits since
// evctl.yaml was added, and then to the pull request:
//
//  1. A claim continues the earlier entry that has the same claim and the same file, moved or not.
//     With coverage: full, a message may also move between two documents of one file name.
//  2. Claims are served in rounds: listed files, listed messages, found files, found messages.
//     A lone claim to a free name gets that name. Among rivals, the oldest claim does,
//     and in a tie only the one that evctl.lock names. A restored file keeps its age.
//  3. Every other claim gets a qualified name, such as shop/created.
//  4. With coverage: full, a claim that continues an entry gets that entry's name back.
//     If a new evctl.lock has the entry under another name, as one of release 0.6 may, that name stays.
//
// So with coverage: full, no move, rival or merge changes the name of a claim. Without that
// setting, a qualified name follows its folder and ends with the rivalry, because stored files
// and contracts already use such names.
package naming

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/schema/discover"
)

// A Claim is the request of one subject for a name.
type Claim struct {
	Name    string
	Spelled string   // Name before it was made legal
	Files   []string // the versions, ascending, or the documents that send the message
	Folder  string   // what qualifies the name of a file
	Message string   // the message's name in its document; empty for a file
	Topic   string   // the message's first topic, if any

	HasHeaders bool // the message's headers need a name too
	IsFound    bool // no pattern matches the present path
	IsUnlisted bool // no pattern matched an earlier path either
	IsChosen   bool // a person wrote the name, as a fixed subject or as an embedded folder
	IsEmbedded bool // a folder of the embedded layout, which wins against all rivals
}

// An Entry is a claim with its name.
type Entry struct {
	Claim         Claim
	Name, Spelled string
	IsQualified   bool // by rule 3, in this step or in an earlier one
	IsRestored    bool // rule 4 has changed the name

	arrival int      // the first step that had the claim
	paths   []string // of the first file, newest first
}

// A Table holds the names of one state. The zero value precedes the first step.
type Table struct {
	Entries []Entry
	IsFinal bool // the state was published with coverage: full, so rule 4 keeps its names

	steps    int             // two for each call of Next: renamed files arrive before new ones
	arrivals map[key]int     // also of the files that are gone
	stored   map[string]bool // the step's Options.Stored
}

// Contested returns the claimed names that have a qualified entry.
func (t Table) Contested() map[string]bool {
	names := map[string]bool{}
	for _, e := range t.Entries {
		if e.IsQualified {
			names[e.Claim.Name] = true
		}
	}
	return names
}

type key struct{ claim, file string }

// Options are the settings and the stored names that a step respects.
type Options struct {
	IsFull   bool                 // coverage: full
	Reserved []string             // names that no found claim gets, unless IsFull is set
	Stored   map[string]bool      // names that evctl.lock or a subject.yaml uses
	Locked   map[[2]string]string // the names in evctl.lock, by the newest version's file and the name's last element
}

// A step is one call of Next.
type step struct {
	Options
	before  Table
	entries []*Entry
	earlier map[*Entry]Entry // what each entry continues
	vacated map[string]bool  // names whose holder this step removes
	holders map[string]*Entry
}

// Next returns an entry for each claim, in the claims' order. moves maps old paths to new ones.
func Next(before Table, claims []Claim, moves map[string]string, o Options) Table {
	next := Table{Entries: make([]Entry, len(claims)), steps: before.steps + 2, arrivals: map[key]int{}, stored: o.Stored}
	s := &step{Options: o, before: before, earlier: map[*Entry]Entry{}, vacated: map[string]bool{}, holders: map[string]*Entry{}}
	renamed := map[string]int{}
	for _, file := range moves {
		renamed[file] = next.steps - min(len(before.Entries), 1) // the first table has no ages
	}
	for i, c := range claims {
		next.Entries[i] = Entry{Claim: c, paths: c.Files[:1], arrival: cmp.Or(before.arrivals[key{c.Name, c.Files[0]}], renamed[c.Files[0]], next.steps)}
		s.entries = append(s.entries, &next.Entries[i])
	}
	s.continueEntries(moves)
	maps.Copy(next.arrivals, before.arrivals)
	for _, e := range s.entries {
		next.arrivals[key{e.Claim.Name, e.Claim.Files[0]}] = e.arrival
	}
	s.serveRounds()
	if o.IsFull {
		s.restoreNames()
	}
	return next
}

// continueEntries applies rule 1.
func (s *step) continueEntries(moves map[string]string) {
	at := map[key]*Entry{} // also by the file alone
	for _, e := range s.entries {
		for _, file := range e.Claim.Files {
			at[key{e.Claim.Name, file}], at[key{"", file}] = e, e
		}
	}
	successor := func(c Claim) *Entry { return cmp.Or(at[key{c.Name, c.Files[0]}], at[key{c.Name, moves[c.Files[0]]}]) }
	for _, was := range s.before.Entries {
		name, file := was.Claim.Name, was.Claim.Files[0]
		e := successor(was.Claim)
		if e == nil && was.Claim.Message != "" && s.before.IsFinal {
			arrived := slices.DeleteFunc(slices.Clone(s.entries), func(n *Entry) bool {
				// A document that a branch lacks may be newer than the branch, so only the topic shows a move.
				hasLeft := at[key{"", file}] != nil || n.Claim.Topic != "" && n.Claim.Topic == was.Claim.Topic
				return !hasLeft || n.Claim.Name != name || path.Base(n.Claim.Files[0]) != path.Base(file) ||
					slices.ContainsFunc(s.before.Entries, func(other Entry) bool { return successor(other.Claim) == n })
			})
			if len(arrived) == 1 {
				e = arrived[0]
			}
		}
		if e == nil && !was.IsQualified {
			s.vacated[name] = true
		}
		if e != nil && s.earlier[e].Name != name { // two messages that become one keep the plain name
			s.earlier[e] = was
			e.arrival = min(e.arrival, was.arrival)
			e.paths = slices.Compact(slices.Concat(e.paths, was.paths))
		}
	}
}

// restoreNames applies rule 4. Only a chosen name displaces a published one, and the gate reports that.
func (s *step) restoreNames() {
	served, isKept := s.holders, map[*Entry]bool{}
	s.holders = map[string]*Entry{}
	for _, e := range s.entries {
		was := s.published(e)
		isDisplaced := served[was.Name] != nil && served[was.Name].Claim.IsChosen
		if was.Name != "" && !isDisplaced {
			s.restore(e, was.Name, was.IsQualified)
			isKept[e] = true
		}
	}
	isTaken := func(name string) bool { return s.holders[name] != nil || served[name] != nil && !isKept[served[name]] }
	for _, e := range s.entries {
		if !isKept[e] && s.holders[e.Name] != nil { // a new claim was served a published name
			s.restore(e, e.Claim.yieldingName(isTaken), true)
		}
	}
}

// published returns the entry whose name a claim keeps. The name is empty if there is none.
func (s *step) published(e *Entry) Entry {
	var name string
	switch c := e.Claim; {
	case s.before.IsFinal && !c.IsChosen && !s.earlier[e].Claim.IsChosen:
		if name = s.lockedName(c, e.paths...); !s.isRenamedByLock(e, name) {
			return s.earlier[e]
		}
	case !s.before.IsFinal && c.IsUnlisted: // the history may be missing
		name = s.lockedName(c, c.Files[0])
	}
	return Entry{Name: name, IsQualified: name != e.Claim.Name}
}

// lockedName returns the name that evctl.lock has for a claim at one of the paths, or "".
func (s *step) lockedName(c Claim, paths ...string) (name string) {
	for _, file := range paths {
		name = cmp.Or(name, s.Locked[[2]string{file, path.Base(c.Name)}])
	}
	return name
}

// isRenamedByLock reports whether a locked name replaces the earlier one. The name must be newly stored,
// free, and possible under rule 2 or 3: a lock may be older than a move or than the layout.
func (s *step) isRenamedByLock(e *Entry, name string) bool {
	was := s.earlier[e].Name
	qualifier, hasClaim := strings.CutSuffix(name, e.Claim.Name)
	qualifies := func(file string) bool { return strings.HasPrefix(discover.LegalName(file)+"/", qualifier) }
	return hasClaim && was != "" && !s.Stored[was] && !s.before.stored[was] && !s.before.stored[name] &&
		slices.ContainsFunc(e.paths, qualifies) && !slices.ContainsFunc(s.before.Entries, func(other Entry) bool { return other.Name == name })
}

func (s *step) restore(e *Entry, name string, isQualified bool) {
	if name != e.Name {
		e.Spelled = name
		e.IsRestored = true
	}
	e.IsQualified = isQualified
	s.give(e, name)
}
