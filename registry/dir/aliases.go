package dir

import (
	"cmp"
	"context"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/resolve"
	"github.com/evctl/evctl/registry"
)

// An alias is a file with latest or current in the place of its version. It belongs to
// the subject of the highest version.
type alias struct {
	entry     string     // the file, or the symbolic link that leads to it or to its folder
	source    string     // the file that holds the text
	lines     []*subject // of all major versions
	isVersion bool       // source is the file of one of their versions

	read    bool // the fields below are filled
	closure *closure
	err     error
}

// aliasClaims returns the claims behind a symbolic link named latest or current that leads to a folder.
func (r *Registry) aliasClaims(link, target string) (claims []claim) {
	if discover.IsAlias(path.Base(link)) && target != "" && r.isFolder(target) {
		resolve.WalkFiles(r.fsys, target, func(file string) {
			if c, ok := r.claim(link+strings.TrimPrefix(file, target), false); ok && discover.IsAlias(c.name) {
				c.file, c.behind = link, file
				claims = append(claims, c)
			}
		})
	}
	return claims
}

func (r *Registry) isFolder(file string) bool {
	if discover.Stem(file) != file {
		return false
	}
	info, err := fs.Stat(r.fsys, file)
	return err == nil && info.IsDir()
}

// addAlias gives an alias to its subject. versions are the claims of the same subject.
func (r *Registry) addAlias(c claim, versions []member) {
	r.unused[c.file] = unused{role: Copy}
	if c.target != "" && r.isFolder(c.target) || discover.IsSource(r.fsys, c.file) {
		return
	}
	a := &alias{entry: c.file, source: cmp.Or(c.behind, c.target, c.file)}
	a.isVersion = slices.ContainsFunc(versions, func(m member) bool { return m.file == a.source })
	if !a.isVersion && r.files[a.source] == "" {
		r.unused[a.source] = unused{role: Copy}
	}
	slices.SortStableFunc(versions, func(a, b member) int { return slices.Compare(a.version.Parts, b.version.Parts) })
	var files []string
	for _, m := range versions {
		if r.files[m.file] != "" {
			files = append(files, m.file)
		}
	}
	for _, file := range resolve.Nearest(files, c.file) { // unrelated files may claim one name
		a.lines = append(a.lines, r.subjects[r.files[file]])
	}
	if a.lines = slices.Compact(a.lines); len(a.lines) > 0 {
		newest := a.lines[len(a.lines)-1]
		newest.aliases = append(newest.aliases, a)
	}
}

// readAlias resolves an alias as the next version of its subject, once. The closure is nil
// if the file cannot be read, or holds only the name of a version, as a link does where
// git cannot make one.
func (r *Registry) readAlias(ctx context.Context, s *subject, a *alias) *closure {
	if a.read {
		return a.closure
	}
	a.read = true
	d := r.document(a.source)
	if a.err = d.Err; d.Err != nil || namesVersion(d.Schema.Text) {
		return nil
	}
	r.readSettings(s)
	v := r.schema(s, slices.Max(slices.Collect(maps.Keys(s.files)))+1, d.Schema)
	a.closure = r.closure(ctx, s, v)
	a.closure.fill(v)
	return a.closure
}

func namesVersion(text []byte) bool {
	const maxLength = 64
	return len(text) < maxLength && discover.NamesVersion(strings.Trim(string(text), "\" \t\r\n"))
}

// Unnumbered returns the contents of a subject's latest and current files that equal no
// version, each with the number of the next version.
func (r *Registry) Unnumbered(ctx context.Context, name string) []*evctl.Schema {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.unnumbered(ctx, r.subjects[name])
}

func (r *Registry) unnumbered(ctx context.Context, s *subject) (schemas []*evctl.Schema) {
	if s == nil {
		return nil
	}
	for _, a := range s.aliases {
		c := r.readAlias(ctx, s, a)
		if c != nil && r.copiedLine(ctx, s, a) == nil && !slices.ContainsFunc(schemas, func(other *evctl.Schema) bool { return isCopy(c.schema, other) }) {
			schemas = append(schemas, c.schema)
		}
	}
	return schemas
}

