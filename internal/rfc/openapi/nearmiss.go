package openapi

import (
	"fmt"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/evctl/evctl/internal/syntax/yamltree"
)

const bodyProperty = "the body property "

// NearMiss describes a parameter or body property that is named like an idempotency
// key, such as "the header X-Idempotency-Key", with the place of its definition.
func NearMiss(o Operation) (Text, bool) {
	for _, p := range o.Parameters {
		if !namesKey(p.Name) {
			continue
		}
		kind := "header"
		if p.In != "header" {
			kind = p.In + " parameter"
		}
		return Text{fmt.Sprintf("the %.20s %.80s", kind, p.Name), p.definition}, true
	}
	return o.bodyKey, o.bodyKey.Value != ""
}

func namesKey(name string) bool { return strings.Contains(strings.ToLower(name), "idempot") }

// body notes the schema of a request body, and a property that is named like a key.
func (r *reader) body(schema *yaml.Node, o *Operation) {
	o.bodies, o.reader = append(o.bodies, schema), r
	if key := r.keyProperty(schema, 0); key != nil {
		o.bodyKey = Text{fmt.Sprintf(bodyProperty+"%.80s", key.Value), r.position(key)}
	}
}

func (r *reader) keyProperty(schema *yaml.Node, depth int) (found *yaml.Node) {
	schema, _ = r.resolve(schema)
	if known, seen := r.keyProperties[schema]; seen || schema == nil || depth > MaxDepth {
		return known
	}
	r.keyProperties[schema] = nil
	yamltree.Entries(member(schema, "properties"), func(name, _ *yaml.Node) {
		if found == nil && namesKey(name.Value) {
			found = name
		}
	})
	for _, branch := range []string{"allOf", "oneOf", "anyOf"} {
		for _, part := range items(member(schema, branch)) {
			if found == nil {
				found = r.keyProperty(part, depth+1)
			}
		}
	}
	r.keyProperties[schema] = found
	return found
}
