// Package load is internal to evctl: it type-checks a repository's Go code from source,
// without compiling. The repository's packages, and dependencies that lead to a library
// with effects, are checked whole. All other packages are checked without function bodies.
// Call [Load].
//
// It asks `go list` which files belong to which package, reads the files
// itself, and hands each package of the repository to a visitor, dependencies
// first; what the visitor does not keep is dropped. It never reaches for the
// network unless [Config.Network] is set. It judges nothing: code that does not
// type-check is passed on as far as it does, and listed.
//
// An own package belongs to the repository. The visitor is the function passed to [Load]; it makes
// the summary of a package, which the caller caches. The overlay replaces files on the disk.
//
// With a [Config.Store], an unchanged package is not parsed again. The store keeps
// the answer of `go list` (storedlist.go) and the types of imports (storedtypes.go).
// All keys are hashes of content and settings; none holds a file's time.
package load
