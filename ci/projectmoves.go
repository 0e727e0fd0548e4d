package ci

import (
	"cmp"
	"context"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/git"
)

// ofProject keeps the edits of the paths and of the configurations in a project's folder, which it follows through moves.
func (r *run) ofProject(ctx context.Context, edits []git.FileEdit, folder string, paths []string) (kept []git.FileEdit, _ error) {
	for len(edits) > 0 {
		n := slices.IndexFunc(edits, func(e git.FileEdit) bool { return e.Commit != edits[0].Commit })
		if n < 0 {
			n = len(edits)
		}
		configs := slices.DeleteFunc(slices.Clone(edits[:n]), func(e git.FileEdit) bool { return slices.Contains(paths, e.Path) })
		var origins map[string]string
		if slices.ContainsFunc(configs, func(e git.FileEdit) bool { return path.Dir(e.Path) == folder }) {
			var err error
			if origins, err = r.projectMoves(ctx, configs); err != nil {
				return nil, err
			}
		}
		if origins[folder] == "" && slices.Contains(slices.Collect(maps.Values(origins)), folder) {
			return kept, nil // another project left this folder
		}
		former := cmp.Or(origins[folder], folder)
		for _, e := range edits[:n] {
			if at := path.Dir(e.Path); at == folder || at == former || slices.Contains(paths, e.Path) {
				kept = append(kept, e)
			}
		}
		edits, folder = edits[n:], former
	}
	return kept, nil
}

// projectMoves returns the earlier folder of each project that one commit's edits of configurations move. The pairs
// that share the most files come first. A configuration that stays is an origin only if it is copied, with other files that move.
func (r *run) projectMoves(ctx context.Context, configs []git.FileEdit) (map[string]string, error) {
	type move struct {
		from, to     string
		files, bytes int
	}
	var moves []move
	var all []git.FileEdit
	for _, to := range configs {
		for _, from := range configs {
			if !to.Added || from.Added {
				continue
			}
			if all == nil {
				var err error
				if all, err = git.CommitEdits(ctx, r.scope.repo, to.Commit, to.Parent); err != nil {
					return nil, err
				}
			}
			m := move{from: path.Dir(from.Path), to: path.Dir(to.Path)}
			m.files, m.bytes = movedFiles(all, m.from, m.to), likeness(m.from, m.to)
			if from.Blob == "" || m.files > 0 && from.Before == to.Blob {
				moves = append(moves, m)
			}
		}
	}
	slices.SortStableFunc(moves, func(a, b move) int { return cmp.Or(b.files-a.files, b.bytes-a.bytes) })
	origins, taken := map[string]string{}, map[string]bool{}
	for _, m := range moves {
		if origins[m.to] == "" && !taken[m.from] {
			origins[m.to], taken[m.from] = m.from, true
		}
	}
	return origins, nil
}

// movedFiles counts the deleted files that are added at the same path below another folder, twice if they are unchanged.
func movedFiles(edits []git.FileEdit, from, to string) (n int) {
	deleted := map[string]string{}
	for _, e := range edits {
		if below, ok := strings.CutPrefix(e.Path, from+"/"); e.Blob == "" && (ok || from == ".") {
			deleted[path.Join(to, below)] = e.Before
		}
	}
	for _, e := range edits {
		if blob, ok := deleted[e.Path]; ok && e.Added {
			if n++; blob == e.Blob {
				n++
			}
		}
	}
	return n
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
