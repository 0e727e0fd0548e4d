package effects

import (
	"go/types"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/valueflow"
	"github.com/evctl/evctl/lint/load"
)

// A foreignRecorder handles calls of library functions that the catalogue does not know.
// It guesses their effects from their names and signatures.
type foreignRecorder struct {
	*source
	libs  *libraries
	body  *bodyBuilder
	flows *flowRecorder
	keys  keyRecorder
}

// call adds the sites of a call, and returns a result that is made of the call's operands.
func (r foreignRecorder) call(c staticCall) Value {
	pos := r.position(c.syntax.Pos())
	if c.callee.Name() == "Wait" { // such as sync.WaitGroup and errgroup.Group
		r.body.addAwait(pos)
	}
	if noteName := r.suspectedEffect(c.callee); noteName != "" {
		r.body.addNoteSite(pos, noteName, c.callee.Origin().FullName())
	}
	if noteName := chainControl(c.callee); noteName != "" { // c.Next() or c.Abort()
		r.body.addNoteSite(pos, noteName, "true")
	}
	r.keys.foreignCall(c)
	r.recordCallbacks(c, pos)

	operands := append([]Value{c.recv}, c.args...)
	result := Value{Parts: knownParts(operands...)}
	if isRouter(r.typeOf(c.syntax)) { // each router needs an identity
		result.Kind = Local
		result.Text = r.globalPlace(c.syntax)
	}
	return result
}

// recordCallbacks adds a call site for each function that the callee is likely to run.
// If the callee only registers its arguments, they flow into its parameters.
func (r foreignRecorder) recordCallbacks(c staticCall, pos evctl.Position) {
	how, runs := runsArguments(c.callee)
	for i, v := range c.args {
		t := r.typeOf(c.syntax.Args[i])
		switch {
		case !runs:
			r.flows.intoSlot(valueflow.Param(c.callee.Origin().FullName(), i), t, v)
		case isCallback(t, v):
			site := siteCalling(v, pos)
			site.How = how
			index := r.body.addSite(site)
			if how == Go {
				r.body.noteGoroutine(index)
			}
		}
	}
}

// isCallback reports whether an argument of type t is a function that the linker may resolve.
func isCallback(t types.Type, v Value) bool {
	switch v.Kind {
	case Unknown:
		return false
	case FuncRef:
		return true
	case Param, Local:
		_, isFunc := underlying(t).(*types.Signature)
		return isFunc
	}
	return isTask(t) // any other origin, such as the field in once.Do(s.start), counts only for a task
}

// runsArguments guesses from its name whether and how a function runs its function arguments.
// For example, group.Go(f) runs f in a goroutine, but mux.HandleFunc(path, f) only registers f.
// A function whose name says neither is taken to run its arguments at once.
func runsArguments(f *types.Func) (how How, runs bool) {
	name := strings.ToLower(f.Name())
	switch {
	case name == "go" || name == "submit":
		return Go, true
	case strings.HasPrefix(name, "afterfunc"):
		return Later, true
	case name == "once": // the prefix "on" below would take Once for a registration
		return Now, true
	}
	registers := hasAnyPrefix(name,
		"handle", "register", "subscribe", "consume", "route", "use", "on", "add", "get", "post",
		"put", "patch", "delete", "new", "with", "set", "notify", "listen", "serve", "provide", "invoke",
		"hook", "append", "middleware", "describe", "context", "store", "loadorstore", "schedule")
	return Now, !registers
}

// suspectedEffect returns the name of the note for a function that may publish, write or pay, or whose
// package is too large to analyse. For any other function, it returns "".
func (r foreignRecorder) suspectedEffect(f *types.Func) string {
	path := pkgPath(f)
	if r.reading(path) == load.TooLarge {
		return note.Unread
	}
	// These libraries have names like Publish and Store, but change no business state.
	isTelemetry := hasAnyPrefix(path, "go.opentelemetry.io/", "github.com/prometheus/")
	if isTelemetry || isStandard(path) {
		return ""
	}
	owner := strings.TrimSuffix(f.Origin().FullName(), f.Name()) // "(*example.com/a/queue.Client)."
	shortOwner := owner[strings.LastIndexByte(owner, '/')+1:]    // "queue.Client)."
	switch {
	case valueflow.Publishes(shortOwner, f.Name()):
		return note.Library // the note of a library function that may publish
	case valueflow.Stores(owner, f.Name()):
		if r.libs.isInCataloguedModule(f) {
			return "" // the catalogue lists all writes of the module
		}
		return note.MayStore
	case mayMoveMoneyOverHTTP(f):
		return note.MayPay
	}
	return ""
}

// mayMoveMoneyOverHTTP reports whether a function looks like a call of a payment provider. A name about money
// is not enough, because a function that cannot fail or cannot reach the network only computes.
func mayMoveMoneyOverHTTP(f *types.Func) bool {
	return canFail(f) && note.IsAboutMoney(f.FullName()) && importsHTTP(f.Pkg(), map[*types.Package]bool{})
}

// canFail reports whether the last result of a function is an error, perhaps of a library's own type.
func canFail(f *types.Func) bool {
	results := f.Signature().Results()
	if results.Len() == 0 {
		return false
	}
	last := results.At(results.Len() - 1).Type()
	errorType := types.Universe.Lookup("error").Type()
	return strings.HasSuffix(last.String(), "Error") || types.AssignableTo(last, errorType)
}

// importsHTTP reports whether a package imports net/http, directly or through other libraries.
func importsHTTP(p *types.Package, visited map[*types.Package]bool) bool {
	if isStandard(p.Path()) {
		return p.Path() == "net/http"
	}
	if visited[p] {
		return false
	}
	visited[p] = true
	return slices.ContainsFunc(p.Imports(), func(imported *types.Package) bool { return importsHTTP(imported, visited) })
}
