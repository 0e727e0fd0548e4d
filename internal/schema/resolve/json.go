package resolve

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/jsonschema"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// json follows $ref from document to document. The key of a schema ref is the
// ref as written, of everything else its absolute URI; relative references in
// a document count from its own place.
func (c *closure) json() {
	type visit struct {
		document *evctl.Schema
		base     string
	}
	if !jsonschema.MayRefer(c.schema.Text) {
		return
	}
	root := (&evctl.Schema{File: c.schema.File}).BaseURI()
	for queue := []visit{{c.schema, c.base(root)}}; len(queue) > 0; queue = queue[1:] {
		from := queue[0]
		doc, err := parsePublished(from.document)
		if err != nil {
			continue // the engines say so
		}
		for _, ref := range jsonschema.Refs(doc, from.base) {
			key, target, err := c.jsonTarget(from.document, ref, func() evctl.Position { return doc.PositionOf(ref.Pointer) })
			if err != nil {
				if origin, admitted := c.admitURL(ref, err); !admitted {
					c.unresolved(from.document, Problem{Reference{ref.Raw, doc.PositionOf(ref.Pointer), ref.Pointer}, err, origin})
				}
				continue
			}
			if key == root && target.File == c.schema.File { // else a pin has the file's name
				continue
			}
			if document, isNew := c.add(key, target); isNew && jsonschema.MayRefer(document.Text) {
				base := target.BaseURI()
				if u, err := url.Parse(key); err == nil && u.IsAbs() {
					base = key
				}
				queue = append(queue, visit{document, base})
			}
		}
	}
}

var errUnknownURL = errors.New("no schema in the repository has this $id, and evctl fetches nothing")

// admitURL is admit for a $ref. A relative path looks local even if an $id makes it a URL.
func (c *closure) admitURL(ref jsonschema.Ref, cause error) (origin string, admitted bool) {
	isRelative := errors.Is(cause, fs.ErrNotExist) && strings.HasPrefix(ref.URI, "http")
	_, inSubmodule := errors.AsType[*discover.SubmoduleError](cause)
	if isRelative || inSubmodule || errors.Is(cause, errUnknownURL) {
		return c.admit(External{Name: ref.URI, MayBeTypo: isRelative}, cause)
	}
	if absent, ok := errors.AsType[absentFolderError](cause); ok {
		return c.admitAbsentFolder(ref.URI, absent.file)
	}
	return "", false
}

// base returns the address against which the schema's own references resolve: root, its
// file's, unless a pin gives that address to another document.
func (c *closure) base(root string) string {
	for _, p := range c.scope.Pins.of(c.schema.Version) {
		if p.name != "" && path.Join(path.Dir(c.schema.File), p.name) == c.schema.File {
			return (&evctl.Schema{File: c.schema.File, Refs: map[string]*evctl.Schema{root: {}}}).BaseURI()
		}
	}
	return root
}

// parsePublished reads a document in spite of duplicate names, since it is compared with
// them once it is published.
func parsePublished(s *evctl.Schema) (*jsondoc.Document, error) {
	doc, err := jsondoc.Parse(s.File, s.Text)
	if err != nil {
		text, _ := jsondoc.KeepLast(s.Text)
		return jsondoc.Parse(s.File, text)
	}
	return doc, nil
}

// jsonTarget finds what a reference means, and the key for it: a schema ref, an
// absolute $id, a path from the document that holds it, a relative $id, or the URL of a file.
// Of the files with one $id, the file at that path comes first.
func (c *closure) jsonTarget(from *evctl.Schema, ref jsonschema.Ref, at func() evctl.Position) (string, *evctl.Schema, error) {
	raw, _, _ := strings.Cut(ref.Raw, "#")
	if target, err := c.bySchemaRef(raw); target != nil || err != nil {
		return raw, target, err
	}
	if target, err := c.pinned(from, raw, ref.URI); target != nil || err != nil {
		return ref.URI, target, err
	}
	byID := func(id string, everywhere bool) (*evctl.Schema, error) {
		return c.byName(evctl.JSON, id, from, at, everywhere)
	}
	target, missing := c.byPath(from, raw)
	declaresID := func() bool { return missing == nil && slices.Contains(c.resolver.declared(target.File), ref.URI) }
	if !strings.HasPrefix(ref.URI, "evctl:") && !declaresID() {
		if target, err := byID(ref.URI, false); target != nil || err != nil {
			return ref.URI, target, err
		}
	}
	if missing == nil {
		return ref.URI, target, nil
	}
	for _, id := range []string{ref.URI, raw} {
		if target, err := byID(id, true); target != nil || err != nil {
			return ref.URI, target, err
		}
	}
	if target := c.byURL(from, ref.URI); target != nil {
		return ref.URI, target, nil
	}
	return ref.URI, nil, missing
}

