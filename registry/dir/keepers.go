package dir

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"maps"
	"math"
	"path"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/discover"
)

// keepers names, for a subject that unrelated files claim, the file that was published under
// that name before the others came. That file keeps the name, and the others get their folders in theirs.
type keepers map[string]string

// keeperOf returns the file that keeps a contested name, or "". evctl.lock tells without git's history.
func (r *Registry) keeperOf(name string) string {
	if locked := r.lock.Subjects[name]; len(locked) > 0 {
		return cmp.Or(r.keepers[name], locked[len(locked)-1].Path)
	}
	return r.keepers[name]
}

// setKeepers lists the subjects again, if the keepers change their names. Only the first call counts.
func (r *Registry) setKeepers(k keepers) {
	if r.keepers != nil {
		return
	}
	r.keepers = keepers{}
	maps.Copy(r.keepers, k)
	if len(k) > 0 {
		_ = r.listAll() // the same files have been listed before
	}
}

// findKeepers asks the history which files came first. A clone that lacks the history finds none.
func (r *Registry) findKeepers(ctx context.Context) keepers {
	found := keepers{}
	var files []string
	for _, rivals := range r.contested {
		for _, s := range rivals {
			files = append(files, git.PlaceOf(s.firstFile()))
		}
	}
	if len(files) == 0 || !r.isConfigured(r.fsys) {
		return found
	}
	commits, err := r.history.commits(ctx, "")
	if err != nil || commits.Preload(ctx, files) != nil {
		return found
	}
	for name, rivals := range r.contested {
		if first := r.firstPublished(ctx, commits, rivals); first != nil && !r.usesQualifiedName(first) {
			found[name] = first.firstFile()
		}
	}
	return found
}

// firstPublished returns the subject whose file was alone at some time after the gate was configured, or nil.
func (r *Registry) firstPublished(ctx context.Context, commits git.History, rivals []*subject) *subject {
	positions, err := r.history.commitPositions(ctx)
	if err != nil {
		return nil
	}
	arrival := map[*subject]string{}
	for _, s := range rivals {
		revisions, err := commits.Revisions(ctx, s.firstFile())
		if s.message != nil {
			revisions, err = r.messageRevisions(ctx, s)
		}
		if err != nil || len(revisions) == 0 {
			return nil
		}
		arrival[s] = revisions[0].Commit
	}
	rivals = slices.SortedFunc(slices.Values(rivals), func(a, b *subject) int { return positions[arrival[a]] - positions[arrival[b]] })
	if len(rivals) < 2 || arrival[rivals[0]] == arrival[rivals[1]] {
		return nil
	}
	before, err := git.ReadFiles(r.history.repo, commits.Parent(arrival[rivals[1]]))
	if err != nil || !r.isConfigured(before) {
		return nil
	}
	return rivals[0]
}

// isConfigured reports whether the files have an evctl.yaml for this layout. Before that, no name was published.
func (r *Registry) isConfigured(files fs.FS) bool { return r.configFile(files) != "" }

// configFile returns the path of this layout's evctl.yaml among the files, or "".
func (r *Registry) configFile(files fs.FS) string {
	folder := path.Dir(r.layout.Settings)
	entries, _ := fs.ReadDir(files, folder)
	for _, entry := range entries {
		if discover.OwnName(entry.Name()) == "evctl.yaml" {
			return path.Join(folder, entry.Name())
		}
	}
	return ""
}

// usesQualifiedName reports whether stored files know a subject by the name that has its folder.
func (r *Registry) usesQualifiedName(s *subject) bool {
	return s.renamed && (s.settings != "" || r.lock.Subjects[s.name] != nil)
}

// keepNames gives the contested names of r to the files that are published under them.
func (r *Registry) keepNames(published *Registry, moves map[string]string) {
	if r.keepers != nil {
		return
	}
	r.setFormerPaths(r.formerPathsSince(published))
	r.publishedKeepers = published.keepers
	kept := keepers{}
	maps.Copy(kept, published.keepers)
	for name := range r.contested {
		s := published.subjects[name]
		if s != nil && !s.absent && !s.renamed && published.isConfigured(published.fsys) {
			kept[name] = s.firstFile()
		}
	}
	for name, s := range published.subjects { // an edit must not hide a subject from the search
		if s.isUnlisted() && s.message == nil && !s.absent && r.files[s.firstFile()] == "" {
			if _, err := fs.Stat(r.fsys, s.firstFile()); err == nil {
				kept[name] = s.firstFile()
			}
		}
	}
	for name, file := range kept {
		kept[name] = cmp.Or(moves[file], file)
	}
	r.setKeepers(kept)
	r.setNames(published.publishedNames(moves))
}

// adoptKeepers gives an earlier state the keepers of those names that are contested in that state.
func (r *Registry) adoptKeepers(k keepers) {
	k = maps.Clone(k)
	maps.DeleteFunc(k, func(name, _ string) bool { return r.contested[name] == nil })
	r.setKeepers(k)
}

// withHeirs adds to the removal of a subject the files that can take its name once the keeper is gone.
func (r *Registry) withHeirs(removal evctl.Finding) evctl.Finding {
	if r.keepers[removal.Subject] == "" || r.names != nil {
		return removal
	}
	for _, name := range r.Subjects() {
		s := r.subjects[name]
		if !s.renamed || !s.inPlace() {
			continue
		}
		file := s.firstFile()
		if c, _ := r.claim(file, false); c.legal(c.subject) != removal.Subject {
			continue
		}
		removal.Message += fmt.Sprintf("; after the merge, %s can take its name", file)
		removal.Remedy = fmt.Sprintf("to keep %s as %s, put %s first under schemas in evctl.yaml; ", file, name, s.entryAt(file)) + removal.Remedy
		removal.Related = append(removal.Related, evctl.Related{Position: evctl.Position{File: file}, Message: "this file also maps to " + removal.Subject})
	}
	return removal
}

func (s *subject) firstFile() string {
	first := math.MaxInt
	for version := range s.files {
		first = min(first, version)
	}
	return s.files[first]
}
