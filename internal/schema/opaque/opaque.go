// Package opaque keeps opaque types, which serve comparison only, away from events and registries.
package opaque

import (
	"fmt"

	"github.com/evctl/evctl"
)

// Refuse returns an error if a schema has an opaque type.
func Refuse(s *evctl.Schema) error {
	if len(s.Opaque) == 0 {
		return nil
	}
	return fmt.Errorf("the schema needs %s, which lies outside the repository", s.Opaque[0])
}
