package gotype

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/note"
)

// This file recognises the calls that read bytes without decoding them: HTTP responses, logs, hashes and measures.

// readerKind returns Answers for a call that writes an HTTP response, Spends for a call that only
// logs, hashes, validates or measures its arguments, and "" for any other call.
func (d *Describer) readerKind(call *ast.CallExpr, callee *types.Func) string {
	if len(call.Args) == 0 {
		return ""
	}
	importPath := callee.Pkg().Path()
	owner := d.ownerOf(call, callee)
	switch {
	case writesResponses(owner):
		return Answers
	case isNamedLikeLogger(callee.Name()), logsOrHashes(owner):
		return Spends
	case importPath == note.EnvelopePackage, importPath == inboxPackage:
		return Spends
	case d.isStandard(importPath) && isMeasure(d.typeOf(call)):
		return Spends
	}
	return ""
}

// ownerOf returns the key of a method call's receiver type, or the import path of a function.
func (d *Describer) ownerOf(call *ast.CallExpr, callee *types.Func) string {
	selector, isSelector := ast.Unparen(call.Fun).(*ast.SelectorExpr)
	if isSelector && d.Info.Selections[selector] != nil {
		return lineage.TypeKey(d.typeOf(selector.X))
	}
	return callee.Pkg().Path()
}

func writesResponses(owner string) bool {
	return owner == "net/http.ResponseWriter" || containsAny(owner, "gin-gonic/gin", "labstack/echo", "gofiber/fiber")
}

func isNamedLikeLogger(function string) bool {
	return hasAnyPrefix(strings.ToLower(function), "debug", "info", "warn", "error", "fatal", "panic", "print", "trace", "log")
}

func logsOrHashes(owner string) bool {
	if containsAny(owner, "zerolog", "logrus") {
		return true
	}
	return hasAnyPrefix(strings.ToLower(owner), "fmt", "errors", "hash", "crypto/sha", "crypto/md5", "log", "go.uber.org/zap", "go.opentelemetry.io")
}

// isMeasure reports whether a result cannot hold the content of an argument, like that of bytes.Contains.
func isMeasure(result types.Type) bool {
	basic, isBasic := result.(*types.Basic)
	return isBasic && basic.Kind() != types.String
}

func containsAny(text string, words ...string) bool {
	return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(text, word) })
}

func hasAnyPrefix(text string, prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(text, prefix) })
}
