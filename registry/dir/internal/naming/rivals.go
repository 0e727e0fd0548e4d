package naming

import (
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/eventdoc"
)

// A round holds the rivals for each name.
type round map[string][]*Entry

// serveRounds applies rules 2 and 3. Listed claims come first, so that no found file changes their names.
func (s *step) serveRounds() {
	type kind struct{ isFound, isMessage bool }
	listedFiles, listedMessages, foundFiles, foundMessages := round{}, round{}, round{}, round{}
	rounds := map[kind]round{{false, false}: listedFiles, {false, true}: listedMessages, {true, false}: foundFiles, {true, true}: foundMessages}
	for _, e := range s.entries {
		r := rounds[kind{e.Claim.IsFound, e.Claim.Message != ""}]
		r[e.Claim.Name] = append(r[e.Claim.Name], e)
	}
	avoided := map[string]bool{}
	isHeld := func(name string) bool { return s.holders[name] != nil || avoided[name] || avoided[letters(name)] }
	s.serve(listedFiles, isHeld)
	s.serve(listedMessages, isHeld)
	if !s.IsFull { // a provisional order-paid must not take the events of a listed OrderPaid
		for name := range s.holders {
			avoided[letters(name)] = true
		}
		for _, name := range s.Reserved {
			avoided[name] = true
		}
	}
	// A file with a message's name is usually that message's payload.
	s.serve(foundFiles, func(name string) bool { return isHeld(name) || foundMessages[name] != nil })
	s.serve(foundMessages, isHeld)
}

// letters returns a name in lower case, without separators.
func letters(name string) string {
	isSeparator := func(c rune) bool { return strings.ContainsRune("._-/", c) }
	return strings.Join(strings.FieldsFunc(strings.ToLower(name), isSeparator), "")
}

// serve names the claims of one round. Where the folder does not tell a file apart, the whole path is the name.
func (s *step) serve(r round, isHeld func(name string) bool) {
	for _, name := range slices.Sorted(maps.Keys(r)) {
		if winner := s.winner(r[name]); winner != nil && !isHeld(name) {
			winner.Spelled = winner.Claim.Spelled
			s.give(winner, name)
		}
		isGone := isHeld(name) || s.vacated[name]
		perFolder := map[string]int{}
		for _, e := range r[name] {
			perFolder[path.Dir(e.Claim.Files[0])]++
		}
		for _, e := range r[name] {
			if e.Name != "" {
				continue
			}
			e.IsQualified = true
			e.Spelled = e.Claim.qualified()
			own := discover.LegalName(e.Spelled) // equal to name for a file in the root folder
			isTaken := s.holders[own] != nil || r[own] != nil && (own != name || isGone)
			if file := e.Claim.Files[0]; e.Claim.Message == "" && (isTaken || perFolder[path.Dir(file)] > 1) {
				e.Spelled = file
			}
			s.give(e, discover.LegalName(e.Spelled))
		}
	}
}

// winner returns the rival that gets the plain name, or nil.
func (s *step) winner(rivals []*Entry) *Entry {
	oldest := slices.MinFunc(rivals, func(a, b *Entry) int { return a.arrival - b.arrival })
	c := oldest.Claim
	embedded := slices.IndexFunc(rivals, func(e *Entry) bool { return e.Claim.IsEmbedded })
	locked := slices.IndexFunc(rivals, func(e *Entry) bool { return s.lockedName(e.Claim, e.Claim.Files[0]) == c.Name })
	isTie := slices.ContainsFunc(rivals, func(e *Entry) bool { return e != oldest && e.arrival == oldest.arrival })
	// The plain name would detach the oldest claim from its lock or its subject.yaml.
	isStoredAsQualified := s.Stored[discover.LegalName(c.qualified())] || s.Stored[discover.LegalName(c.Files[0])]
	isLeftToRule4 := s.before.IsFinal && !c.IsChosen
	switch {
	case embedded >= 0:
		return rivals[embedded]
	case s.vacated[c.Name] && c.Message == "" && s.earlier[oldest].IsQualified:
		return nil // a rival that took the name in this step would hide the holder's removal
	case len(rivals) == 1:
		return oldest
	case c.Message != "" && !c.IsUnlisted:
		return nil // the documents' patterns can tell the messages apart
	case !isTie && !isStoredAsQualified && !isLeftToRule4:
		return oldest
	case locked >= 0:
		return rivals[locked]
	}
	return nil
}

// qualified returns the name with the file's folder, or with the message's document.
func (c Claim) qualified() string {
	if c.Message != "" {
		return path.Join(c.Files[0], c.Message)
	}
	return path.Join(c.Folder, c.Spelled)
}

// yieldingName returns a free name for a claim that gives way to a published name.
func (c Claim) yieldingName(isTaken func(name string) bool) string {
	name := discover.LegalName(path.Join(path.Dir(c.Files[0]), c.Name))
	if c.Message != "" || isTaken(name) {
		name = discover.LegalName(path.Join(c.Files[0], c.Message))
	}
	for isTaken(name) {
		name += "_"
	}
	return name
}

// give names an entry. Underscores keep the name unique.
func (s *step) give(e *Entry, name string) {
	for s.holders[name] != nil {
		name += "_"
	}
	e.Name = name
	s.holders[name] = e
	if headers := name + eventdoc.HeadersSuffix; e.Claim.HasHeaders && s.holders[headers] == nil {
		s.holders[headers] = e
	}
}
