package gotype

import (
	"path"
	"strings"

	"github.com/evctl/evctl/lint/internal/note"
)

// Searches reports whether a [Describer] may look up type names in a library's package, such as kafka.Message.
// The loader must then provide all declarations of that package, even if the analysed code imports it only indirectly.
// isClient reports whether an import path is the client library of a broker.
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
