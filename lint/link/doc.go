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
// The package reports no findings; the rules in lint/rules do.
//
// # Terms
//
//   - The catalogue (lint/catalog) lists the effects of library functions. A role names an argument of
//     such a function, such as its topic. A note is any further fact about a call site.
//   - A site is a call site. Its targets are its callees, and the callbacks that the callees run.
//   - A sink is the library call that has an effect. Each caller up the call chain gets a copy of the [Effect].
//   - A possible write or publish is a guess about a call that could not be analysed.
//   - A pair is a write and a publish that one function makes, itself or through callees: each stands beside
//     the other. A pair is safe, undecided or unsafe. An unsafe pair, a dual write, is a [Meet].
//   - An outbox is a table of messages to be sent. A relay reads its rows, publishes them and marks them.
//   - An error branch is an arm of an if or a switch that runs after an error, as in if err != nil { … }.
//   - A slot is a field, a package variable, a parameter or a result through which values flow.
//   - A handle is the database, connection or transaction on which a statement runs.
//   - pavedroad is evctl's runtime library, with an outbox, an inbox and an idempotency middleware.
//
// # Fields that many files use
//
//   - s.Before and s.Turn hold the sites that may have succeeded before the site s. Turn omits
//     the sites of earlier loop iterations. s.Arms lists the error branches around s.
//   - e.Next is the effect e in the callee, and nil at the sink.
//   - e.Told means that the publish is reported or explained, so that callers do not report the same pair again.
//   - e.Apart means that the effect runs in a consumer's goroutine, which the function only starts.
//   - v.Of is the key of the function that owns the value v, as for a parameter that a closure
//     captures. It is empty for a function's own value.
package link
