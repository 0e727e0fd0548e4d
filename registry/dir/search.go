package dir

import (
	"context"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/resolve"
)

// Provisional reports whether a subject is provisional; see [Layout.Provisional].
func (r *Registry) Provisional(name string) bool {
	return r != nil && r.layout.Provisional && r.subjects[name].isUnlisted()
}

// Unconfigured reports whether neither the layout nor a subject.yaml names a subject, whose
// file may therefore be a draft of another subject.
func (r *Registry) Unconfigured(name string) bool {
	return r.subjects[name].isUnlisted() && r.subjects[name].settings == ""
}

// isUnlisted reports whether only the search has found a subject, which may be nil.
func (s *subject) isUnlisted() bool { return s != nil && s.pattern.isSearch() }

func (m *matcher) isSearch() bool { return m != nil && m.search }

// search adds the recognised files that no pattern has taken.
func (r *Registry) search() {
	if r.layout.Search == "" {
		return
	}
	finder := discover.NewFinder(r.fsys)
	finder.Root = r.layout.Search
	unlisted := &matcher{search: true, inPlace: true, derives: true}
	moved, keptClaims := r.movedPatterns(), r.keptClaims()
	r.foundFiles, r.asideFiles = nil, nil
	kept := r.past.unlisted
	documents := map[string]*listed{}
	var claims []claim
	discover.Walk(r.fsys, r.layout.Search, r.isTaken, func(file string, entry fs.DirEntry) {
		kind, isAside := r.kindOf(finder, file)
		if isAside && !r.past.keeps(file) {
			r.asideFiles, kind = append(r.asideFiles, file), discover.None
		}
		if kind == discover.None && !slices.Contains(kept, file) || discover.IsHelmSchema(r.fsys, file) {
			return
		}
		c := claim{file: file, subject: messageName, pattern: unlisted}
		if !kind.HasMessages() {
			c.subject, c.name = discover.DefaultName(file)
		}
		for _, m := range moved {
			if subject, name, ok := m.match(file); ok && m.documents == kind.HasMessages() && (m.inPlace || discover.NamesVersion(name)) {
				c = claim{file: file, subject: subject, name: name, pattern: r.matchers[m.order]}
				break
			}
		}
		series, version := seriesOf(file)
		if former, ok := keptClaims[file]; ok && former.pattern.documents == kind.HasMessages() {
			c = claim{file: file, subject: former.subject, pattern: former.pattern}
		} else if former, ok := keptClaims[series]; ok && !kind.HasMessages() {
			c = claim{file: file, subject: former.subject, name: version, pattern: former.pattern}
		}
		r.foundFiles = append(r.foundFiles, file)
		if !kind.HasMessages() {
			claims = append(claims, c)
		} else if d := r.readDocument(file, entry, c.pattern, c.subject); d.Document != nil && !r.catalog.parts[file] {
			documents[file] = d
		}
	})
	perPattern := map[*matcher]int{}
	for _, c := range claims {
		perPattern[c.pattern]++
	}
	for i, c := range claims { // an entry for one file cannot tell which namesake is that file
		if _, isKept := keptClaims[c.file]; !isKept && r.literals[c.pattern.Path] != nil && perPattern[c.pattern] > 1 {
			claims[i].subject, claims[i].name = discover.DefaultName(c.file)
			claims[i].pattern = unlisted
		}
	}
	if r.layout.Provisional {
		shared := r.findShared(claims, documents)
		claims = slices.DeleteFunc(claims, func(c claim) bool { return c.pattern.search && shared[c.file] && !slices.Contains(kept, c.file) })
	}
	places := map[string]bool{}
	for _, c := range claims {
		r.found[c.file] = c
		places[git.PlaceOf(c.file)] = true
		delete(r.unused, c.file)
	}
	for file, d := range documents {
		r.catalog.documents[file] = d
		places[git.PlaceOf(file)] = true
	}
	r.foundPlaces = slices.Sorted(maps.Keys(places))
	r.assign(claims)
	r.resolver = resolve.New(r.resolver.Config) // its indexes lack the new subjects
	r.assignMessages(documents)
}

