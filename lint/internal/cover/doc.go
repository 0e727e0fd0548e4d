// Package cover proves that the idempotency key is read for every request that reaches a route.
// Call [Prove].
//
// The package is an abstract interpreter for a program's simplified syntax trees (package wiring).
// A run has two phases. The setup executes each entry point, and so builds the routers with their
// routes and middleware. Then one request for each HTTP method is sent through the routers.
// A middleware covers a route if the route's router has the middleware on every path, or if the
// middleware wraps the handler.
//
// Code is external if the interpreter does not execute the code, as with a library. A value that
// external code can reach has escaped. No proof rests on external code.
//
// A middleware must also reject a request without the key. A probe checks that: the interpreter runs the
// middleware alone, and sees which paths forward the request to the next handler. A lenient run repeats
// the requests with a weaker test, to tell a doubtful route from an uncovered one.
//
// A region is code that runs on some paths only, such as an arm of a branch. The shape of a value
// is its role in routing, such as handler or router ([wiring.Shape]).
//
// [Pair] uses the same interpreter to find the handlers behind each middleware that publishes.
// That is the pairing mode.
package cover
