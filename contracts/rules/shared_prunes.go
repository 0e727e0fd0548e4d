package rules

import (
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/codefacts"
)

// prunes returns the statements that delete a table's rows by age: those in Go code, and those in the
// store's schema. The schema does not speak for Go code that was not analysed, or for a migration that was not read.
func prunes(s *target, store, table string) (inCode, inSchema []codefacts.Prune) {
	bare := func(name string) string { return strings.ToLower(name[strings.LastIndexByte(name, '.')+1:]) }
	other := func(p codefacts.Prune) bool { return bare(p.Table) != bare(table) }
	if schema := schemaOfStore(s, &verdict.Sheet{}, evctl.Position{}, store); schema != nil && !s.read.Code.Unread {
		if _, unread := schema.Table(table); unread == nil {
			inSchema = slices.DeleteFunc(schema.Prunes(), other)
		}
	}
	return slices.DeleteFunc(slices.Clone(s.read.Code.Prunes), other), inSchema
}

// shortestPrune returns the statement that keeps a table's rows for the shortest time. One whose interval is no constant comes last.
func shortestPrune(s *target, store, table string) (shortest codefacts.Prune, found bool) {
	for _, p := range slices.Concat(prunes(s, store, table)) {
		if !found || p.Constant && (!shortest.Constant || p.Interval < shortest.Interval) {
			shortest, found = p, true
		}
	}
	return shortest, found
}

// unclearPrune returns a statement that may delete earlier than a routine of the schema does.
func unclearPrune(s *target, store, table string) (codefacts.Prune, bool) {
	inCode, inSchema := prunes(s, store, table)
	for _, p := range slices.Concat(inSchema, inCode) {
		if !p.Constant && len(inSchema) > 0 {
			return p, true
		}
	}
	return codefacts.Prune{}, false
}
