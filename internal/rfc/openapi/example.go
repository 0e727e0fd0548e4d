package openapi

import (
	"bytes"
	"encoding/json"
	"errors"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/evctl/evctl/internal/syntax/yamltree"
)

// An example is the sample of a request body. It is converted only on demand.
type example struct {
	mediaType string // empty if the operation takes no body
	tree      *yamltree.Tree
	node      *yaml.Node
}

// Body returns the media type of an operation's request and its example as JSON. Both are empty
// if the operation takes no body. The media type is also returned with an error.
func Body(o Operation) (mediaType, body string, err error) {
	e := o.example
	if e.mediaType == "" {
		return "", "", nil
	}
	if e.node == nil {
		return e.mediaType, "", errors.New("the OpenAPI document has no example of a JSON body")
	}
	text, err := yamltree.JSONOf(e.tree, e.node)
	if err != nil {
		return e.mediaType, "", err
	}
	var compact bytes.Buffer
	err = json.Compact(&compact, text)
	return e.mediaType, compact.String(), err
}

// Example returns a parameter's example, or "" if it has none that is a scalar.
func Example(p Parameter) string { return p.example }

// bodyExample keeps the first JSON media type that has an example.
func (r *reader) bodyExample(mediaType string, media *yaml.Node, o *Operation) {
	switch isJSON := strings.Contains(strings.ToLower(mediaType), "json"); {
	case isJSON && o.example.node == nil:
		node := r.exampleOf(media)
		o.example = example{mediaType, r.sourceOf(node).tree, node}
	case o.example.mediaType == "":
		o.example.mediaType = mediaType
	}
}

// exampleOf returns the first example of a media type or a parameter, else of its schema, or nil.
func (r *reader) exampleOf(node *yaml.Node) *yaml.Node {
	schema, _ := r.resolve(r.indexed(node)["schema"])
	for _, holder := range []*yaml.Node{node, schema} {
		members := r.indexed(holder)
		if members["example"] != nil {
			return members["example"]
		}
		switch all := yamltree.Resolve(members["examples"]); {
		case all == nil || len(all.Content) == 0:
		case all.Kind == yaml.SequenceNode:
			return all.Content[0]
		case all.Kind == yaml.MappingNode:
			first, _ := r.resolve(all.Content[1])
			return r.indexed(first)["value"]
		}
	}
	return nil
}