func (c *closure) byPath(from *evctl.Schema, raw string) (*evctl.Schema, error) {
	u, err := url.Parse(raw)
	switch {
	case err != nil:
		return nil, errors.New("not a valid URI reference")
	case u.Scheme == "evctl" && u.Host == "":
		return c.file(strings.TrimPrefix(u.Path, "/"))
	case u.Scheme == "file" && u.Host+u.Opaque != "": // file://money.json and file:money.json are relative by custom
		return c.file(path.Join(path.Dir(from.File), u.Host, u.Opaque, u.Path))
	case u.Scheme == "file":
		return nil, ErrOutside
	case u.IsAbs() || u.Host != "":
		return nil, errUnknownURL
	case strings.HasPrefix(u.Path, "/"):
		return c.file(strings.TrimPrefix(path.Clean(u.Path), "/"))
	}
	file := path.Join(path.Dir(from.File), u.Path)
	target, err := c.file(file)
	if errors.Is(err, fs.ErrNotExist) && c.lacksFolder(file) {
		return nil, absentFolderError{err, file}
	}
	return target, err
}

// An absentFolderError says that a missing file's folder is missing too. A package manager or a build may supply it.
type absentFolderError struct {
	error
	file string
}

func (e absentFolderError) Unwrap() error { return e.error }

func (c *closure) lacksFolder(file string) bool {
	_, err := fs.Stat(c.resolver.Files, path.Dir(file))
	return errors.Is(err, fs.ErrNotExist)
}

// bySchemaRef finds registry/subject@version, or subject@version of this
// registry. It returns nil if the text has another form.
func (c *closure) bySchemaRef(raw string) (*evctl.Schema, error) {
	if !strings.Contains(raw, "@") { // saves the wording of an error for each path
		return nil, nil
	}
	ref, err := evctl.ParseSchemaRef(raw)
	if err != nil || ref.Registry == "" && strings.HasPrefix(raw, ".") {
		return nil, nil
	}
	if ref.Registry != "" && ref.Registry != c.resolver.Registry {
		if _, ok := c.resolver.Catalog.Subject(ref.Registry + "/" + ref.Subject); !ok {
			return nil, fmt.Errorf("names the registry %q, and this one is %q", ref.Registry, c.resolver.Registry)
		}
		ref.Subject = ref.Registry + "/" + ref.Subject
	}
	if _, ok := c.resolver.Catalog.Subject(ref.Subject); !ok {
		return nil, fmt.Errorf("no subject %q in the registry", ref.Subject)
	}
	versions, err := c.resolver.Catalog.Versions(c.ctx, ref.Subject)
	if err != nil {
		return nil, err
	}
	for _, v := range slices.Backward(versions) {
		if v.Version == ref.Version {
			return v, nil
		}
	}
	return nil, fmt.Errorf("subject %q has no version %d", ref.Subject, ref.Version)
}

// jsonIDs returns the addresses under which references may find a document: its $id
// as written and resolved against its file, or the address of an Iglu schema.
func jsonIDs(s *evctl.Schema) []string {
	if !bytes.Contains(s.Text, []byte(`id"`)) && !bytes.Contains(s.Text, []byte(`"self"`)) {
		return nil
	}
	doc, err := parsePublished(s)
	if err != nil {
		return nil
	}
	var ids []string
	if self := doc.Root.Get("self"); self.TextOf("vendor") != "" {
		key := path.Join(self.TextOf("vendor"), self.TextOf("name"), self.TextOf("format"), self.TextOf("version"))
		ids = append(ids, "iglu:"+key, "http://iglucentral.com/schemas/"+key)
	}
	id, _, _ := strings.Cut(cmp.Or(doc.Root.TextOf("$id"), doc.Root.TextOf("id")), "#")
	if id == "" {
		return ids
	}
	if u, err := url.Parse(id); err == nil && !u.IsAbs() {
		base := url.URL{Scheme: "evctl", Path: "/" + s.File}
		ids = append(ids, base.ResolveReference(u).String())
	}
	return append(ids, id)
}
