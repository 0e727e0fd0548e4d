package dir

import (
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/schemafile"
	"github.com/evctl/evctl/registry"
	"github.com/evctl/evctl/registry/rules"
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
func (r *Registry) indexed(key indexKey) index {
	if x, ok := r.indexes[key]; ok {
		return x
	}
	x := index{}
	add := func(file string) {
		if format, known := schemafile.FormatOf(file); known && format != key.ending {
			return
		}
		if d := r.document(file); d.err != nil || d.schema.Format != key.format {
			return
		}
		for _, name := range r.document(file).declared() {
			if !slices.Contains(x[name], file) {
				x[name] = append(x[name], file)
			}
		}
	}
	if key.root == "" {
		for _, name := range r.Subjects() {
			for _, version := range slices.Sorted(maps.Keys(r.subjects[name].files)) {
				add(r.subjects[name].files[version])
			}
		}
	} else {
		walkFiles(r.fsys, key.root, func(file string) {
			_, known := schemafile.FormatOf(file)
			if role, _ := r.Role(file); known && r.files[file] == "" && role != Copy {
				add(file)
			}
		})
	}
	r.indexes[key] = x
	return x
}

// byName finds the document that declares a name, or nil: among the subjects, and if
// everywhere is set also among other files. Of several, an imported file is
// preferred, then a file that declares the name at its top, then the nearest.
func (c *closure) byName(format evctl.Format, name string, from *evctl.Schema, at func() evctl.Position, everywhere bool) (*evctl.Schema, error) {
	r := c.registry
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
		c.consulted[file] = true
	}
	chosen, pinned := c.oneVersionEach(found, format)
	chosen = best(chosen, func(file string) int {
		const isImported, isTop = 1 << 20, 1 << 10
		rank := sharedFolders(file, from.File)
		if slices.Contains(imported, file) || file == pinned {
			rank += isImported
		}
		if format == evctl.Avro && r.document(file).declared()[0] == name {
			rank += isTop
		}
		return rank
	})
	switch {
	case len(chosen) == 0:
		return nil, nil
	case !c.allSame(chosen):
		return nil, fmt.Errorf("%w: %s and %s both declare it", errAmbiguous, chosen[0], chosen[1])
	}
	target, err := c.load(chosen[0])
	if err == nil && pinned == "" && from == c.schema {
		c.noteUnpinned(name, target, found, at)
	}
	return target, err
}

// oneVersionEach keeps one file of each subject: the version that subject.yaml pins,
// or else the first, which no later version can change.
func (c *closure) oneVersionEach(files []string, format evctl.Format) (kept []string, pinned string) {
	r := c.registry
	for _, pin := range c.subject.pinsOf(c.schema.Version) {
		if s := r.subjects[pin.Subject]; s != nil && format == evctl.Avro && slices.Contains(files, s.files[pin.Version]) {
			return []string{s.files[pin.Version]}, s.files[pin.Version]
		}
	}
	seen := map[string]bool{}
	for _, file := range files {
		group := file
		if s := r.subjects[r.files[file]]; s != nil {
			group = cmp.Or(s.family, s.name)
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
	later := func(file string) bool { return file != target.File && c.registry.files[file] == target.Subject }
	if target.Subject == "" || !slices.ContainsFunc(declaring, later) {
		return
	}
	f := rules.UnpinnedRef.At(at(), "%q means %s, not a later version of that subject", name, target.SchemaRef)
	f.Subject, f.Key = c.schema.Subject, name
	f.Remedy = fmt.Sprintf("name the version in $ref, as in %s", target.SchemaRef)
	if target.Format == evctl.Avro {
		f.Remedy = fmt.Sprintf("name the version in %s, as in references: {%d: [%s]}", cmp.Or(c.registry.settingsFile(c.subject), settingsName), c.schema.Version, target.SchemaRef)
	}
	c.unpinned = append(c.unpinned, f)
}

// allSame reports whether the files have one content, so that any of them will do.
func (c *closure) allSame(files []string) bool {
	first := c.registry.document(files[0])
	return !slices.ContainsFunc(files[1:], func(file string) bool {
		d := c.registry.document(file)
		return d.err != nil || first.err != nil || !registry.Same(first.schema, d.schema)
	})
}

// best returns the files of the highest rank.
func best(files []string, rank func(file string) int) []string {
	var top []string
	highest := -1
	for _, file := range files {
		if r := rank(file); r > highest {
			top, highest = []string{file}, r
		} else if r == highest {
			top = append(top, file)
		}
	}
	return top
}

// sharedFolders counts the leading folders that two paths have in common.
func sharedFolders(a, b string) int {
	same := 0
	for same < min(len(a), len(b)) && a[same] == b[same] {
		same++
	}
	return strings.Count(a[:same], "/")
}

// walkFiles visits the regular files below a folder; folders that cannot be
// read hold no documents.
func walkFiles(fsys fs.FS, root string, visit func(file string)) {
	_ = fs.WalkDir(fsys, path.Clean(root), func(file string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return fs.SkipDir
		case entry.IsDir() && slices.Contains(skipped, entry.Name()):
			return fs.SkipDir
		case entry.Type().IsRegular():
			visit(file)
		}
		return nil
	})
}
