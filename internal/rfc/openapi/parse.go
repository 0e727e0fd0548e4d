package openapi

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"regexp"
	"slices"

	"go.yaml.in/yaml/v4"

	"github.com/evctl/evctl/internal/syntax/yamltree"
)

// Parse reads a document of one file. The error is an [*Error].
func Parse(file string, text []byte) (*Document, error) { return ParseIn(nil, file, text) }

// ParseIn reads a document whose references may lead to other files. File is its
// path in files. The error is an [*Error].
func ParseIn(files fs.FS, file string, text []byte) (*Document, error) {
	tree, err := yamltree.Parse(file, text, yamltree.Limits{Bytes: MaxBytes, Depth: MaxDepth, Values: MaxSteps})
	if invalid, ok := errors.AsType[*yamltree.Error](yamltree.ExplainTemplate(text, err)); ok {
		return nil, &Error{invalid.Position, invalid.Message}
	}
	main := &source{name: file, tree: tree}
	r := &reader{
		files: files, main: main, root: tree.Root, left: MaxSteps - tree.Values,
		sources: map[string]*source{file: main}, owners: map[*yaml.Node]*source{},
		index: map[*yaml.Node]map[string]*yaml.Node{}, keyProperties: map[*yaml.Node]*yaml.Node{},
	}
	if r.root == nil {
		return nil, r.errorAt(nil, "found nothing, want an OpenAPI document")
	}
	version, err := r.version()
	if err != nil {
		return nil, err
	}
	operations, err := r.operations()
	if err != nil {
		return nil, err
	}
	delete(r.sources, file)
	d := &Document{File: file, Version: version, referenced: slices.Sorted(maps.Keys(r.sources))}
	Join(d, operations...)
	return d, nil
}

// Referenced returns the other files that references lead to, also missing ones.
func Referenced(d *Document) []string { return d.referenced }

// reader walks one document.
type reader struct {
	files   fs.FS // nil: other files are not read
	main    *source
	root    *yaml.Node
	sources map[string]*source
	owners  map[*yaml.Node]*source // of nodes outside main
	left    int                    // steps
	nesting int                    // references that the current pointer is crossing

	index         map[*yaml.Node]map[string]*yaml.Node
	keyProperties map[*yaml.Node]*yaml.Node // by schema
}

func (r *reader) version() (string, error) {
	if r.root.Kind != yaml.MappingNode {
		return "", r.errorAt(r.root, "want a mapping with the key openapi")
	}
	version, swagger := member(r.root, "openapi"), member(r.root, "swagger")
	known := regexp.MustCompile(`^3\.[01](\.[0-9]+)?$`)
	switch {
	case version == nil && text(swagger) == "2.0":
		return swagger.Value, nil
	case version == nil && swagger != nil:
		return "", r.errorAt(swagger, "Swagger version %q, want 2.0", swagger.Value)
	case version == nil:
		return "", r.errorAt(r.root, "no key openapi, want one with 3.0 or 3.1")
	case !known.MatchString(version.Value):
		return "", r.errorAt(version, "OpenAPI version %q, want 3.0 or 3.1", version.Value)
	}
	return version.Value, nil
}

func (r *reader) errorAt(node *yaml.Node, message string, args ...any) error {
	return &Error{r.position(node), fmt.Sprintf(message, args...)}
}
