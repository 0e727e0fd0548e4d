package effects

import (
	"go/ast"
	"go/types"

	"github.com/evctl/evctl/lint/internal/naming"
)

// maxDepth bounds the nesting of statements and expressions. A function that exceeds
// the bound is listed in [Package.Skipped].
const maxDepth = 200

// A walker interprets one function abstractly, in the order of evaluation, and fills the
// function's summary. It visits each statement once, also in a loop. The walker itself
// only connects its parts, each of which has one duty.
type walker struct {
	*source
	summary *summarizer
	libs    *libraries
	table   *typeTable
	decl    *declaration
	fn      *Func
	sig     *types.Signature
	depth   int // the current nesting of statements and expressions

	// The facts at the current point of the walk.
	vars   *variables
	errors *errorTracker

	// The visitors of syntax, which call each other.
	stmts   *stmtWalker
	assigns assignWalker
	exprs   *exprWalker
	calls   callWalker

	// The writers of the summary.
	body     *bodyBuilder
	flows    *flowRecorder
	guards   *guardRecorder
	channels channelRecorder
	keys     keyRecorder
	paved    pavedRecorder
	foreign  foreignRecorder
	retries  retryRecorder
	workers  workerRecorder
}

func newWalker(s *summarizer, decl *declaration, fn *Func, sig *types.Signature) *walker {
	src := s.source
	w := &walker{source: src, summary: s, libs: s.libs, table: s.table, decl: decl, fn: fn, sig: sig}

	w.vars = newVariables(src, s.libs)
	w.errors = &errorTracker{source: src, vars: w.vars, callSites: map[*ast.CallExpr]int{}}

	w.stmts = &stmtWalker{walker: w, returnsTo: sig}
	w.assigns = assignWalker{w}
	w.exprs = &exprWalker{walker: w}
	w.calls = callWalker{w}

	w.body = &bodyBuilder{fn: fn, pkg: s.out}
	w.flows = &flowRecorder{source: src, table: s.table, out: s.out, body: w.body, fn: fn, results: s.results}
	panics := panicRecorder{source: src, errors: w.errors, fn: fn, decl: decl.syntax}
	w.guards = &guardRecorder{source: src, body: w.body, decl: decl.syntax, panics: panics}
	w.channels = channelRecorder{source: src, body: w.body, flows: w.flows}
	w.keys = keyRecorder{source: src, libs: s.libs, body: w.body}
	w.paved = pavedRecorder{source: src, libs: s.libs, body: w.body, keys: w.keys}
	w.foreign = foreignRecorder{source: src, libs: s.libs, body: w.body, flows: w.flows, keys: w.keys}
	w.retries = retryRecorder{source: src, errors: w.errors}
	w.workers = workerRecorder{source: src, libs: s.libs, errors: w.errors, vars: w.vars}
	return w
}

// wirer returns the builder of the function's wiring. The walk must be complete.
func (w *walker) wirer() *wirer {
	return newWirer(wiringInput{
		source:   w.source,
		libs:     w.libs,
		shapes:   w.summary.shapes,
		errors:   w.errors,
		literals: w.summary.literals,
		fn:       w.fn,
		sig:      w.sig,
	})
}

// walkFunc fills the summary from the parameters and the body of the function.
func (w *walker) walkFunc(typ *ast.FuncType, body *ast.BlockStmt) {
	for _, field := range typ.Params.List {
		w.bindParams(field)
	}
	w.stmts.block(body)
	w.fn.Body = w.body.steps
	w.guards.writeNotes()
	w.fn.Request = requestUse(w.summary, w.sig, body)
}

func (w *walker) bindReceiver(recv *ast.FieldList) {
	if recv != nil && len(recv.List[0].Names) > 0 {
		name := recv.List[0].Names[0]
		w.vars.set(w.info().Defs[name], Value{Kind: Recv, Text: w.fn.Recv})
	}
}

// bindParams adds the parameters of one type, such as `a, b int`.
func (w *walker) bindParams(field *ast.Field) {
	t := w.typeOf(field.Type)
	if len(field.Names) == 0 {
		w.fn.Params = append(w.fn.Params, Parameter{Type: typeText(t), Tx: w.libs.isTx(t)})
	}
	for _, name := range field.Names {
		isTx := w.libs.isTx(t) || w.libs.isTxByName(name.Name, t)
		w.vars.set(w.info().Defs[name], Value{Kind: Param, Index: len(w.fn.Params), Text: name.Name, Tx: isTx})
		w.fn.Params = append(w.fn.Params, Parameter{Name: name.Name, Type: typeText(t), Tx: isTx})
	}
}

// summarizeLiteral summarizes a function literal once, and returns its key. The literal
// sees the current values of the variables that it captures. The key is empty if the literal has no type.
func (w *walker) summarizeLiteral(lit *ast.FuncLit) string {
	if key, ok := w.summary.literals[lit]; ok {
		return key
	}
	w.decl.literals++
	sig, ok := w.typeOf(lit).(*types.Signature)
	if !ok {
		return ""
	}
	f := &Func{
		Key:       naming.Literal(naming.Declaration(w.fn.Key), w.decl.literals),
		Name:      w.fn.Name,
		Outer:     w.fn.Key,
		Pos:       w.position(lit.Pos()),
		Generic:   w.fn.Generic,
		Generated: w.fn.Generated,
		Recv:      w.fn.Recv,
	}
	w.summary.literals[lit] = f.Key

	inner := newWalker(w.summary, w.decl, f, sig)
	inner.depth = w.depth
	// Only the values pass to the literal. The sites of an error are indexes into the outer function's sites.
	for variable, v := range w.vars.values {
		inner.vars.set(variable, v.capturedFrom(w.fn.Key))
	}
	inner.walkFunc(lit.Type, lit.Body)
	w.summary.out.Funcs = append(w.summary.out.Funcs, f)
	return f.Key
}

// enter begins one level of nesting, which leave ends.
func (w *walker) enter() { w.depth++ }

func (w *walker) leave() { w.depth-- }

func (w *walker) isTooDeep() bool { return w.depth > maxDepth }
