// Package opaque keeps opaque types, which serve comparison only, away from events and registries.
//
// A comparison cannot see a change behind an unchanged name, or a conflict between a new property
// and an opaque schema in the same allOf. In a witness, {} or {"URL": "..."} stands for the value
// of an opaque type. Validators report such a subject's records as envelope/payload-unchecked.
package opaque

import (
	"fmt"
	"strings"

	"github.com/evctl/evctl"
)

// FilePrefix makes a URL of a path from the repository's root, such as that of a file in a submodule.
const FilePrefix = "evctl:///"

// Label returns the name of an opaque type as messages show it.
func Label(name string) string { return strings.TrimPrefix(name, FilePrefix) }

// Refuse returns an error if a schema has an opaque type.
func Refuse(s *evctl.Schema) error {
	if len(s.Opaque) == 0 {
		return nil
	}
	return fmt.Errorf("the schema needs %s, which lies outside the repository", Label(s.Opaque[0]))
}
