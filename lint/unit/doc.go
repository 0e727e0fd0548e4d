// Package unit is internal to evctl: it lints one package at a time, for drivers that
// supply types and facts. The drivers are golangci-lint and `go vet -vettool=evctl`, where
// the go command lists a package's files and caches the result by content. Call [Main] if
// [Asked] says that the command line is one of the go command's; call [Facts.Add] and then
// [Facts.Judge] from a driver of another kind.
//
// A unit is the one package under analysis. The analysis sees that package and its imports, but
// never its importers. An interface resolves only to the types that this code assigns to it, so
// a clean run says less than a clean run of package lint. The configuration of evctl is not read,
// because the go command would keep a cached result after the configuration has changed.
package unit
