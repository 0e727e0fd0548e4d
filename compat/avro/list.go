package avro

import (
	"slices"

	model "github.com/evctl/evctl/internal/schema/avro"
)

// listedHelpers returns the types that two versions of an .avsc list declare only for the use of
// their one event. It returns nil if either version is a union of events.
func listedHelpers(old, new *model.Schema) []*model.Type {
	oldEvent, oldHelpers := splitList(old)
	newEvent, newHelpers := splitList(new)
	if oldEvent == nil || newEvent == nil || fit(newEvent, oldEvent) == none {
		return nil
	}
	return slices.Concat(oldHelpers, newHelpers)
}

// splitList takes apart a list of declarations whose last member uses all the others. A schema
// that is no list is its own event. event is nil for any other list.
func splitList(s *model.Schema) (event *model.Type, helpers []*model.Type) {
	members := s.Root.Branches
	if len(members) == 0 {
		return s.Root, nil
	}
	last := len(members) - 1
	used := map[*model.Type]bool{}
	for _, t := range model.Reachable(members[last]) {
		used[t] = true
	}
	for i, t := range members {
		isDeclaration := t.Name != "" && !t.Opaque && t.Place == s.Root.Uses[i]
		if !isDeclaration || !used[t] {
			return nil, nil
		}
	}
	return members[last], members[:last]
}
