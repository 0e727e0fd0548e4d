package resolve

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/schemafile"
)

// An index lists the files that declare each Avro name or JSON Schema id.
type index map[string][]string

// indexKey selects the files of an index: the subjects' files if root is empty, and
// otherwise the other files below root.
type indexKey struct {
	format evctl.Format
	root   string
	ending evctl.Format // that the files' names stand for
}

// indexed reads the files of an index when a reference first needs it.
func (r *Resolver) indexed(key indexKey) index {
	if x, ok := r.indexes[key]; ok {
		return x
	}
	x := index{}
	add := func(file string) {
		if format, known := schemafile.FormatOf(file); known && format != key.ending {
			return
		}
		if d := r.Document(file); d.Err != nil || d.Schema.Format != key.format {
			return
		}
		for _, name := range r.declared(file) {
			if !slices.Contains(x[name], file) {
				x[name] = append(x[name], file)
			}
		}
	}
	if key.root == "" {
		for _, name := range r.Catalog.Subjects() {
			s, _ := r.Catalog.Subject(name)
			for _, version := range slices.Sorted(maps.Keys(s.Files)) {
				add(s.Files[version])
			}
		}
	} else {
		WalkFiles(r.Files, key.root, func(file string) {
			_, known := schemafile.FormatOf(file)
			if known && r.Catalog.SubjectOf(file) == "" && !r.Catalog.IsCopy(file) {
				add(file)
			}
		})
	}
	r.indexes[key] = x
	return x
}

// FilesWithID returns the files of subjects that declare a JSON Schema id.
func (r *Resolver) FilesWithID(id string) []string {
	return r.indexed(indexKey{evctl.JSON, "", evctl.JSON})[id]
}

// byName finds the document that declares a name, or nil: among the subjects, and if
// everywhere is set also among other files. Of several, an imported file is
// preferred, then a file that declares the name at its top, then the nearest.
func (c *closure) byName(format evctl.Format, name string, from *evctl.Schema, at func() evctl.Position, everywhere bool) (*evctl.Schema, error) {
	r := c.resolver
	var found, imported []string
	endings := []evctl.Format{format}
	if format == evctl.Avro { // a .json file may be a copy of an .avsc file: the referrer's ending comes first
		imported, endings = c.imported(), append(endings, evctl.JSON)
		if ending, _ := schemafile.FormatOf(from.File); ending == evctl.JSON {
			slices.Reverse(endings)
		}
	}
	for _, ending := range endings {
		if len(found) > 0 {
			break
		}
		found = r.indexed(indexKey{format, "", ending})[name]
		if everywhere && (len(found) == 0 || len(imported) > 0) {
			for _, root := range c.roots() {
				found = slices.Concat(found, r.indexed(indexKey{format, root, ending})[name])
			}
		}
	}
	for _, file := range found {
		c.Consulted[file] = true
	}
	near := func(file string) int { return nearness(file, from.File) }
	found = slices.SortedStableFunc(slices.Values(found), func(a, b string) int { return near(b) - near(a) })
	chosen, pinned := c.oneVersionEach(found, format)
	chosen = best(chosen, func(file string) int {
		const isImported, isTop = 1 << 20, 1 << 10
		rank := near(file)
		if slices.Contains(imported, file) || file == pinned {
			rank += isImported
		}
		if format == evctl.Avro && r.declared(file)[0] == name {
			rank += isTop
		}
		return rank
	})
	switch {
	case len(chosen) == 0:
		return nil, nil
	case !c.allSame(chosen):
		return nil, fmt.Errorf("%w: %s and %s both declare it", ErrAmbiguous, chosen[0], chosen[1])
	}
	target, err := c.load(chosen[0])
	if err == nil && pinned == "" && from == c.schema {
		asNear := slices.DeleteFunc(found, func(file string) bool { return near(file) < near(chosen[0]) })
		c.noteUnpinned(name, target, asNear, at)
	}
	return target, err
}

// nearness ranks a file by the folders that it shares with the referrer. A file beside
// the referrer is nearer than one in a subfolder.
func nearness(file, referrer string) int {
	rank := sharedFolders(file, referrer)
	if path.Dir(file) == path.Dir(referrer) {
		rank++
	}
	return rank
}

// oneVersionEach keeps one file of each subject: the version that subject.yaml pins,
// or else the first in the list, which has the nearest files first, and of those the oldest.
func (c *closure) oneVersionEach(files []string, format evctl.Format) (kept []string, pinned string) {
	r := c.resolver
	for _, pin := range c.scope.Pins.of(c.schema.Version) {
		if s, ok := r.Catalog.Subject(pin.Subject); ok && format == evctl.Avro && slices.Contains(files, s.Files[pin.Version]) {
			return []string{s.Files[pin.Version]}, s.Files[pin.Version]
		}
	}
	seen := map[string]bool{}
	for _, file := range files {
		group := file
		name := r.Catalog.SubjectOf(file)
		if s, ok := r.Catalog.Subject(name); ok {
			group = cmp.Or(s.Family, name)
		}
		if !seen[group] {
			seen[group] = true
			kept = append(kept, file)
		}
	}
	return kept, ""
}

// noteUnpinned records that later versions of the target declare the name too.
func (c *closure) noteUnpinned(name string, target *evctl.Schema, declaring []string, at func() evctl.Position) {
	later := func(file string) bool {
		return file != target.File && c.resolver.Catalog.SubjectOf(file) == target.Subject
	}
	if target.Subject == "" || !slices.ContainsFunc(declaring, later) {
		return
	}
	c.Unpinned = append(c.Unpinned, Unpinned{Reference{Name: name, Position: at()}, target})
}

// allSame reports whether the files have one content, so that any of them will do.
func (c *closure) allSame(files []string) bool {
	first := c.resolver.Document(files[0])
	return !slices.ContainsFunc(files[1:], func(file string) bool {
		d := c.resolver.Document(file)
		return d.Err != nil || first.Err != nil || !c.resolver.Parsers.SameText(first.Schema, d.Schema)
	})
}
