package gotype

import (
	"cmp"
	"go/types"
	"reflect"
	"slices"
	"strings"
	"unicode"

	"github.com/evctl/evctl/lint/internal/lineage"
)

// This file lists the members that a struct is encoded with, by the rules of encoding/json for embedded structs.

// A member is a field of a struct, or of an embedded struct, under its encoded name.
type member struct {
	field      *types.Var
	name       string
	isTagged   bool // the name comes from a tag
	isQuoted   bool // by the option "string"
	isOptional bool // some values are written without the member
}

// membersOf returns the members of a struct. Of several fields with one name, the least deeply embedded
// field wins, and then the tagged field. A tie hides the name. The list is incomplete if an embedded type is missing.
func membersOf(root *types.Struct, tagKey string) (members []member, isComplete bool) {
	s := memberSearch{tagKey: tagKey, visited: map[types.Type]bool{}, mayBeNil: map[types.Type]bool{}}
	isTaken := map[string]bool{} // the names of the shallower levels
	for level := []types.Type{root}; len(level) > 0; level = s.embedded {
		s.scanLevel(level)
		for _, m := range dominant(s.candidates) {
			if !isTaken[m.name] {
				members = append(members, m)
			}
		}
		for _, m := range s.candidates {
			isTaken[m.name] = true
		}
	}
	return members, !s.lacksType
}

// A memberSearch visits a struct and its embedded structs breadth first.
type memberSearch struct {
	tagKey    string
	visited   map[types.Type]bool
	mayBeNil  map[types.Type]bool // structs that are embedded through a pointer
	lacksType bool                // an embedded type does not compile

	candidates []member     // of the current level
	embedded   []types.Type // the next level
}

// scanLevel finds the candidates and the embedded structs in the structs of one depth.
func (s *memberSearch) scanLevel(level []types.Type) {
	s.candidates, s.embedded = nil, nil
	for i, owner := range level {
		if s.visited[owner] {
			continue
		}
		s.visited[owner] = true
		found := s.scanStruct(owner)
		s.candidates = append(s.candidates, found...)
		if isEmbeddedTwice := slices.Contains(level[i+1:], owner); isEmbeddedTwice { // each field then ties with itself
			s.candidates = append(s.candidates, found...)
		}
	}
}

// scanStruct returns the direct members of a struct, and adds its embedded structs to the next level.
func (s *memberSearch) scanStruct(owner types.Type) (found []member) {
	fields := owner.Underlying().(*types.Struct)
	for i := range fields.NumFields() {
		f := fields.Field(i)
		tag := reflect.StructTag(fields.Tag(i)).Get(s.tagKey)
		name, options := parseTag(tag)
		fieldType := lineage.Deref(f.Type())
		embedsStruct := f.Embedded() && isStruct(fieldType)
		switch {
		case tag == "-": // the field is never encoded
		case f.Embedded() && isInvalid(fieldType):
			s.lacksType = true
		case embedsStruct && name == "": // its fields are promoted
			s.embedded = append(s.embedded, fieldType)
			if s.mayBeNil[owner] || isPointer(f.Type()) {
				s.mayBeNil[fieldType] = true
			}
		case embedsStruct, f.Exported(): // an embedded struct with a name in its tag is a member, even if unexported
			found = append(found, member{
				field:      f,
				name:       cmp.Or(name, f.Name()),
				isTagged:   name != "",
				isQuoted:   slices.Contains(options, "string"),
				isOptional: s.mayBeNil[owner] || mayOmit(f.Type(), options),
			})
		}
	}
	return found
}

// dominant returns the candidates of one level that are the only field, or the only tagged field, with their name.
func dominant(candidates []member) (winners []member) {
	count, taggedCount := map[string]int{}, map[string]int{}
	for _, m := range candidates {
		count[m.name]++
		if m.isTagged {
			taggedCount[m.name]++
		}
	}
	for _, m := range candidates {
		isOnlyTagged := m.isTagged && taggedCount[m.name] == 1
		if count[m.name] == 1 || isOnlyTagged {
			winners = append(winners, m)
		}
	}
	return winners
}

// parseTag splits the value of a tag. The name is "" if encoding/json ignores that name.
func parseTag(tag string) (name string, options []string) {
	parts := strings.Split(tag, ",")
	name, options = parts[0], parts[1:]
	if strings.ContainsFunc(name, isIllegalInName) {
		return "", options
	}
	return name, options
}

func isIllegalInName(c rune) bool {
	isLegal := unicode.IsLetter(c) || unicode.IsDigit(c) || strings.ContainsRune("!#$%&()*+-./:;<=>?@[]^_{|}~ ", c)
	return !isLegal
}

// mayOmit reports whether the options of a tag drop some values of a type. A struct is never empty.
func mayOmit(t types.Type, options []string) bool {
	omitsEmpty := slices.Contains(options, "omitempty") && !isStruct(t)
	return omitsEmpty || slices.Contains(options, "omitzero")
}
