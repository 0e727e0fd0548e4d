package link

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/valueflow"
)

// This file holds the knowledge about GORM: its chains of calls, and the hooks of its models.
// A model is the struct type of a row, and a hook is a method such as AfterCreate that GORM calls on it.

// maxChainDepth bounds the calls of a chain that are examined.
const maxChainDepth = 8

// chainedHandle returns the handle that a call in a chain passes on, which is tx in these calls:
//
//	tx.Model(&order)
//	gorm.G[Order](tx).Where(…)
func (s *Site) chainedHandle() (effects.Value, bool) {
	opensTable := s.Has(catalog.OpenTable)
	if handle, ok := s.Roles[catalog.Tx]; ok && opensTable { // gorm.G[Order](tx)
		return handle, true
	}
	onDB := opensTable && strings.Contains(s.Func, "gorm.DB)")                        // tx.Model(…)
	onInterface := s.Iface != nil && strings.HasPrefix(s.Iface.Name, "gorm.io/gorm.") // ….Where(…) after gorm.G
	return s.Recv, onDB || onInterface
}

// gormHooks returns the methods of a model that a statement runs in its transaction.
// The catalogue names the statement's operations: Create stands for BeforeCreate and AfterCreate.
func gormHooks(g *callGraph, s *Site) []Target {
	if !s.hasNote(noteHooks) {
		return nil
	}
	chain := gormChain{in: s.In, model: s.model(s.In.Args)}
	const callsRead = 0
	chain.read(s.Recv, callsRead)
	model := g.decls.types[chain.model]
	if chain.skipsHooks || model == nil {
		return nil
	}
	operations := strings.Split(s.Notes[noteHooks], ",")
	var hooks []Target
	for _, m := range model.Methods {
		if !isHook(methodName(m.Sig), operations) {
			continue
		}
		if f := g.node(m.Func, nil); f != nil {
			// A hook acts like the callback of a transaction.
			hooks = append(hooks, Target{Func: f, Concrete: true, Arg: unindexedCallback, Tx: true})
		}
	}
	return hooks
}

// isHook reports whether a method runs before or after one of the operations.
func isHook(method string, operations []string) bool {
	operation := strings.TrimPrefix(strings.TrimPrefix(method, "Before"), "After")
	hasHookPrefix := operation != method
	return hasHookPrefix && slices.Contains(operations, operation)
}

// A gormChain holds the settings of a chain such as db.Session(…).Model(…).Where(…).
type gormChain struct {
	in         *Func  // the function that contains the chain
	model      string // the name of the type whose hooks run
	skipsHooks bool   // the chain has gorm.Session{SkipHooks: true}
}

// read collects the settings of the calls that produced a handle, from the last call to the first.
// The depth counts the calls and variables that have been read.
func (c *gormChain) read(handle effects.Value, depth int) {
	if depth > maxChainDepth {
		return
	}
	if handle.Text == valueflow.SkipHooks {
		c.skipsHooks = true
	}
	summary := c.in.Func // c.in.Sites is still being built, so the sites of the summary are used
	comesFromCall := isOwnResult(handle) && handle.Index < len(summary.Sites)
	if !comesFromCall {
		for _, part := range handle.Parts {
			c.read(part, depth+1)
		}
		return
	}
	call := &summary.Sites[handle.Index]
	if model := call.Roles[catalog.Table].Type; model != "" && call.Has(catalog.OpenTable) {
		c.model = rowType(model, c.in.Args)
	}
	c.read(call.Recv, depth+1)
}
