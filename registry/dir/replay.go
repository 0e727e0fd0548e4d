package dir

import (
	"bytes"
	"context"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/eventdoc"
	"github.com/evctl/evctl/internal/schema/schemafile"
	"github.com/evctl/evctl/registry/dir/internal/naming"
)

// A replay applies the naming step to the commits of a published state, as far as the clone has them.
// It lists the files of those commits only that can change a name.
type replay struct {
	*Registry
	rivalled  map[string]bool     // the names that a pull request contests
	documents map[string]bool     // the files that have held messages
	messages  map[string][]string // by blob: the names that a document claims
}

// replayNames returns the past of a published state, whose own commit is the last step.
func replayNames(ctx context.Context, published *Registry) (p past) {
	r := replay{Registry: published}
	if len(r.asideFiles) > 0 {
		p.kept = r.findKept(ctx)
		r.applyPast(p)
	}
	isBoundToFolder := func(p Pattern) bool { return !strings.HasPrefix(p.Path, "**/") }
	if len(r.foundFiles) > 0 && (r.layout.Dir != "" || slices.ContainsFunc(r.layout.Patterns, isBoundToFolder)) {
		p.former = r.findFormerPaths(ctx)
		r.applyPast(p) // the claims of moved files decide which commits matter
	}
	// Without coverage: full, only present rivals have names that depend on the history.
	mayDependOnHistory := func(e naming.Entry) bool { return e.IsQualified || r.layout.coversAll() && !e.Claim.IsChosen }
	if !slices.ContainsFunc(r.names.Entries, mayDependOnHistory) {
		return p
	}
	return r.afterContests(ctx, p)
}

// afterContests returns the past that the contested steps leave.
func (r replay) afterContests(ctx context.Context, p past) past {
	r.documents, r.messages = map[string]bool{}, map[string][]string{}
	for _, step := range slices.Backward(r.contestedSteps(r.editsSinceConfigured(ctx))) {
		if p.files == nil || r.layout.coversAll() && !p.names.IsFinal { // a skipped commit may have set coverage: full
			p = r.after(step.Parent, p)
		}
		p.moves = step.Moves(ctx, r.history.repo)
		p = r.after(step.Commit, p)
	}
	return p
}

// after returns the past that a commit leaves. A commit that cannot be listed changes nothing.
func (r replay) after(commit string, p past) past {
	if files, err := git.ReadFiles(r.history.repo, commit); err == nil {
		if then, err := openAfter(files, r.layout, p); err == nil {
			return then.asPast(nil)
		}
	}
	return p
}

// findFormerPaths returns the moves of the commits that delete a namesake of a found file.
func (r replay) findFormerPaths(ctx context.Context) formerPaths {
	former, isFound, isRead := formerPaths{}, map[string]bool{}, map[git.Step]bool{}
	for _, file := range r.foundFiles {
		isFound[path.Base(file)] = true
	}
	for _, edit := range slices.Backward(r.editsSinceConfigured(ctx)) {
		if edit.New == "" && isFound[path.Base(edit.Path)] && !isRead[edit.Step] {
			isRead[edit.Step] = true
			former.add(edit.Moves(ctx, r.history.repo))
		}
	}
	former.dropLocked(ctx, r.Registry)
	return former
}

// findKept returns the paths of the files that stand aside, and have been subjects at one of these paths.
func (r replay) findKept(ctx context.Context) map[string]bool {
	commits, adoption := r.sinceConfigured(ctx)
	if adoption == "" || commits.Preload(ctx, r.layout.Paths()) != nil {
		return nil
	}
	var arrivals [][]git.Revision // of each file, at each of its paths
	for _, file := range r.asideFiles {
		revisions, _ := commits.Revisions(ctx, file)
		arrivals = append(arrivals, slices.CompactFunc(revisions, func(a, b git.Revision) bool { return a.Path == b.Path }))
	}
	kept, wasSubject := map[string]bool{}, r.pastSubjects(ctx, adoption, slices.Concat(arrivals...))
	for _, ofFile := range arrivals {
		if first := slices.IndexFunc(ofFile, func(a git.Revision) bool { return wasSubject[a.Path] && !r.layout.Excludes(a.Path) }); first >= 0 {
			for _, arrival := range ofFile[first:] {
				kept[discover.Unversioned(arrival.Path)] = true
			}
		}
	}
	return kept
}

// pastSubjects returns the paths that were subjects at any commit since their arrival. A search is
// slow, so pastSubjects undoes the edits, and searches again only where a file's chain of referrers breaks.
func (r replay) pastSubjects(ctx context.Context, adoption string, arrivals []git.Revision) map[string]bool {
	search := discover.PastSearch(r.layout.Search, adoption, func(commit string) (fs.FS, error) { return git.ReadFiles(r.history.repo, commit) })
	wasSubject, chains := map[string]bool{}, make([][]string, len(arrivals))
	for i, a := range arrivals {
		wasSubject[a.Path], chains[i] = search(r.history.commit, a.Path)
	}
	for _, edit := range r.editsSinceConfigured(ctx) {
		before := sync.OnceValue(func() (text []byte) {
			if edit.Old != "" {
				text, _ = r.history.repo.Blob(edit.Old) // a file that the clone lacks breaks the chain
			}
			return text
		})
		referenced := sync.OnceValue(func() []string { return discover.Referenced(edit.Path, before()) })
		for i, a := range arrivals {
			switch at := slices.Index(chains[i], edit.Path); {
			case at < 0:
			case a.Commit == edit.Commit || wasSubject[a.Path]:
				chains[i] = nil
			case at > 0 && !slices.Contains(referenced(), chains[i][at-1]),
				at == 0 && (len(chains[i]) == 1 || bytes.Contains(before(), []byte("$schema"))): // with $schema, no referrer counts
				wasSubject[a.Path], chains[i] = search(edit.Parent, a.Path)
			}
		}
	}
	return wasSubject
}

