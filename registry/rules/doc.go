// Package rules is internal to evctl: it holds the registry/ rules. Each rule has one
// file, and an archive in testdata. Call [All] for the list. The rules are values; the
// code that reports them is in registry, registry/dir and registry/confluent.
package rules

//go:generate go run ../../internal/devtools/rulegen