// isTaken reports whether the layout settles what a file is. A stray file beside versions is
// probably a misnamed version if its name has a digit.
func (r *Registry) isTaken(file string) bool {
	if _, _, embedded := r.layout.embedded(file); embedded || r.files[file] != "" || r.layout.Excludes(file) {
		return true
	}
	u, isUnused := r.unused[file]
	if u.role != Stray {
		return isUnused
	}
	entries, _ := fs.ReadDir(r.fsys, path.Dir(file))
	isVersion := func(e fs.DirEntry) bool { return r.files[path.Join(path.Dir(file), e.Name())] != "" }
	c, _ := r.claim(file, false)
	return strings.ContainsAny(c.name, "0123456789") && (slices.ContainsFunc(entries, isVersion) || r.subjects[c.subject] != nil)
}

// kindOf reads a committed file once for all commits that have it.
func (r *Registry) kindOf(finder *discover.Finder, file string) (_ discover.Kind, isAside bool) {
	tree, isCommit := r.fsys.(git.Files)
	if !isCommit {
		return finder.Inspect(file)
	}
	blob, _ := tree.Blob(file)
	type inspection struct {
		kind    discover.Kind
		isAside bool
	}
	key := [2]string{file, blob}
	known, _ := r.layout.kinds.Load(key)
	found, ok := known.(inspection)
	if !ok {
		found.kind, found.isAside = finder.Inspect(file)
		r.layout.kinds.Store(key, found)
	}
	return found.kind, found.isAside
}

// movedPatterns returns the patterns without files, each widened to any folder, so that moved files keep
// their subjects and versions where no history tells their former paths.
// A glob that adds nothing to the default names is left out.
func (r *Registry) movedPatterns() (moved []*matcher) {
	for _, i := range r.Unmatched() {
		m := r.matchers[i]
		p, folder := m.Pattern, m.base()
		if m.captures != nil && m.inPlace && (m.documents || m.Subject == "{subject}") {
			continue
		}
		name, _ := discover.DefaultName(p.Path)
		if namedByFolder := name != path.Base(discover.SubjectName(p.Path)) || m.captures != nil && !m.derives; namedByFolder {
			folder = path.Dir(folder)
		}
		p.Path = "**/" + strings.ReplaceAll(strings.TrimPrefix(p.Path, folder+"/"), "...}", "}")
		if wide, err := compile(p); err == nil {
			wide.order = i
			moved = append(moved, wide)
		}
	}
	return moved
}

// findShared returns the files that listed subjects and documents refer to. Those subjects check them.
func (r *Registry) findShared(claims []claim, documents map[string]*listed) map[string]bool {
	shared := maps.Clone(r.catalog.parts)
	for _, d := range documents {
		for _, part := range d.Files {
			shared[part] = true
		}
	}
	wanted := map[bool]bool{} // by whether the files are Protobuf, which refers to no other format
	for _, c := range claims {
		wanted[resolve.IsProto(c.file)] = true
	}
	if len(wanted) == 0 {
		return shared
	}
	layout := r.layout
	layout.Search = ""
	referrers, err := Open(r.fsys, layout) // the subjects of r must stay unread until r has its history
	if err != nil {
		return shared
	}
	for name, s := range referrers.subjects {
		if s.message == nil && !wanted[resolve.IsProto(s.anyFile())] {
			continue
		}
		for _, file := range referrers.AliasRefs(context.Background(), name) {
			shared[file] = true
		}
		versions, _ := referrers.Versions(context.Background(), name) // only a history can fail
		for _, v := range versions {
			for _, ref := range v.Refs {
				shared[ref.File] = true
			}
		}
	}
	return shared
}
