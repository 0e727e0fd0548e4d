package git

import (
	"context"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

// MovesOf maps the old paths of moved files to the new ones. It takes git's renames, and then pairs
// the other files of one name: by a unique end of their paths, or else by a unique start.
func MovesOf(changes []Change) map[string]string {
	p := pairing{moves: map[string]string{}}
	for _, c := range changes {
		switch c.Kind {
		case Deleted:
			p.deleted = append(p.deleted, c.Path)
		case Added:
			p.added = append(p.added, c.Path)
		case Renamed:
			p.deleted, p.added = append(p.deleted, c.Old), append(p.added, c.Path)
		}
	}
	if len(p.deleted) == 0 {
		return p.moves
	}
	byEnd, byStart := pathKeys(slices.Concat(p.deleted, p.added))
	partners := map[string]string{} // in both directions
	for _, key := range byEnd {
		for from, to := range p.unique(key) {
			partners[from], partners[to] = to, from
		}
	}
	renames := map[string]string{}
	for _, c := range changes {
		// Git may cross similar files that move together: a/x.json to new/b/x.json, beside b/x.json and new/a/x.json.
		isCrossed := partners[c.Old] != "" && partners[c.Path] != "" && partners[c.Old] != c.Path
		if c.Kind == Renamed && !isCrossed {
			renames[c.Old] = c.Path
		}
	}
	p.take(renames)
	for _, key := range append(byEnd, byStart...) {
		p.take(p.unique(key))
	}
	return p.moves
}

// Moves is [MovesOf] for a commit that has a parent. The caller must not change the result.
func (s Step) Moves(ctx context.Context, r *Repo) map[string]string {
	if known, ok := r.paired.Load(s); ok {
		return known.(map[string]string)
	}
	edits, err := r.moves.compare(ctx, s)
	if err != nil { // a partial clone may lack the contents, and still has the paths
		edits, _ = r.edits.compare(ctx, s)
	}
	moves := MovesOf(changesOf(slices.Concat(edits...)))
	r.paired.Store(s, moves)
	return moves
}

// MovesBetween is [MovesOf] for some files of two file systems. Equal contents stand in for git's renames.
// If the moves of a branch are known, paths add none: a file that the branch lacks may be newer than the branch.
func MovesBetween(before, after fs.FS, old, now []string, known map[string]string) map[string]string {
	listed := map[string]bool{}
	for _, file := range now {
		listed[file] = true
	}
	old = slices.DeleteFunc(slices.Clone(old), func(file string) bool { return listed[file] })
	p := pairing{deleted: missingFrom(after, old), moves: map[string]string{}}
	if len(p.deleted) == 0 {
		return known
	}
	p.added = missingFrom(before, now)
	p.take(known)
	equal := p.unique(func(file string) string {
		text, err := fs.ReadFile(after, file)
		if err != nil {
			text, _ = fs.ReadFile(before, file)
		}
		return strings.ReplaceAll(string(text), "\r\n", "\n")
	})
	if p.take(equal); known != nil {
		return p.moves
	}
	var changes []Change
	for from, to := range equal {
		changes = append(changes, Change{Kind: Renamed, Old: from, Path: to})
	}
	for kind, files := range map[Kind][]string{Deleted: p.deleted, Added: p.added} {
		for _, file := range files {
			changes = append(changes, Change{Kind: kind, Path: file})
		}
	}
	return MovesOf(changes)
}

// missingFrom returns the distinct files that a file system lacks.
func missingFrom(fsys fs.FS, files []string) []string {
	return slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(files))), func(file string) bool {
		_, err := fs.Stat(fsys, file)
		return err == nil
	})
}

// A pairing holds the moves found so far, and the files that are left.
type pairing struct {
	moves          map[string]string
	deleted, added []string
}

func (p *pairing) take(moves map[string]string) {
	maps.Copy(p.moves, moves)
	isTarget := map[string]bool{}
	for _, to := range moves {
		isTarget[to] = true
	}
	p.deleted = slices.DeleteFunc(p.deleted, func(file string) bool { return moves[file] != "" })
	p.added = slices.DeleteFunc(p.added, func(file string) bool { return isTarget[file] })
}

// unique pairs a deleted file with an added one if no other file has their key. An empty key pairs nothing.
func (p *pairing) unique(keyOf func(file string) string) map[string]string {
	if len(p.deleted) == 0 || len(p.added) == 0 {
		return nil
	}
	byKey := func(files []string) map[string][]string {
		groups := map[string][]string{}
		for _, file := range files {
			key := keyOf(file)
			groups[key] = append(groups[key], file)
		}
		return groups
	}
	moves, targets := map[string]string{}, byKey(p.added)
	for key, sources := range byKey(p.deleted) {
		if key != "" && len(sources) == 1 && len(targets[key]) == 1 {
			moves[sources[0]] = targets[key][0]
		}
	}
	return moves
}

var (
	// fileName matches what identifies a file in any folder. A name such as schema.json or v2.json needs its folder.
	fileName     = regexp.MustCompile(`(?i)[^/]+((/v?\d[\d.-]*)?/(schema|v?\d[\d.-]*)(\.schema)?\.(json|ya?ml|avsc|avdl|proto))?$`)
	schemaEnding = regexp.MustCompile(`(?i)\.(json|ya?ml|avsc|avdl|proto)$`)
)

// OnlyLookAlike reports whether two paths share nothing but a generic name, as paid/schema.json and sent/schema.json do.
func OnlyLookAlike(a, b string) bool {
	return path.Base(a) == path.Base(b) && fileName.FindString(a) != fileName.FindString(b)
}

// pathKeys returns keys that join a file's name with its last or its first folders, the longest first.
// The last key lets a schema change its syntax.
func pathKeys(files []string) (byEnd, byStart []func(file string) string) {
	names, folders, deepest := map[string]string{}, map[string][]string{}, 0
	for _, file := range files {
		names[file] = fileName.FindString(file)
		folders[file] = strings.Split(path.Dir(file), "/")
		deepest = max(deepest, len(folders[file]))
	}
	for n := deepest; n >= 0; n-- {
		byEnd = append(byEnd, func(f string) string { return path.Join(folders[f][max(0, len(folders[f])-n):]...) + "/" + names[f] })
		byStart = append(byStart, func(f string) string { return path.Join(folders[f][:min(n, len(folders[f]))]...) + "/" + names[f] })
	}
	return byEnd, append(byStart, func(f string) string { return schemaEnding.ReplaceAllString(names[f], ".*") })
}
