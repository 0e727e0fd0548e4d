package released

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"
)

// unpromised reports whether a member must be present but its value can change: prose, example
// events, the build, and the count of verdicts, which new rules raise.
func unpromised(name string) bool {
	return slices.Contains([]string{"message", "remedy", "why", "value", "projected", "tool", "verdicts"}, name)
}

// include returns an error unless got has all members and elements of want. With sameLists, a
// list must not have further elements.
func include(got, want any, path string, sameLists bool) error {
	switch want := want.(type) {
	case map[string]any:
		object, _ := got.(map[string]any)
		for name, member := range want {
			value, ok := object[name]
			if !ok {
				return fmt.Errorf("%s/%s is missing", path, name)
			}
			if _, list := member.([]any); !list && unpromised(name) {
				continue
			}
			if err := include(value, member, path+"/"+name, sameLists); err != nil {
				return err
			}
		}
	case []any:
		list, _ := got.([]any)
		if sameLists && len(list) != len(want) {
			return fmt.Errorf("%s is %v, want %v", path, got, want)
		}
		for _, element := range want {
			if !slices.ContainsFunc(list, func(candidate any) bool { return include(candidate, element, "", sameLists) == nil }) {
				return fmt.Errorf("%s has no element like %v", path, element)
			}
		}
	default:
		if got != want {
			return fmt.Errorf("%s is %v, want %v", path, got, want)
		}
	}
	return nil
}

func TestIncludeDetectsALoss(t *testing.T) {
	const want = `{"id": 1, "message": "a", "list": [{"n": 1}]}`
	for _, c := range []struct {
		got             string
		sameLists, pass bool
	}{
		{`{"id": 1, "message": "b", "list": [{"n": 1, "new": 0}], "new": 0}`, true, true},
		{`{"id": 1, "message": "a", "list": [{"n": 2}, {"n": 1}]}`, false, true},
		{`{"id": 1, "message": "a", "list": [{"n": 2}, {"n": 1}]}`, true, false},
		{`{"id": 1, "message": "a", "list": [{"n": 2}]}`, false, false},
		{`{"id": 2, "message": "a", "list": [{"n": 1}]}`, false, false},
		{`{"id": 1, "list": [{"n": 1}]}`, false, false},
	} {
		var values [2]any
		check(t, json.Unmarshal([]byte("["+c.got+","+want+"]"), &values))
		if err := include(values[0], values[1], "", c.sameLists); (err == nil) != c.pass {
			t.Errorf("%+v: %v", c, err)
		}
	}
}
