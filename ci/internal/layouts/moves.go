package layouts

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/git"
)

// projectMoves tells where one commit moves projects, which their folders stand for.
type projectMoves struct {
	added, deleted []string          // their configurations
	files          map[[2]string]int // by origin and destination
	lost           map[string]bool   // a file leaves the project, or is deleted
}

// A projectFile is a file that a commit edits, as it is before or after the commit.
type projectFile struct {
	project, path string // the path counts from the project's folder; no project if no configuration is above the file
	blob          string
	deleted       bool
}

func newProjectFile(config string, e git.Edit, blob string) projectFile {
	f := projectFile{path: e.Path, blob: blob, deleted: e.Blob() == ""}
	if config != "" {
		f.project = path.Dir(config)
		f.path = strings.TrimPrefix(e.Path, f.project+"/")
	}
	return f
}

// count finds the files that move between projects: each by content and path, else by content, else by path.
func (m *projectMoves) count(before, after []projectFile) {
	m.files, m.lost = map[[2]string]int{}, map[string]bool{}
	arrived, left := map[projectFile]bool{}, map[projectFile]bool{} // files that are accounted for
	outside := map[projectFile]bool{}                               // moved to where no project takes them over
	for _, key := range []func(projectFile) string{
		func(f projectFile) string { return f.blob + f.path },
		func(f projectFile) string { return f.blob },
		func(f projectFile) string { return f.path },
	} {
		origins := map[string]map[string]projectFile{} // by key and project
		for _, f := range before {
			if k := key(f); !left[f] && (f.deleted || k != f.path) {
				if origins[k] == nil {
					origins[k] = map[string]projectFile{}
				}
				origins[k][f.project] = f
			}
		}
		for _, to := range after {
			if arrived[to] {
				continue
			}
			for _, from := range origins[key(to)] {
				arrived[to], left[from] = true, true
				if to.project == "" {
					outside[from] = true
				} else if from.project != to.project {
					m.files[[2]string{from.project, to.project}]++
				}
			}
		}
	}
	for _, f := range before {
		m.lost[f.project] = m.lost[f.project] || f.deleted && !outside[f]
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
	replaced := left || m.added != nil && !m.lost[folder]
	switch {
	case isNew && origins == nil: // the configuration moves alone
		origins = slices.DeleteFunc(slices.Clone(m.deleted), func(from string) bool { return m.lost[from] && from != folder })
	case !isNew && slices.Contains(m.deleted, folder) && replaced:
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
	first := 0
	last := 0
	most := min(len(a), len(b))
	for first < most && a[first] == b[first] {
		first++
	}
	for last < most && a[len(a)-1-last] == b[len(b)-1-last] {
		last++
	}
	return first + last
}
