// Package transaction finds the transaction in which each write runs. Call [Prove].
//
// The package answers two questions. Do a write and the outbox insert beside it (a [Pair]) share
// a transaction? Does a handler write in the transaction that the library pavedroad lends to it?
//
//	tx, _ := db.Begin()
//	tx.Exec("UPDATE orders …")      // the write
//	db.Exec("INSERT INTO outbox …") // the row: unsafe, because db is the pool
//
// The terms:
//
//   - A run is an abstract interpretation of one function's simplified syntax tree (package wiring),
//     callees included. A value that the run cannot follow is unknown, and proves nothing.
//   - A handle is the transaction or the connection pool on which a database statement runs.
//   - A use is one execution of such a statement in a run, with its handle.
//   - An external value existed before the run: a parameter, the receiver or a package variable.
//   - A carrier is a context key or a field in which a caller could pass a transaction unseen.
//   - A lookalike is a write that may be an outbox insert, but is not known to be one.
//   - A recovery point is a call of idempotency.Checkpoint, Step or Call. The call commits the lent
//     transaction, and a retried request resumes there. A late write is an uncommitted write after it.
//   - A refusal is a 4xx response that the idempotency middleware stores and replays.
//
// The package has four layers:
//
//   - The heap holds abstract values, and joins the states of paths (value.go, heap*.go).
//   - The run interprets statements, expressions and calls, and judges the uses (run*.go).
//   - The request state orders a pavedroad handler's writes, recovery points and refusals (request*.go).
//   - The prover combines the outcomes of runs to verdicts (prove*.go), within a budget (schedule.go).
package transaction
