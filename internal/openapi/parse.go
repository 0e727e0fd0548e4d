package openapi

import (
	"errors"
	"fmt"
	"regexp"

	"go.yaml.in/yaml/v4"

	"github.com/evctl/evctl/internal/yamltree"
)

// Parse reads a document. The error is an [*Error].
func Parse(file string, text []byte) (*Document, error) {
	tree, err := yamltree.Parse(file, text, yamltree.Limits{Bytes: MaxBytes, Depth: MaxDepth, Values: MaxSteps})
	if invalid, ok := errors.AsType[*yamltree.Error](err); ok {
		return nil, &Error{invalid.Position, invalid.Message}
	}
	r := &reader{tree: tree, root: tree.Root, left: MaxSteps - tree.Values, index: map[*yaml.Node]map[string]*yaml.Node{}}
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
	return &Document{File: file, Version: version, Operations: operations}, nil
}

// reader walks one document.
type reader struct {
	tree  *yamltree.Tree
	root  *yaml.Node
	left  int // steps
	index map[*yaml.Node]map[string]*yaml.Node
}

func (r *reader) version() (string, error) {
	if r.root.Kind != yaml.MappingNode {
		return "", r.errorAt(r.root, "want a mapping with the key openapi")
	}
	version := member(r.root, "openapi")
	known := regexp.MustCompile(`^3\.[01](\.[0-9]+)?$`)
	switch {
	case version == nil && member(r.root, "swagger") != nil:
		return "", r.errorAt(keyOf(r.root, "swagger"), "Swagger 2.0, want OpenAPI 3.0 or 3.1")
	case version == nil:
		return "", r.errorAt(r.root, "no key openapi, want one with 3.0 or 3.1")
	case !known.MatchString(version.Value):
		return "", r.errorAt(version, "OpenAPI version %q, want 3.0 or 3.1", version.Value)
	}
	return version.Value, nil
}

func (r *reader) errorAt(node *yaml.Node, message string, args ...any) error {
	return &Error{r.tree.Position(node), fmt.Sprintf(message, args...)}
}