// copiedLine returns the last subject with a version that an alias equals, or nil.
func (r *Registry) copiedLine(ctx context.Context, s *subject, a *alias) *subject {
	c := r.readAlias(ctx, s, a)
	for _, line := range slices.Backward(a.lines) {
		_, err := r.whole(ctx, line.name)
		if c != nil && err == nil && slices.ContainsFunc(line.versions, func(v *evctl.Schema) bool { return isCopy(c.schema, v) }) {
			return line
		}
	}
	return nil
}

// isCopy reports whether two schemas say the same. Each may refer to files in its own folder.
func isCopy(a, b *evctl.Schema) bool {
	if !registry.Same(a, b) || len(a.Refs) != len(b.Refs) {
		return false
	}
	others := slices.Collect(maps.Values(b.Refs))
	for _, ref := range a.Refs {
		if !slices.ContainsFunc(others, func(other *evctl.Schema) bool {
			return path.Base(ref.File) == path.Base(other.File) && registry.Same(ref, other)
		}) {
			return false
		}
	}
	return true
}

// UnnumberedStates returns what [Registry.Unnumbered] was at each published commit since the
// newest version, oldest first. Where a clone lacks that history, it is the present content.
func (r *Registry) UnnumberedStates(ctx context.Context, name string) []State {
	r.mu.Lock()
	defer r.mu.Unlock()
	s := r.subjects[name]
	if s == nil || len(s.files) == 0 || s.inPlace() || r.history == nil {
		return nil
	}
	var states []State
	for _, commit := range r.aliasCommits(ctx, s) {
		then := r.at(snapshot{commit, true})
		for _, schema := range then.unnumbered(ctx, then.subjects[then.files[s.anyFile()]]) {
			named := *schema
			named.Subject = name
			states = append(slices.DeleteFunc(states, func(state State) bool { return state.Same(&named) }), State{&named, commit})
		}
	}
	return states
}

// aliasCommits returns the published commits with the subject's newest version at which an
// alias, present or deleted, may differ.
func (r *Registry) aliasCommits(ctx context.Context, s *subject) (commits []string) {
	var files []string
	for _, a := range s.aliases {
		files = append(files, a.entry, a.source)
	}
	deleted, _ := r.deletedFiles(ctx, s)
	for _, gone := range deleted {
		if discover.IsAlias(gone.version) {
			files = append(files, gone.file)
		}
	}
	if len(files) == 0 {
		return nil
	}
	h, newest := r.history, slices.Max(slices.Collect(maps.Keys(s.files)))
	if r.byTag() {
		shipped, _ := r.shipped(ctx, s, newest) // reading the subject returns the error
		for _, release := range shipped {
			commits = append(commits, release.Commit)
		}
		return commits
	}
	if added, _ := r.committed(ctx, s, newest); len(added) > 0 {
		later, _ := h.touching(ctx, files, added[0].Commit, "")
		commits = append([]string{added[0].Commit}, later...)
	}
	return slices.Compact(append(commits, h.commit))
}

// aliasFindings returns what is wrong with the files and references of a subject's aliases.
func (r *Registry) aliasFindings(ctx context.Context, s *subject) (findings []evctl.Finding) {
	unnumbered := r.unnumbered(ctx, s)
	for _, a := range s.aliases {
		if c := r.readAlias(ctx, s, a); a.err != nil {
			findings = append(findings, unreadable(a.entry, a.err))
		} else if c != nil && slices.Contains(unnumbered, c.schema) {
			findings = slices.Concat(findings, c.findings, c.neededImports(ctx))
		}
	}
	return findings
}

// AliasRefs returns the files that a subject's latest and current files refer to.
//
// Deprecated: Only evctl check needs it. Use package ci to run the check.
func (r *Registry) AliasRefs(ctx context.Context, name string) (files []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	s := cmp.Or(r.subjects[name], &subject{})
	for _, a := range s.aliases {
		if c := r.readAlias(ctx, s, a); c != nil {
			for _, ref := range c.refs {
				files = append(files, ref.File)
			}
		}
	}
	return files
}

// aliasDependents adds the subjects with an alias that is one of the files, or refers to one.
func (r *Registry) aliasDependents(ctx context.Context, files []string, names map[string]bool) {
	for name, s := range r.subjects {
		for _, a := range s.aliases {
			if slices.ContainsFunc(files, func(file string) bool {
				return file == a.entry || file == a.source || !a.isVersion && r.readAlias(ctx, s, a) != nil && a.closure.consulted[file]
			}) {
				names[name] = true
			}
		}
	}
}
