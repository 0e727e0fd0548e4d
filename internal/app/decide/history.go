package decide

import (
	"fmt"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/registry/dir"
)

// Schemas returns the schemas of the states.
func Schemas(states []dir.State) []*evctl.Schema {
	schemas := make([]*evctl.Schema, len(states))
	for i, state := range states {
		schemas[i] = state.Schema
	}
	return schemas
}

// SkippedNote tells which published versions of a subject were not compared.
func SkippedNote(subject string, versions []int) string {
	return fmt.Sprintf("%s: skipped invalid published %s", subject, versionList(union(versions, nil)))
}
