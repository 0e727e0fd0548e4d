package bundlefile

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strconv"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/textenc"
)

// format increases with each change that an earlier reader must not ignore.
// A bundle has the lowest format that can hold it.
const format, formatWithoutSubjectLists = 3, 2

type manifest struct {
	Format    int               `json:"format"`
	Versions  []version         `json:"versions"`
	Documents []document        `json:"documents,omitempty"` // the targets of references
	Skipped   map[string]string `json:"skipped,omitempty"`
	Address   string            `json:"address,omitempty"` // see WithAddress
}

type version struct {
	document
	Refs    map[string]int `json:"refs,omitempty"` // indexes of manifest.Documents
	Opaque  []string       `json:"opaque,omitempty"`
	RuleSet bool           `json:"ruleSet,omitempty"`
	Retired bool           `json:"retired,omitempty"`
}

// A document is an evctl.Schema without its references.
type document struct {
	Registry string       `json:"registry,omitempty"`
	Subject  string       `json:"subject,omitempty"`
	Version  int          `json:"version,omitempty"`
	Format   evctl.Format `json:"format"`
	File     string       `json:"file"`
	Message  string       `json:"message,omitempty"`
	Text     string       `json:"text"` // the name of a file in the archive
}

func newDocument(s *evctl.Schema, textFile string) document {
	return document{s.Registry, s.Subject, s.Version, s.Format, s.File, s.Message, textFile}
}

func (d document) schema(files map[string][]byte) (*evctl.Schema, error) {
	text, ok := files[d.Text]
	if !ok {
		return nil, fmt.Errorf("the manifest names the missing file %q", d.Text)
	}
	ref := evctl.SchemaRef{Registry: d.Registry, Subject: d.Subject, Version: d.Version}
	return &evctl.Schema{SchemaRef: ref, Format: d.Format, File: d.File, Message: d.Message, Text: text}, nil
}

// versionFile returns the name of a version's text in the archive.
func versionFile(v *evctl.Schema) string {
	return path.Join("/", v.Registry, v.Subject, strconv.Itoa(v.Version)+v.Format.Ext())[1:]
}

// A manifestBuilder stores each target of a reference, and each text of a target, once.
type manifestBuilder struct {
	manifest
	files     map[string][]byte
	textFiles map[string]string // by content
	indexes   map[document]int
}

// newManifest describes a bundle, and adds its texts to files.
func newManifest(bundle Bundle, files map[string][]byte) (manifest, error) {
	b := manifestBuilder{files: files, textFiles: map[string]string{}, indexes: map[document]int{}}
	b.Format, b.Skipped = formatWithoutSubjectLists, map[string]string{}
	if bundle.HasSubjectLists {
		b.Format = format
	}
	versions := map[string]*evctl.Schema{} // by file
	for _, v := range bundle.Versions {
		if v.Subject == "" || v.Version < 1 || versions[versionFile(v)] != nil {
			return manifest{}, fmt.Errorf("%q: each schema needs a subject and a version number of its own", v.SchemaRef)
		}
		versions[versionFile(v)] = v
	}
	names := slices.Sorted(maps.Keys(versions))
	for _, name := range names {
		files[name] = textenc.ToLF(versions[name].Text)
		b.textFiles[string(files[name])] = name
	}
	for _, name := range names {
		v := versions[name]
		refs := map[string]int{}
		for _, key := range slices.Sorted(maps.Keys(v.Refs)) {
			refs[key] = b.addTarget(v.Refs[key])
		}
		b.Versions = append(b.Versions, version{newDocument(v, name), refs, v.Opaque, v.HasRuleSet, v.Retired})
	}
	for file, err := range bundle.Skipped {
		b.Skipped[file] = err.Error()
	}
	return b.manifest, nil
}

// addTarget returns the index of a document that a version refers to.
func (b *manifestBuilder) addTarget(s *evctl.Schema) int {
	text := textenc.ToLF(s.Text)
	name, stored := b.textFiles[string(text)]
	if !stored {
		name = fmt.Sprintf("texts/%x", sha256.Sum256(text))
		b.files[name] = text
		b.textFiles[string(text)] = name
	}
	d := newDocument(s, name)
	if _, listed := b.indexes[d]; !listed {
		b.indexes[d] = len(b.Documents)
		b.Documents = append(b.Documents, d)
	}
	return b.indexes[d]
}

func readManifest(text []byte, files map[string][]byte) (Bundle, error) {
	var m manifest
	err := json.Unmarshal(text, &m)
	if m.Format > format {
		return Bundle{}, fmt.Errorf("it has format %d, and this library reads formats up to %d: upgrade the evctl library", m.Format, format)
	}
	if err != nil {
		return Bundle{}, fmt.Errorf("manifest: %w", err)
	}
	targets := make([]*evctl.Schema, len(m.Documents))
	for i, d := range m.Documents {
		if targets[i], err = d.schema(files); err != nil {
			return Bundle{}, err
		}
	}
	b := Bundle{Versions: make([]*evctl.Schema, len(m.Versions)), Skipped: map[string]error{}}
	for i, v := range m.Versions {
		if b.Versions[i], err = v.resolved(files, targets); err != nil {
			return Bundle{}, err
		}
	}
	for file, reason := range m.Skipped {
		b.Skipped[file] = errors.New(reason)
	}
	return b, nil
}

func (v version) resolved(files map[string][]byte, targets []*evctl.Schema) (*evctl.Schema, error) {
	s, err := v.schema(files)
	if err != nil {
		return nil, err
	}
	s.Opaque, s.HasRuleSet, s.Retired = v.Opaque, v.RuleSet, v.Retired
	if len(v.Refs) == 0 {
		return s, nil
	}
	s.Refs = map[string]*evctl.Schema{}
	for key, index := range v.Refs {
		if index < 0 || index >= len(targets) {
			return nil, fmt.Errorf("the manifest lacks the target of %q in %s", key, s.SchemaRef)
		}
		s.Refs[key] = targets[index]
	}
	return s, nil
}
