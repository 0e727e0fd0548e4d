package rules

import (
	"slices"
	"strings"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/codefacts"
)

// prunes returns the statements that may remove a table's rows: those in Go code, and those in the store's schema, with its
// cascades. The schema does not speak for Go code that was not analysed, and knows no age beside a migration that was not read.
func prunes(s *target, store, table string) (inCode, inSchema []codefacts.Prune) {
	bare := func(name string) string { return strings.ToLower(name[strings.LastIndexByte(name, '.')+1:]) }
	other := func(p codefacts.Prune) bool { return bare(p.Table) != bare(table) }
	if schema := schemaOfStore(s, &verdict.Sheet{}, evctl.Position{}, store); schema != nil && !s.read.Code.Unread {
		inSchema = schema.Prunes(table)
		if _, unread := schema.Table(table); unread != nil && len(inSchema) > 0 {
			inSchema = []codefacts.Prune{{Position: unread.Position}}
		}
		for _, p := range s.read.Code.Prunes {
			if schema.Cascades(p.Table, table) {
				inSchema = append(inSchema, codefacts.Prune{Position: p.Position})
			}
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

// whyUnclear says why the age at which a statement removes records is not known.
func whyUnclear(s *target, p codefacts.Prune, records string) string {
	if slices.Contains(s.read.Code.Prunes, p) || slices.ContainsFunc(libraryUses(s, codefacts.Constructs, ""), func(u codefacts.Use) bool { return u.Position == p.Position }) {
		return "the interval after which " + records + " are deleted is not a constant"
	}
	return "cannot tell at what age this may remove " + records + "; remove them only with DELETE FROM schema.table WHERE created_at < now() - interval '4 days', with your own names and interval"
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

// earlyRewrite returns a statement of the store's schema that may overwrite more than the lease of a record before some age.
func earlyRewrite(s *target, store, table string, mapped map[string]string, age time.Duration) (codefacts.Prune, bool) {
	beyondLease := func(column string) bool {
		return !slices.ContainsFunc([]string{"locked_until", "locked_by", "version"}, func(role string) bool { return roleOf(role, mapped).matches(column) })
	}
	if schema := schemaOfStore(s, &verdict.Sheet{}, evctl.Position{}, store); schema != nil {
		for _, p := range schema.Rewrites(table, beyondLease) {
			if p.Interval < age {
				return codefacts.Prune{Position: p.Position}, true
			}
		}
	}
	return codefacts.Prune{}, false
}
