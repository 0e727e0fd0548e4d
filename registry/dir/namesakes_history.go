package dir

import (
	"context"
	"io/fs"
	"maps"
	"path"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/eventdoc"
	"github.com/evctl/evctl/internal/schema/schemafile"
	"github.com/evctl/evctl/internal/syntax/yamldoc"
)

// coversAll reports whether the subjects of the search are subjects like any other.
func (l Layout) coversAll() bool { return l.Search != "" && !l.Provisional }

// hasFullCoverage reports whether both the layout and the evctl.yaml among the files have coverage: full.
// Before that setting, a listed file could take a name, and stored files may know the file by that name.
func (r *Registry) hasFullCoverage(files fs.FS) bool {
	if !r.layout.coversAll() {
		return false
	}
	file := r.configFile(files)
	config, err := yamldoc.ParseLarge(file, discover.Read(files, file))
	return err == nil && config.Root().Get("coverage").Text() == "full"
}

// findNames replays the commits in which namesakes came, moved or went, as far as the clone has them.
// It returns the names after the last such commit, or nil.
func (r *Registry) findNames(ctx context.Context) (names *nameTable) {
	if !r.hasFullCoverage(r.fsys) || len(r.namesakes()) == 0 {
		return nil
	}
	namesAt := func(commit string) *nameTable {
		files, err := git.ReadFiles(r.history.repo, commit)
		if err != nil || !r.hasFullCoverage(files) {
			return nil
		}
		then, err := Open(files, r.layout)
		if err != nil {
			return names
		}
		then.setFormerPaths(r.former)
		if then.setNames(names); names == nil {
			then.history = newHistory(r.history.repo, commit)
			then.setKeepers(then.findKeepers(ctx))
		}
		return then.publishedNames(nil)
	}
	for _, step := range slices.Backward(r.namesakeSteps(r.editsSinceConfigured(ctx))) {
		if names == nil {
			names = namesAt(step.Parent)
		}
		names = namesAt(step.Commit)
	}
	return names
}

// editsSinceConfigured returns the edits after the commit that added evctl.yaml, newest first.
func (r *Registry) editsSinceConfigured(ctx context.Context) []git.Edit {
	commits, err := r.history.commits(ctx, "")
	if err != nil {
		return nil
	}
	configuring, err := commits.Touching(ctx, []string{r.configFile(r.fsys)}, "")
	if err != nil || len(configuring) == 0 || configuring[0] == r.history.commit {
		return nil
	}
	if commits, err = r.history.commits(ctx, configuring[0]); err != nil {
		return nil
	}
	edits, _ := commits.Edits(ctx, r.layout.Paths(), nil) // reading a subject reports a lack of history
	return edits
}

// namesakeSteps returns the commits that add or remove a claim to a name which one of r's subjects
// claims, and which two subjects have claimed at one time. Edits and commits are newest first.
func (r *Registry) namesakeSteps(edits []git.Edit) (steps []git.Step) {
	origins := map[string]map[string]string{} // by claimed name and file, as the edits are undone
	contested, documents := map[string]bool{}, map[string]bool{}
	for claimed, subjects := range r.namesakes() {
		origins[claimed] = map[string]string{}
		for _, s := range subjects {
			if s.name != claimed || len(subjects) > 1 {
				contested[claimed] = true
				contested[discover.LegalName(path.Join(path.Dir(s.firstFile()), claimed))] = true
			}
			for _, file := range s.paths() {
				origins[claimed][file] = r.memberAt(file).origin()
			}
		}
	}
	claimsOf := r.claimReader(documents)
	touched := map[git.Step][]string{}
	for i, edit := range edits {
		if edit.Old == "" || edit.New == "" || documents[edit.Path] {
			before, after := claimsOf(edit.Path, edit.Old), claimsOf(edit.Path, edit.New)
			for _, name := range slices.Concat(before, after) {
				switch {
				case origins[name] == nil:
					continue
				case !slices.Contains(before, name):
					delete(origins[name], edit.Path)
				case !slices.Contains(after, name):
					origins[name][edit.Path] = r.memberAt(edit.Path).origin()
				default:
					continue
				}
				touched[edit.Step] = append(touched[edit.Step], name)
			}
		}
		if i+1 == len(edits) || edits[i+1].Step != edit.Step {
			steps = append(steps, edit.Step)
			for _, name := range touched[edit.Step] {
				contested[name] = contested[name] || len(slices.Compact(slices.Sorted(maps.Values(origins[name])))) > 1
			}
		}
	}
	return slices.DeleteFunc(steps, func(step git.Step) bool {
		return !slices.ContainsFunc(touched[step], func(name string) bool { return contested[name] })
	})
}

// claimReader returns a function for the names that a revision of a file may claim. Revisions must
// come newest first. The files that hold messages are recorded in documents.
func (r *Registry) claimReader(documents map[string]bool) func(file, blob string) []string {
	for file := range r.catalog.documents {
		documents[file] = true
	}
	messages := map[string][]string{} // by blob
	return func(file, blob string) []string {
		format, isKnown := schemafile.FormatOf(file)
		if blob == "" || !isKnown && r.files[file] == "" || r.layout.Excludes(file) {
			return nil
		}
		if _, err := fs.Stat(r.fsys, file); err != nil && format == evctl.JSON && !documents[file] {
			text, _ := r.history.repo.Blob(blob) // a file that the clone lacks counts as a schema
			documents[file] = discover.KindOf(file, text).HasMessages()
		}
		if !documents[file] {
			return []string{discover.LegalName(r.memberAt(file).spelled())}
		}
		if messages[blob] == nil {
			messages[blob] = r.messageClaims(file, blob)
		}
		return messages[blob]
	}
}

// messageClaims returns the names that a revision of a document claims, with r's files as its parts.
func (r *Registry) messageClaims(file, blob string) (names []string) {
	read := func(part string) ([]byte, error) {
		if part == file {
			return r.history.repo.Blob(blob)
		}
		return r.readFile(part)
	}
	d := listed{Document: eventdoc.Read(file, r.layout.AllMessages, read, func(string) string { return "" }), subject: messageName}
	if d.Document == nil {
		return nil
	}
	for _, m := range slices.Backward(r.matchersFor(file)) {
		if subject, _, ok := m.match(file); ok && m.documents {
			d.subject = subject
		}
	}
	for _, m := range d.Messages {
		names = append(names, d.nameOf(m))
	}
	return names
}

// memberAt returns what a schema at a path claims. The file need not exist.
func (r *Registry) memberAt(file string) member {
	c, ok := r.claim(file, false)
	if !ok {
		c, ok = r.formerClaim(file)
	}
	if !ok || c.name != "" && !discover.NamesVersion(c.name) {
		c.subject, c.name = discover.DefaultName(file)
	}
	c.file = file
	version, _ := discover.ParseVersion(c.name)
	return member{claim: c, version: version}
}
