package git

import "path"

// MovesOf maps the old paths of moved files to the new ones. A file has moved if git sees a
// rename, or if [Namesakes] pairs the file with another by its base name.
func MovesOf(changes []Change) map[string]string {
	var deleted, added []string
	for _, c := range changes {
		switch c.Kind {
		case Deleted:
			deleted = append(deleted, c.Path)
		case Added:
			added = append(added, c.Path)
		}
	}
	moves := Namesakes(deleted, added, path.Base)
	for _, c := range changes {
		if c.Kind == Renamed {
			moves[c.Old] = c.Path
		}
	}
	return moves
}

// Namesakes finds the moves that git misses because the content changed too much. It pairs a deleted
// file with an added one if no other of the files has their name. An empty name pairs nothing.
func Namesakes(deleted, added []string, nameOf func(file string) string) map[string]string {
	byName := func(files []string) map[string][]string {
		groups := map[string][]string{}
		for _, file := range files {
			if name := nameOf(file); name != "" {
				groups[name] = append(groups[name], file)
			}
		}
		return groups
	}
	moves, targets := map[string]string{}, byName(added)
	for name, sources := range byName(deleted) {
		if len(sources) == 1 && len(targets[name]) == 1 {
			moves[sources[0]] = targets[name][0]
		}
	}
	return moves
}
