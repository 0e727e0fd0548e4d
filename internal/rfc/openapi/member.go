package openapi

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A Presence is what a schema says of a member.
type Presence int

// The presences.
const (
	Forbidden Presence = iota
	Undescribed
	Described
)

// BodyMember returns what the schemas of an operation's request say of the value at a JSON pointer.
func BodyMember(o Operation, pointer string) Presence {
	if len(o.bodies) == 0 {
		return Undescribed
	}
	r := *o.reader // the document is shared, and following a reference changes a reader
	r.sources, r.owners, r.index, r.left = maps.Clone(r.sources), maps.Clone(r.owners), map[*yaml.Node]map[string]*yaml.Node{}, maxMemberSteps
	return r.inSome(o.bodies, strings.Split(pointer, "/")[1:], 0)
}

// maxMemberSteps bounds the search for one member, with the values of the files that it loads.
const maxMemberSteps = MaxSteps / 10

// inSome returns the presence in a value that fits one of several schemas.
func (r *reader) inSome(schemas []*yaml.Node, path []string, depth int) Presence {
	found := r.presence(schemas[0], path, depth)
	for _, schema := range schemas[1:] {
		if r.presence(schema, path, depth) != found {
			return Undescribed
		}
	}
	return found
}

func (r *reader) presence(schema *yaml.Node, path []string, depth int) Presence {
	if len(path) == 0 {
		return Described
	}
	schema, _ = r.resolve(schema)
	if r.left--; r.left < 0 || depth > MaxDepth {
		return Undescribed
	}
	keywords, name := r.indexed(schema), jsondoc.UnescapePointer(path[0])
	var all []Presence
	switch _, notIndex := strconv.Atoi(name); {
	case r.indexed(keywords["properties"])[name] != nil:
		all = append(all, r.presence(r.indexed(keywords["properties"])[name], path[1:], depth+1))
	case notIndex == nil && keywords["items"] != nil:
		all = append(all, r.presence(keywords["items"], path[1:], depth+1))
	case text(keywords["additionalProperties"]) == "false" && keywords["patternProperties"] == nil,
		slices.Contains([]string{"string", "number", "integer", "boolean"}, text(keywords["type"])):
		all = append(all, Forbidden)
	}
	for _, part := range items(keywords["allOf"]) {
		all = append(all, r.presence(part, path, depth+1))
	}
	for _, choice := range []string{"oneOf", "anyOf"} {
		if list := items(keywords[choice]); len(list) > 0 {
			all = append(all, r.inSome(list, path, depth+1))
		}
	}
	for _, p := range []Presence{Described, Forbidden} { // documents often extend a closed schema with allOf
		if slices.Contains(all, p) {
			return p
		}
	}
	return Undescribed
}
