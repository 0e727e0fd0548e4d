// Package transaction finds the transaction in which each write runs. Call [Prove].
//
// A run is an abstract interpretation of one function's wiring, callees included. The run follows
// database handles through variables, fields, closures and contexts, and records a use for each
// statement. A value that the run cannot follow is unknown, and proves nothing.
//
// The package has four layers:
//
//   - The heap holds abstract values, and joins the states of paths (value.go, heap*.go).
//   - The run interprets statements, expressions and calls, and judges the uses (run*.go).
//   - The request state orders a pavedroad handler's writes, recovery points and refusals (request*.go).
//   - The prover combines the outcomes of runs to verdicts (prove*.go), within a budget (schedule.go).
package transaction
