// Package unenforced names the subjects whose schemas carry rules that evctl does not run:
// the options of protovalidate and protoc-gen-validate, and Confluent's rule sets.
package unenforced

import (
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/evctl/evctl"
)

var kinds = []struct {
	name string
	has  func(*evctl.Schema) bool
}{
	{"protovalidate rules", hasProtovalidate},
	{"Confluent rule sets", func(s *evctl.Schema) bool { return s.HasRuleSet }},
}

// A Log remembers the subjects that it has named. The zero value is ready, and is safe for concurrent use.
type Log struct {
	named sync.Map // by kind and subject
}

// Note is [Log.Note] for a caller that asks once.
func Note(schemas []*evctl.Schema) string { return new(Log).Note(schemas) }

// Note returns one line about the subjects with such rules that no earlier call has named, or "".
func (l *Log) Note(schemas []*evctl.Schema) string {
	var parts []string
	for _, kind := range kinds {
		subjects := map[string]bool{}
		for _, s := range schemas {
			key := [2]string{kind.name, s.Subject}
			if _, isNamed := l.named.Load(key); isNamed || !kind.has(s) {
				continue
			}
			if _, isNamed := l.named.Swap(key, true); !isNamed {
				subjects[s.Subject] = true
			}
		}
		if len(subjects) > 0 {
			parts = append(parts, "the "+kind.name+" of "+strings.Join(slices.Sorted(maps.Keys(subjects)), ", "))
		}
	}
	if len(parts) == 0 {
		return ""
	}
	return strings.Join(parts, " and ") + " are not enforced: a record that breaks them is valid, so run them in the producer"
}
