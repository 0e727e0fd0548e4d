// Package runner runs the analysis of one Go module: it loads, summarises and links
// the code and runs the rules. Call [Run].
//
// Package lint is its public form. The result here also lists what the analysis did
// not cover, and holds facts for the rules of other families. It cannot import
// internal/lint/...: an analysis that it calls lives here or in internal/lint/....
package runner
