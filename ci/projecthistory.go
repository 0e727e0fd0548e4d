package ci

import (
	"context"
	"errors"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/schemafile"
	"github.com/evctl/evctl/registry/dir"
)

// ofProject keeps the edits of the link targets and of the configurations in a project's folder, which it follows through moves.
func (r *run) ofProject(ctx context.Context, edits []git.FileEdit, folder string, targets []string) (kept []git.FileEdit, _ error) {
	isTarget := func(e git.FileEdit) bool { return slices.Contains(targets, e.Path) }
	var names []string // that a configuration has had
	for _, e := range edits {
		if name := path.Base(e.Path); !isTarget(e) && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	for len(edits) > 0 {
		var commit []git.FileEdit
		commit, edits = cutCommit(edits)
		former, err := r.formerProject(ctx, slices.DeleteFunc(slices.Clone(commit), isTarget), folder, names)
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
func cutCommit(edits []git.FileEdit) (commit, older []git.FileEdit) {
	n := 1
	for n < len(edits) && edits[n].Commit == edits[0].Commit {
		n++
	}
	return edits[:n], edits[n:]
}

// leftBehind returns a deletion of the configuration that stays in a folder, unchanged, when a commit moves the project out.
func leftBehind(commit, older []git.FileEdit, folder string) []git.FileEdit {
	i := slices.IndexFunc(older, func(e git.FileEdit) bool { return path.Dir(e.Path) == folder })
	if i < 0 || slices.ContainsFunc(commit, func(e git.FileEdit) bool { return e.Path == older[i].Path }) {
		return nil
	}
	return []git.FileEdit{{Commit: commit[0].Commit, Parent: commit[0].Parent, Path: older[i].Path}}
}

// formerProject returns the folder that a project had before a commit, given the commit's
// edits of configurations; "" if that folder held another project.
func (r *run) formerProject(ctx context.Context, configs []git.FileEdit, folder string, names []string) (string, error) {
	var m projectMoves
	for _, e := range configs {
		if e.Added {
			m.added = append(m.added, path.Dir(e.Path))
		} else if e.Blob == "" {
			m.deleted = append(m.deleted, path.Dir(e.Path))
		}
	}
	if m.added == nil || configs[0].Parent == "" || m.deleted == nil && !slices.Contains(m.added, folder) {
		return m.origin(folder), nil
	}
	commit, parent := configs[0].Commit, configs[0].Parent
	edits, err := git.CommitEdits(ctx, r.scope.repo, commit, parent)
	if err != nil {
		return "", err
	}
	before, err := r.editedSchemas(edits, parent, names, func(e git.FileEdit) string { return e.Before })
	if err != nil {
		return "", err
	}
	if len(before) > 0 {
		after, err := r.editedSchemas(edits, commit, names, func(e git.FileEdit) string { return e.Blob })
		if err != nil {
			return "", err
		}
		m.count(before, after)
	}
	return m.origin(folder), nil
}

// editedSchemas returns the edited files that, on one side of the edits, belong to a subject of the
// nearest project. Other JSON and YAML files move for reasons of their own.
func (r *run) editedSchemas(edits []git.FileEdit, side string, names []string, blob func(git.FileEdit) string) (schemas []projectFile, _ error) {
	files, err := git.ReadFiles(r.scope.repo, side)
	if err != nil {
		return nil, err
	}
	configIn := func(folder string) string {
		for _, name := range names {
			if _, err := fs.Lstat(files, path.Join(folder, name)); err == nil {
				return path.Join(folder, name)
			}
		}
		return ""
	}
	registries := map[string]*dir.Registry{} // by folder; nil if the layout is not valid
	for _, e := range edits {
		if _, ok := schemafile.FormatOf(e.Path); !ok || blob(e) == "" || slices.Contains(names, path.Base(e.Path)) {
			continue
		}
		project := nearest(e.Path, func(folder string) bool { return configIn(folder) != "" })
		registry, opened := registries[project]
		if file := configIn(project); !opened && file != "" {
			if registry, err = r.registryAt(files, side, file); err != nil {
				return nil, err
			}
			registries[project] = registry
		}
		if registry == nil {
			continue
		}
		if _, ok := registry.SubjectOf(e.Path); ok {
			schemas = append(schemas, projectFile{project, strings.TrimPrefix(e.Path, project+"/"), blob(e), e.Blob == ""})
		}
	}
	return schemas, nil
}

// registryAt lists the subjects of a configuration among the files of a commit. It returns nil for a layout that is not valid.
func (r *run) registryAt(files git.Files, commit, file string) (*dir.Registry, error) {
	layout, err := r.layoutAfter(git.FileEdit{Path: file, Link: true}, file, commit, true) // as a link, it is read from the commit
	if err != nil {
		return nil, err
	}
	registry, err := dir.Open(files, layout)
	if errors.As(err, new(*git.Error)) {
		return nil, err
	}
	return registry, nil
}
