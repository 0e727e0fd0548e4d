package effects

import (
	"go/ast"
	"go/types"
	"maps"
	"strconv"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/note"
)

// maxNotedSites is the number of sites after which a function gets no more sites
// that only carry a note, so that they do not use up maxSites.
const maxNotedSites = 200

// noteGoroutine notes that the sites from index first on run in one new goroutine.
func (w *walker) noteGoroutine(first int) {
	for i := first; i < len(w.fn.Sites); i++ {
		s := &w.fn.Sites[i]
		notes := map[string]string{} // the catalogue shares its maps
		maps.Copy(notes, s.Notes)
		notes[note.Goroutine] = strconv.Itoa(first) + "/" + notes[note.Goroutine]
		s.Notes = notes
	}
}

// noteAssignment notes that a field of the repository's own type is set to a
// constant or a time. A relay that saves whole rows marks them this way.
func (w *walker) noteAssignment(field *ast.SelectorExpr, v Value) {
	if len(w.fn.Sites) >= maxNotedSites || w.ownType(w.info().TypeOf(field.X)) == "" {
		return
	}
	if v.Kind == Const || isTime(w.info().TypeOf(field)) {
		w.site(Site{Pos: w.position(field.Sel.Pos()), Notes: map[string]string{note.Assigns: field.Sel.Name}, Args: []Value{v.plain()}})
	}
}

func isTime(t types.Type) bool {
	n := named(t)
	return n != nil && (n.Obj().Name() == "Time" || n.Obj().Name() == "NullTime" || n.Obj().Name() == "Timestamptz")
}

// noteFilter notes an if statement that decides what is appended to a list, such
// as the ids of the rows that were published.
func (w *walker) noteFilter(s *ast.IfStmt) {
	repeated := w.loops > 0 || w.fn.Outer != ""
	if repeated && len(w.fn.Sites) < maxNotedSites && (w.appends(s.Body) || w.appends(s.Else)) {
		w.site(Site{Pos: w.position(s.Pos()), Notes: map[string]string{note.Filters: "true"}})
	}
}

// appends reports whether a block directly assigns the result of append.
func (w *walker) appends(s ast.Stmt) bool {
	block, ok := s.(*ast.BlockStmt)
	if !ok {
		return false
	}
	for _, s := range block.List {
		if assign, ok := s.(*ast.AssignStmt); ok {
			if call, ok := assign.Rhs[0].(*ast.CallExpr); ok && w.callee(call) == types.Universe.Lookup("append") {
				return true
			}
		}
	}
	return false
}

// awaitRange notes that a range over a channel waits for its senders.
func (w *walker) awaitRange(s *ast.RangeStmt) {
	t := w.info().TypeOf(s.X)
	if t == nil {
		return
	}
	if _, ok := t.Underlying().(*types.Chan); ok && !w.isSignal(s.X) {
		w.site(Site{Pos: w.position(s.X.Pos()), Effects: []catalog.Effect{catalog.Await}})
	}
}
