package ci

import (
	"cmp"
	"context"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/schemafile"
)

// ofProject keeps the edits of the paths and of the configurations in a project's folder, which it follows through moves.
func (r *run) ofProject(ctx context.Context, edits []git.FileEdit, folder string, paths []string) (kept []git.FileEdit, _ error) {
	projects, configs := map[string]bool{folder: true}, map[string]bool{}
	for _, e := range edits {
		if configs[e.Path] = true; !slices.Contains(paths, e.Path) {
			projects[path.Dir(e.Path)] = true
		}
	}
	for len(edits) > 0 {
		n := slices.IndexFunc(edits, func(e git.FileEdit) bool { return e.Commit != edits[0].Commit })
		if n < 0 {
			n = len(edits)
		}
		m := projectMoves{files: map[[2]string]int{}, lost: map[string]bool{}}
		for _, e := range edits[:n] {
			switch {
			case slices.Contains(paths, e.Path):
			case e.Added:
				m.added = append(m.added, path.Dir(e.Path))
			case e.Blob == "":
				m.deleted = append(m.deleted, path.Dir(e.Path))
			}
		}
		if m.added != nil && edits[0].Parent != "" && (m.deleted != nil || slices.Contains(m.added, folder)) {
			all, err := git.CommitEdits(ctx, r.scope.repo, edits[0].Commit, edits[0].Parent)
			if err != nil {
				return nil, err
			}
			m.count(slices.DeleteFunc(all, func(e git.FileEdit) bool {
				_, isSchema := schemafile.FormatOf(e.Path)
				return !isSchema || configs[e.Path] || !projects[nearest(e.Path, func(folder string) bool { return projects[folder] })]
			}), projects)
		}
		former := m.origin(folder)
		if former == "" {
			return kept, nil
		}
		for _, e := range edits[n:] { // for this project, a configuration that stays behind ends here
			if former != folder && path.Dir(e.Path) == former {
				if !slices.ContainsFunc(edits[:n], func(other git.FileEdit) bool { return other.Path == e.Path }) {
					kept = append(kept, git.FileEdit{Commit: edits[0].Commit, Parent: edits[0].Parent, Path: e.Path})
				}
				break
			}
		}
		for _, e := range edits[:n] {
			if at := path.Dir(e.Path); at == folder || at == former || slices.Contains(paths, e.Path) {
				kept = append(kept, e)
			}
		}
		edits, folder = edits[n:], former
	}
	return kept, nil
}

// projectMoves tells where one commit moves projects, which their folders stand for.
type projectMoves struct {
	added, deleted []string          // their configurations
	files          map[[2]string]int // by origin and destination
	lost           map[string]bool   // a file leaves the project, or is deleted
}

// count finds the schema files that move between projects: each by content and path, else by content, else by path.
func (m *projectMoves) count(edits []git.FileEdit, projects map[string]bool) {
	split := func(file string) (project, below string) {
		project = nearest(file, func(folder string) bool { return projects[folder] })
		return project, strings.TrimPrefix(file, project+"/")
	}
	arrived, left := map[string]bool{}, map[string]bool{} // files that are accounted for
	for _, key := range []func(blob, below string) string{
		func(blob, below string) string { return blob + below },
		func(blob, _ string) string { return blob },
		func(_, below string) string { return below },
	} {
		origins := map[string]map[string]string{} // by key and project: a file
		for _, e := range edits {
			from, below := split(e.Path)
			m.lost[from] = m.lost[from] || e.Blob == ""
			if k := key(e.Before, below); !e.Added && !left[e.Path] && (e.Blob == "" || k != below) {
				if origins[k] == nil {
					origins[k] = map[string]string{}
				}
				origins[k][from] = e.Path
			}
		}
		for _, e := range edits {
			if e.Blob == "" || arrived[e.Path] {
				continue
			}
			to, below := split(e.Path)
			for from, file := range origins[key(e.Blob, below)] {
				if arrived[e.Path], left[file] = true, true; from != to {
					m.files[[2]string{from, to}]++
				}
			}
		}
	}
}

// origin returns the folder that a project had before the commit, or "" if that folder held another project.
func (m projectMoves) origin(folder string) string {
	var origins []string
	var left bool
	for _, move := range slices.SortedFunc(maps.Keys(m.files), func(a, b [2]string) int { return strings.Compare(a[0], b[0]) }) {
		if move[1] == folder {
			origins = append(origins, move[0])
		}
		left = left || move[0] == folder && slices.Contains(m.added, move[1])
	}
	isNew := slices.Contains(m.added, folder)
	switch {
	case isNew && origins == nil: // the configuration moves alone
		origins = slices.DeleteFunc(slices.Clone(m.deleted), func(from string) bool { return m.lost[from] && from != folder })
	case !isNew && slices.Contains(m.deleted, folder) && (left || m.added != nil && !m.lost[folder]):
		return ""
	case !isNew && !left:
		return folder
	}
	if len(origins) == 0 {
		return folder
	}
	return slices.MaxFunc(origins, func(a, b string) int {
		return cmp.Or(m.files[[2]string{a, folder}]-m.files[[2]string{b, folder}], likeness(a, folder)-likeness(b, folder))
	})
}

// likeness counts the bytes in which two paths begin or end alike.
func likeness(a, b string) int {
	first, last, most := 0, 0, min(len(a), len(b))
	for first < most && a[first] == b[first] {
		first++
	}
	for last < most && a[len(a)-1-last] == b[len(b)-1-last] {
		last++
	}
	return first + last
}
