// Package consumed compares the versions and fields that a consumer declares with those that are published.
package consumed

import (
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/text/suggest"
)

// A Declaration is what a consumer reads of one event type, with that type's versions.
type Declaration struct {
	Event     string
	Versions  []int
	Reads     []string
	Published []*evctl.Schema
}

// A Fault is an item of a declaration that does not fit.
type Fault struct {
	Index   int    // in Versions or Reads
	Key     string // for a fingerprint
	Message string
	Retired bool // the version exists
}

// VersionFaults returns the versions that are unknown or retired.
func (d Declaration) VersionFaults() (faults []Fault) {
	for i, version := range d.Versions {
		at := slices.IndexFunc(d.Published, func(v *evctl.Schema) bool { return v.Version == version })
		if at >= 0 && !d.Published[at].Retired {
			continue
		}
		f := Fault{Index: i, Key: fmt.Sprintf("%s@%d", d.Event, version), Retired: at >= 0}
		state := "not published"
		if f.Retired {
			state = "retired"
		}
		f.Message = fmt.Sprintf("version %d of %s is %s, %s", version, d.Event, state, d.want())
		faults = append(faults, f)
	}
	return faults
}

// want names the versions that may be consumed.
func (d Declaration) want() string {
	var numbers []string
	for _, v := range d.Published {
		if !v.Retired {
			numbers = append(numbers, fmt.Sprint(v.Version))
		}
	}
	if len(numbers) == 0 {
		return "and it has no active version"
	}
	return "want one of " + strings.Join(numbers, ", ")
}

// FieldFaults returns the fields that no listed version has. lookUp also returns the fields that
// stand where the given one would.
func (d Declaration) FieldFaults(lookUp func(s *evctl.Schema, field string) (known bool, beside []string)) (faults []Fault) {
	listed := slices.DeleteFunc(slices.Clone(d.Published), func(v *evctl.Schema) bool { return !slices.Contains(d.Versions, v.Version) })
	if len(listed) == 0 {
		return nil
	}
	for i, name := range d.Reads {
		var candidates []string
		known := slices.ContainsFunc(listed, func(s *evctl.Schema) bool {
			known, beside := lookUp(s, name)
			candidates = append(candidates, beside...)
			return known
		})
		if !known {
			message := fmt.Sprintf("no listed version of %s has the field %s%s", d.Event, name, suggest.Hint(name, candidates))
			faults = append(faults, Fault{Index: i, Key: d.Event + " " + name, Message: message})
		}
	}
	return faults
}
