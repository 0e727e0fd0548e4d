package layouts

import (
	"context"
	"errors"
	"io/fs"
	"path"
	"slices"

	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/schemafile"
	"github.com/evctl/evctl/registry/dir"
)

// ofProject keeps the edits of the link targets and of the configurations in a project's folder, which it follows through moves.
func (h history) ofProject(ctx context.Context, edits []git.Edit, folder string, targets []string) (kept []git.Edit, _ error) {
	isTarget := func(e git.Edit) bool { return slices.Contains(targets, e.Path) }
	var names []string // that a configuration has had
	for _, e := range edits {
		if name := path.Base(e.Path); !isTarget(e) && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	for len(edits) > 0 {
		var commit []git.Edit
		commit, edits = cutCommit(edits)
		former, err := h.formerProject(ctx, slices.DeleteFunc(slices.Clone(commit), isTarget), folder, names)
		if former == "" || err != nil {
			return kept, err
		}
		if former != folder {
			kept = append(kept, leftBehind(commit, edits, former)...)
		}
		for _, e := range commit {
			if at := path.Dir(e.Path); at == folder || at == former || isTarget(e) {
				kept = append(kept, e)
			}
		}
		folder = former
	}
	return kept, nil
}

// cutCommit splits the edits of the newest commit from the older ones.
func cutCommit(edits []git.Edit) (commit, older []git.Edit) {
	n := 1
	for n < len(edits) && edits[n].Commit == edits[0].Commit {
		n++
	}
	return edits[:n], edits[n:]
}

// leftBehind returns an edit without blobs, which ends the configuration that stays in a folder, unchanged,
// when a commit splits the project off.
func leftBehind(commit, older []git.Edit, folder string) []git.Edit {
	i := slices.IndexFunc(older, func(e git.Edit) bool { return path.Dir(e.Path) == folder })
	if i < 0 || slices.ContainsFunc(commit, func(e git.Edit) bool { return e.Path == older[i].Path }) {
		return nil
	}
	return []git.Edit{{Step: commit[0].Step, Path: older[i].Path}}
}

// formerProject returns the folder that a project had before a commit, given the commit's
// edits of configurations; "" if that folder held another project.
func (h history) formerProject(ctx context.Context, configs []git.Edit, folder string, names []string) (string, error) {
	var m projectMoves
	for _, e := range configs {
		if e.IsAdded() {
			m.added = append(m.added, path.Dir(e.Path))
		} else if e.Blob() == "" {
			m.deleted = append(m.deleted, path.Dir(e.Path))
		}
	}
	addsOthers := m.deleted == nil && !slices.Contains(m.added, folder)
	if m.added == nil || configs[0].Parent == "" || addsOthers {
		return m.origin(folder), nil
	}
	old, edited, err := h.editedProjectFiles(ctx, configs[0].Commit, configs[0].Parent, names)
	if err != nil {
		return "", err
	}
	m.count(old, edited)
	return m.origin(folder), nil
}

// editedProjectFiles returns the subjects' files that a commit edits or deletes, and the schema files that it writes.
func (h history) editedProjectFiles(ctx context.Context, commit, parent string, names []string) (old, edited []projectFile, err error) {
	edits, err := h.commits.EditsOf(ctx, commit)
	if err != nil {
		return nil, nil, err
	}
	edits = slices.DeleteFunc(edits, func(e git.Edit) bool {
		_, ok := schemafile.FormatOf(e.Path)
		return !ok || slices.Contains(names, path.Base(e.Path))
	})
	if len(edits) == 0 {
		return nil, nil, nil
	}
	before, err := git.ReadFiles(h.Change.Repo, parent)
	if err != nil {
		return nil, nil, err
	}
	after, err := git.ReadFiles(h.Change.Repo, commit)
	if err != nil {
		return nil, nil, err
	}
	registries := map[string]*dir.Registry{} // by configuration
	for _, e := range edits {
		if e.Blob() != "" {
			edited = append(edited, newProjectFile(configAbove(after, e.Path, names), e, e.Blob()))
		}
		file := configAbove(before, e.Path, names)
		if e.IsAdded() || file == "" {
			continue
		}
		if _, opened := registries[file]; !opened {
			if registries[file], err = registryOf(before, file); err != nil {
				return nil, nil, err
			}
		}
		// Only the files of subjects tell: other JSON and YAML files move for reasons of their own.
		if registry := registries[file]; registry != nil {
			if _, ok := registry.SubjectOf(e.Path); ok {
				old = append(old, newProjectFile(file, e, e.Old))
			}
		}
	}
	return old, edited, nil
}

// configAbove returns the nearest configuration above a file, or "". It reads no blob, which a partial clone would fetch.
func configAbove(files git.Files, file string, names []string) string {
	configIn := func(folder string) string {
		for _, name := range names {
			if files.Has(path.Join(folder, name)) {
				return path.Join(folder, name)
			}
		}
		return ""
	}
	return configIn(change.Nearest(file, func(folder string) bool { return configIn(folder) != "" }))
}

// registryOf lists the subjects of a configuration among the files of a commit. It returns nil if they cannot be listed.
func registryOf(files git.Files, file string) (*dir.Registry, error) {
	text, err := fs.ReadFile(files, change.LinkTarget(files, file))
	c, err := inForce(file, text, err)
	if err != nil {
		return nil, err
	}
	if err := fill(c, files); err != nil {
		return nil, err
	}
	registry, err := dir.Open(files, sources.Layout(c))
	if errors.As(err, new(*git.Error)) {
		return nil, err
	}
	return registry, nil
}
