package effects

import (
	"go/ast"
	"go/types"
	"strings"

	"github.com/evctl/evctl/lint/internal/lineage"
)

// A countingLoop is a loop that repeats its body without taking items from a collection or
// a cursor. Only such a loop can retry one operation.
//
//	for attempt := range 3 {…}       // a counting loop
//	for _, delay := range delays {…} // a counting loop, if delays is a []time.Duration
//	for rows.Next() {…}              // a loop over items
type countingLoop struct {
	body   *ast.BlockStmt
	header []ast.Expr // the counter and the bound; an element may be nil
}

// countingLoop returns the parts of a counting loop, and nil for any other statement.
// A loop over a list of delays counts too.
func (s *source) countingLoop(loop ast.Stmt) *countingLoop {
	switch loop := loop.(type) {
	case *ast.RangeStmt:
		t := s.typeOf(loop.X)
		_, isBasic := underlying(t).(*types.Basic) // an integer; a string is not told apart
		if isBasic && !s.countsItems(loop.X) {
			return &countingLoop{body: loop.Body, header: []ast.Expr{loop.Key, loop.X}}
		}
		if isDelayList(t) {
			return &countingLoop{body: loop.Body}
		}
	case *ast.ForStmt:
		if !s.countsItems(loop.Cond) {
			return &countingLoop{body: loop.Body, header: []ast.Expr{loop.Cond}}
		}
	}
	return nil
}

// countsItems reports whether the bound of a loop contains len(items) or cursor.Next().
// Delays are no items, because len(delays) is a number of attempts.
func (s *source) countsItems(bound ast.Expr) bool {
	return containsNode(bound, func(call *ast.CallExpr) bool {
		switch lineage.LastName(call.Fun) {
		case "len":
			return len(call.Args) == 1 && !isDelayList(s.typeOf(call.Args[0]))
		case "Next", "Scan":
			return !mentionsAttempts(call) // rows.Next() takes an item, but backoff.Next() counts attempts
		}
		return false
	})
}

func isDelayList(t types.Type) bool { return typeText(elem(t)) == "time.Duration" }

// mentionsAttempts reports whether an expression has an identifier like attempt or maxRetries.
func mentionsAttempts(e ast.Expr) bool {
	return containsNode(e, func(id *ast.Ident) bool {
		name := strings.ToLower(id.Name)
		return isOneOf(name, "try", "tries") || containsAny(name, "attempt", "retry", "retries", "maxtries", "backoff")
	})
}
