// Package lint is internal to evctl: it checks Go code that writes state and publishes
// events. The package finds dual writes, publishes inside transactions, and mutating calls
// without an idempotency key. Call [Run].
//
// It loads the code (lint/load), summarises one package at a time what its
// functions do (lint/effects, by the words of lint/catalog), joins the
// summaries (lint/link), and asks the rules (lint/rules). A clean result is no
// proof: [Result] counts what could not be followed.
//
// The analysis has two phases, so that each can be kept and run on its own. Unit: a package is
// type-checked from source, with what it imports but without their bodies, and summarised: per
// function its control flow as a tree of sites — calls, with where their arguments come from — and
// whatever is put into interfaces. A summary is data: no types, no syntax, keyed by names, so it
// can be cached and read in another process. Link: summaries are joined; interfaces are resolved
// by what is put into them, generic functions once for each list of type arguments; effects flow
// from callees to callers in strongly connected groups; a walk over each tree finds what may come
// before what, on which error path, in which transaction. Rules look at the joined program alone
// and never at syntax. Each publish site beside a write, and each payment, gets one answer
// (link.Answer): safe with its reason, unsafe, or undecided. A dependency that imports a
// catalogued library is summarised like the module's own packages.
//
// The catalogue describes pavedroad by notes (lint/internal/note), from which lint/internal/paved
// finds wrapped routes, options and loops. A summary also holds the exact wiring of each function
// (lint/internal/wiring). lint/internal/cover runs it symbolically to prove that a middleware
// covers a route, and that a request without the key never reaches the next handler; what it does
// not follow proves nothing. lint/internal/transaction runs the same wiring to find the
// transaction of each write.
//
// lint/internal/lineage records where the values of a function come from, and lint/internal/trace
// follows those records across calls. Three analyses ask the tracer: lint/internal/keys about
// idempotency keys, lint/internal/provenance about arguments (validated, sorted, a constant
// duration), and lint/internal/payload about the types of payloads, which internal/app/payloads
// compares with their schemas. Pruning statements and retries leave lint as plain data for the
// RFC rules (internal/codefacts).
package lint
