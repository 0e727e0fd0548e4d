package dir

import (
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/eventdoc"
	"github.com/evctl/evctl/internal/schema/resolve"
	"github.com/evctl/evctl/registry/rules"
)

// A nameTable holds the names of a published state. A subject keeps its published name while it
// claims the same name as before, whichever namesakes come, move or go.
type nameTable struct {
	files   fs.FS
	byClaim map[string]map[string]string // by the claimed name, and then by the first file
	// moves are those of the change, if they are known. Another file that a branch lacks may
	// be newer than the branch.
	moves map[string]string
}

// hasDerivedName reports whether a subject is named after its file or message, and not by
// an entry or a folder of the embedded layout.
func (s *subject) hasDerivedName() bool {
	return s.claimed != "" && !s.absent && s.pattern != nil && (s.pattern.derives || s.message != nil)
}

// namesakes groups the subjects with derived names by the name that they claim.
func (r *Registry) namesakes() map[string][]*subject {
	groups := map[string][]*subject{}
	for _, name := range r.Subjects() {
		if s := r.subjects[name]; s.hasDerivedName() {
			groups[s.claimed] = append(groups[s.claimed], s)
		}
	}
	return groups
}

// publishedNames returns the names that other states take from r, or nil.
func (r *Registry) publishedNames(moves map[string]string) *nameTable {
	if !r.hasFullCoverage(r.fsys) {
		return nil
	}
	t := &nameTable{files: r.fsys, byClaim: map[string]map[string]string{}, moves: moves}
	for claimed, subjects := range r.namesakes() {
		t.byClaim[claimed] = map[string]string{}
		for _, s := range subjects {
			t.byClaim[claimed][s.firstFile()] = s.lockName
		}
	}
	return t
}

// setNames lists the subjects again, if the table changes a name.
func (r *Registry) setNames(t *nameTable) {
	if r.names = t; t != nil && len(r.renames()) > 0 {
		_ = r.listAll() // the same files have been listed before
	}
}

// match returns the published names of namesakes, which are in files. A subject is recognised
// by its path, else by its content, else by the end of its path.
func (t *nameTable) match(files fs.FS, namesakes []*subject) map[*subject]string {
	names, free := map[*subject]string{}, maps.Clone(t.byClaim[namesakes[0].claimed])
	added, deepest := map[string]*subject{}, 0
	for _, s := range namesakes {
		for _, file := range s.paths() {
			if name := free[file]; name != "" && names[s] != s.claimed { // merged definitions keep the plain name
				names[s] = name
			}
			delete(free, file)
		}
		if names[s] == "" {
			added[s.firstFile()], deepest = s, max(deepest, strings.Count(s.firstFile(), "/"))
		}
	}
	if len(added) == 0 || len(free) == 0 {
		return names
	}
	pairBy := func(keyOf func(file string) string) {
		for from, to := range git.Namesakes(slices.Collect(maps.Keys(free)), slices.Collect(maps.Keys(added)), keyOf) {
			names[added[to]] = free[from]
			delete(free, from)
			delete(added, to)
		}
	}
	pairBy(func(file string) string {
		if added[file] != nil {
			return string(discover.Read(files, file))
		}
		return string(discover.Read(t.files, file))
	})
	maps.DeleteFunc(free, func(file, _ string) bool { return t.moves != nil && t.moves[file] == "" })
	for length := deepest + 1; length > 0; length-- {
		pairBy(func(file string) string { return tailOf(file, length) })
	}
	return names
}

// paths returns the files of a subject's versions, or the documents that send its message.
func (s *subject) paths() []string {
	paths := slices.Sorted(maps.Values(s.files))
	if s.message != nil {
		for _, d := range s.message.senders[1:] {
			paths = append(paths, d.File)
		}
	}
	return paths
}

// keptNames returns the subjects' published names. Without a table, evctl.lock has those of unlisted files.
func (r *Registry) keptNames() map[*subject]string {
	names := map[*subject]string{}
	if r.names != nil {
		for _, subjects := range r.namesakes() {
			maps.Copy(names, r.names.match(r.fsys, subjects))
		}
		return names
	}
	for _, name := range r.Frozen() {
		if versions := r.lock.Subjects[name]; len(versions) > 0 {
			file := versions[len(versions)-1].Path
			for _, s := range []*subject{r.subjects[r.files[file]], r.catalog.subjects[messageKey{file: file, name: path.Base(name)}]} {
				if s.isUnlisted() && strings.HasSuffix("/"+name, "/"+s.claimed) {
					names[s] = name
				}
			}
		}
	}
	return names
}

// renames returns the subjects that lack their published names, and the new subjects that must yield these names.
func (r *Registry) renames() map[*subject]string {
	if !r.layout.coversAll() {
		return nil
	}
	names, taken := r.keptNames(), map[string]bool{}
	maps.DeleteFunc(names, func(_ *subject, name string) bool {
		return r.subjects[name] != nil && !r.subjects[name].hasDerivedName() // see changedName
	})
	for _, name := range names {
		taken[name] = true
	}
	for _, name := range r.Subjects() {
		if s := r.subjects[name]; names[s] == "" && taken[name] {
			names[s] = s.qualifiedName(func(name string) bool {
				other := r.subjects[name]
				return taken[name] || other != nil && names[other] == ""
			})
			taken[names[s]] = true
		}
	}
	for key, s := range r.catalog.subjects {
		if payload := r.catalog.subjects[messageKey{file: key.file, name: key.name}]; key.headers && names[payload] != "" && names[payload] != payload.name {
			names[s] = names[payload] + eventdoc.HeadersSuffix
		}
	}
	maps.DeleteFunc(names, func(s *subject, name string) bool { return s.name == name })
	return names
}

// qualifiedName returns a free name that includes a subject's folder, or else its file.
func (s *subject) qualifiedName(isTaken func(name string) bool) string {
	file := s.firstFile()
	name := discover.LegalName(path.Join(path.Dir(file), s.claimed))
	if s.message != nil {
		name = discover.LegalName(path.Join(file, s.message.Name))
	} else if isTaken(name) {
		name = discover.LegalName(file)
	}
	for isTaken(name) {
		name += "_"
	}
	return name
}

// restoreNames applies the renames to the listed subjects.
func (r *Registry) restoreNames() {
	renames, byOldName := r.renames(), map[string]string{}
	if len(renames) == 0 {
		return
	}
	for s := range renames {
		delete(r.subjects, s.name)
	}
	for _, s := range slices.SortedFunc(maps.Keys(renames), func(a, b *subject) int { return strings.Compare(a.name, b.name) }) {
		name := renames[s]
		for r.subjects[name] != nil { // a file may have the name of a message's headers
			name += "_"
		}
		byOldName[s.name], r.subjects[name] = name, s
		s.name, s.lockName, s.spelled, s.renamed = name, name, name, s.message == nil && name != s.claimed
	}
	for file, old := range r.files {
		if name := byOldName[old]; name != "" {
			r.files[file] = name
		}
	}
	r.problems = slices.DeleteFunc(r.problems, func(f evctl.Finding) bool { // such a warning announces the old name
		return byOldName[f.Subject] != "" && f.Rule == rules.SubjectClaimedTwice.ID && f.Severity == evctl.Warning
	})
	for i, f := range r.problems {
		if name := byOldName[f.Subject]; name != "" {
			r.problems[i].Subject = name
		}
	}
	r.resolver = resolve.New(r.resolver.Config) // its indexes have the old names
}