// sinceConfigured returns the commit that added evctl.yaml, or "", and the history after that commit.
func (r replay) sinceConfigured(ctx context.Context) (_ git.History, adoption string) {
	config := r.layout.configFile(r.fsys)
	commits, err := r.history.commits(ctx, "")
	if err != nil || config == "" {
		return commits, ""
	}
	configuring, err := commits.Touching(ctx, []string{config}, "")
	if err != nil || len(configuring) == 0 {
		return commits, ""
	}
	if commits, err = r.history.commits(ctx, configuring[0]); err != nil {
		return commits, ""
	}
	return commits, configuring[0]
}

// editsSinceConfigured returns the edits after the commit that added evctl.yaml, newest first.
func (r replay) editsSinceConfigured(ctx context.Context) []git.Edit {
	commits, adoption := r.sinceConfigured(ctx)
	if adoption == "" || adoption == r.history.commit {
		return nil
	}
	edits, _ := commits.Edits(ctx, r.layout.Paths(), nil) // reading a subject reports a lack of history
	return edits
}

// contestedSteps returns the commits that add or remove a claim to a name which one of r's subjects
// claims, and which two subjects have claimed at one time. Edits and commits are newest first.
func (r replay) contestedSteps(edits []git.Edit) (steps []git.Step) {
	origins := map[string]map[string]string{} // by claimed name and file, as the edits are undone
	contested, hasLostFile := map[string]bool{}, map[string]bool{}
	for _, e := range r.names.Entries {
		c := e.Claim
		if e.IsQualified || r.rivalled[c.Name] {
			contested[c.Name] = true
			contested[discover.LegalName(path.Join(path.Dir(c.Files[0]), c.Name))] = true
		} else if c.IsChosen || !r.layout.coversAll() {
			continue
		}
		if origins[c.Name] == nil {
			origins[c.Name] = map[string]string{}
		}
		for _, file := range c.Files {
			origins[c.Name][file] = r.memberAt(file).origin()
		}
	}
	for file := range r.catalog.documents {
		r.documents[file] = true
	}
	touched := map[git.Step][]string{}
	for i, edit := range edits {
		if edit.Old == "" || edit.New == "" || r.documents[edit.Path] {
			before, after := r.claimsOf(edit.Path, edit.Old), r.claimsOf(edit.Path, edit.New)
			for _, name := range slices.Concat(before, after) {
				switch {
				case origins[name] == nil:
					continue
				case !slices.Contains(before, name):
					delete(origins[name], edit.Path)
					if !hasLostFile[name] && r.isLatecomer(edit.Path, origins[name]) {
						continue
					}
				case !slices.Contains(after, name):
					hasLostFile[name] = true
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

// isLatecomer reports whether a file joins two lasting rivals of its own entry. Without
// coverage: full, those two decide who has the plain name.
func (r replay) isLatecomer(file string, origins map[string]string) bool {
	rivals, pattern := map[string]bool{}, r.memberAt(file).pattern
	for other, origin := range origins {
		if len(rivals) < 2 && pattern != nil && r.memberAt(other).pattern == pattern {
			rivals[origin] = true
		}
	}
	return len(rivals) == 2 && !r.layout.coversAll()
}

// claimsOf returns the names that a revision of a file may claim. Revisions must come newest first.
func (r replay) claimsOf(file, blob string) []string {
	format, isKnown := schemafile.FormatOf(file)
	if blob == "" || !isKnown && r.files[file] == "" || r.layout.Excludes(file) {
		return nil
	}
	if _, err := fs.Stat(r.fsys, file); err != nil && format == evctl.JSON && !r.documents[file] {
		text, _ := r.history.repo.Blob(blob) // a file that the clone lacks counts as a schema
		r.documents[file] = discover.KindOf(file, text).HasMessages()
	}
	if !r.documents[file] {
		return []string{discover.LegalName(r.memberAt(file).spelled())}
	}
	if r.messages[blob] == nil {
		r.messages[blob] = r.messageClaims(file, blob)
	}
	return r.messages[blob]
}

// messageClaims returns the names that a revision of a document claims, with r's files as its parts.
func (r replay) messageClaims(file, blob string) (names []string) {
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
func (r replay) memberAt(file string) member {
	c, ok := r.claim(file, false)
	if !ok {
		c, ok = r.formerClaim(r.past.former[file])
	}
	if !ok || c.name != "" && !discover.NamesVersion(c.name) {
		c.subject, c.name = discover.DefaultName(file)
	}
	c.file = file
	version, _ := discover.ParseVersion(c.name)
	return member{claim: c, version: version}
}
