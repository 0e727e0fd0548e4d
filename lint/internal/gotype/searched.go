package gotype

import (
	"path"
	"strings"

	"github.com/evctl/evctl/lint/internal/note"
)

// Searches reports whether a [Describer] looks up names in a library's package, even without a direct import.
// The loader must provide all declarations of such a package. isClient tests for the client of a broker.
func Searches(importPath string, isClient func(importPath string) bool) bool {
	return importPath == note.EnvelopePackage || mayDeclareMessages(importPath, isClient)
}

// mayDeclareMessages reports whether a package may declare the messages of a broker.
// Some clients declare messages in a subpackage or an internal one.
func mayDeclareMessages(importPath string, isClient func(importPath string) bool) bool {
	isOutbox := importPath == note.LibraryPackage+"/outbox"
	public := strings.Replace(importPath, "/internal/", "/", 1)
	return isOutbox || isClient(importPath) || isClient(path.Dir(importPath)) || isClient(public)
}
