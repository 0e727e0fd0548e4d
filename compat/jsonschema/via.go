package jsonschema

import (
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/jsonschema/compile"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// through names the documents beside the two versions in which the statements
// stand that the finding is about, versions of other subjects mostly, and points
// to them.
func (c *cause) through(f *evctl.Finding) {
	reader := elsewhere(c.reader, c.r.Root.Doc, append(slices.Clone(c.Trail), c.Part))
	writer := elsewhere(c.writer, c.w.Root.Doc, c.trail)
	before, after := c.choose(writer.name, reader.name), c.choose(reader.name, writer.name)
	switch {
	case before == "" && after == "":
	case before == after:
		f.Message += "; via " + after
	case before == "":
		f.Message += "; now via " + after
	case after == "":
		f.Message += "; formerly via " + before
	default:
		f.Message += "; via " + before + ", now " + after
	}
	f.Witness.Via = reader.name
	for _, place := range []referenced{reader, writer} {
		if place.File != "" {
			f.Related = append(f.Related, place.related())
		}
	}
	f.Related = slices.Compact(f.Related)
}

// identify names the reader's sub-schema and the writer's in whichever documents they
// stand, so that the names do not depend on the references that lead there.
func (c *cause) identify(f *evctl.Finding) {
	reads, writes := c.old, c.new // c.reader and c.writer may be other files with the same text
	if c.direction == evctl.Backward {
		reads, writes = writes, reads
	}
	reader := site{fileOf(c.Part.Doc, c.r.Root.Doc, reads), c.Part.Pointer()}
	if i := strings.LastIndex(reader.pointer, "/"+c.Part.Keyword); i >= 0 {
		reader.pointer = reader.pointer[:i]
	}
	var writer site
	for _, s := range c.there.Sites() { // the last, in the reader's file if there is one
		if file := fileOf(s.Doc, c.w.Root.Doc, writes); file == reader.file || writer.file != reader.file {
			writer = site{file, s.Pointer()}
		}
	}
	if c.direction == evctl.Backward {
		setOrigin(f, c.new, writer, reader)
	} else {
		setOrigin(f, c.new, reader, writer)
	}
}

// A site is a sub-schema by its file and its pointer.
type site struct{ file, pointer string }

func setOrigin(f *evctl.Finding, new *evctl.Schema, was, is site) {
	f.Origin, f.Imported = was.file+"#"+was.pointer+" "+is.file+"#"+is.pointer, is.file != new.File
}

// fileOf returns a document's file. A schema's own document may have been compiled
// under the name of another file with the same text.
func fileOf(doc, main *jsondoc.Document, s *evctl.Schema) string {
	if doc == main || doc == nil {
		return s.File
	}
	return doc.File
}

// A referenced is a place in a document that a schema refers to, with the document's name.
type referenced struct {
	evctl.Position
	name string
}

func (r referenced) related() evctl.Related {
	return evctl.Related{Position: r.Position, Message: r.name}
}

// elsewhere returns the last statement of a trail if it stands in a document
// that the schema refers to: where, and as what the registry knows that
// document. The zero value says that it stands in the schema itself.
func elsewhere(s *evctl.Schema, main *jsondoc.Document, trail []*compile.Part) referenced {
	last := &compile.Part{Doc: main}
	for _, part := range trail {
		if part != nil {
			last = part
		}
	}
	if last.Doc == main || last.Doc == nil {
		return referenced{}
	}
	return referencedAt(s, spot{last.Doc, last.Pointer()})
}

func referencedAt(s *evctl.Schema, at spot) referenced {
	for _, key := range slices.Sorted(maps.Keys(s.Refs)) {
		ref := s.Refs[key]
		if ref.File != at.doc.File {
			continue
		}
		name := ref.File
		if ref.Subject != "" && ref.Version > 0 {
			name = ref.SchemaRef.String()
		} else if name == "" {
			name = key
		}
		return referenced{at.doc.PositionOf(at.pointer), name}
	}
	return referenced{}
}
