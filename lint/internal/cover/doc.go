// Package cover proves that the idempotency key is read for every request that reaches a route.
// Call [Prove].
//
// The package is an abstract interpreter for the wiring of a program (package wiring). A run has
// two phases. The setup executes each entry point, and so builds the routers with their routes and
// middleware. Then one request for each HTTP method is sent through the routers. A middleware covers
// a route if the route's router has the middleware on every path, or if the middleware wraps the handler.
//
// Code is external if the interpreter does not execute the code, as with a library. A value that
// external code can reach has escaped. No proof rests on external code.
//
// [Pair] uses the same interpreter to find the handlers behind each middleware that publishes.
package cover
