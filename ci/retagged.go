package ci

import (
	"maps"
	"regexp"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/schema/discover"
)

// retagged returns the first changed Go file that has lost a JSON name, or "".
func (r *run) retagged(s *sides) string {
	tag := regexp.MustCompile(`json:"[^",]+`)
	for _, file := range slices.Sorted(maps.Keys(r.scope.changed)) {
		if !isCode(file) {
			continue
		}
		count := map[string]int{}
		for _, name := range tag.FindAll(discover.Read(s.files, file), -1) {
			count[string(name)]++
		}
		for _, name := range tag.FindAll(discover.Read(r.scope.ancestor, file), -1) {
			if count[string(name)]--; count[string(name)] < 0 {
				return file
			}
		}
	}
	return ""
}

// changedType returns where the change may have altered a payload's JSON: in a file that declares
// a part of its type or, if a part is not known, in the retagged file.
func (r *run) changedType(p codefacts.Payload, retagged func() string) (at evctl.Related, ok bool) {
	fields, complete := p.Fields()
	for _, f := range fields {
		if f.Position.File != "" && r.scope.changed[f.Position.File] {
			return evctl.Related{Position: f.Position, Message: "the payload's type, in a changed file"}, true
		}
	}
	if complete || retagged() == "" {
		return at, false
	}
	return evctl.Related{Position: evctl.Position{File: retagged()}, Message: "a JSON name was changed or removed in this file"}, true
}
