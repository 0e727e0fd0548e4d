// Package link is internal to evctl: it joins the summaries of packages into one program.
// The package builds the call graph, and finds the effects of each call site with their
// order and transaction. Call [Join], then look at [Program.Funcs] and at [Program.Meets].
//
// Linking has five phases:
//
//  1. Index the functions, types and value flows of all summaries (declarations.go, slots.go).
//  2. Build the call graph (callgraph.go). An interface call leads to the types that the program
//     converts to the interface or, if there are none, to all types that have its methods.
//     Test doubles do not count.
//  3. Narrow each interface call to the types that reach its receiver (narrow.go).
//  4. Propagate effects from callees to callers (propagate.go), order the call sites of each
//     function (dataflow.go), and pair each publish with the writes beside it (pairs.go).
//  5. Propagate the calling context, such as an open transaction, from callers to callees (context.go).
//
// The package reports no findings; the rules of package lint do.
package link
