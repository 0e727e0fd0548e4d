// Package lint is internal to evctl: it checks Go code that writes state and publishes
// events. The package finds dual writes, publishes inside transactions, and mutating calls
// without an idempotency key. Call [Run]. A clean result is no proof: [Result] counts
// the code that could not be followed. With Options.Python, Run checks Python code instead (lint/internal/python).
//
// # Phases
//
// The first phase works on one package at a time, so that its results can be cached.
// lint/load type-checks the package, without the function bodies of its imports. lint/effects
// then summarizes each function, and lint/catalog tells it what the functions of libraries do.
// A dependency that imports a catalogued library is summarized like the module's own packages.
//
// A summary is data without types or syntax, and holds a function in three forms: steps, wiring
// and lineage. To learn the forms, start with the comment of [github.com/evctl/evctl/lint/effects],
// which follows one small function through all three.
//
// The second phase works on the whole program. lint/link joins the summaries into a call graph.
// An interface resolves to the types that are assigned to it, and a generic function is
// instantiated for each list of type arguments. Effects propagate from callees to callers.
// The rules in lint/rules read the linked program, and never syntax. Each publish beside a write,
// and each payment, gets one link.Answer: safe with a reason, unsafe, or undecided.
//
// # Terms
//
// A build is a module under one choice of platform and build tags. A judgement is the cached result
// of the second phase for one build. Options.Sinks adds configured functions to the catalogue.
// A proof is the search for the transaction of a write; all proofs of a build share a budget of steps.
// Facts are the data about the code that leave lint for the RFC rules, such as retries and the types of payloads.
//
// # Analyses of the three forms
//
// Steps: lint/link finds which effect may precede which, on which error path, and in which
// transaction. lint/internal/paved finds the routes, options and loops of pavedroad,
// which the catalogue describes by notes (lint/internal/note).
//
// Wiring: two abstract interpreters execute this form. lint/internal/cover proves that a middleware
// covers a route, and that a request without the key never reaches the next handler.
// lint/internal/transaction finds the transaction of each write. Code that an
// interpreter does not follow proves nothing.
//
// Lineage: lint/internal/trace follows this form across calls, for three analyses.
// lint/internal/keys asks about idempotency keys. lint/internal/provenance asks whether an argument is
// validated, sorted or a constant duration. lint/internal/payload asks for the types of payloads,
// which internal/app/payloads compares with their schemas.
//
// Pruning statements and retries leave lint as plain data for the RFC rules (internal/codefacts).
package lint
