// Package rules is internal to evctl: it holds the compat/ rules, which report how a new
// version breaks the readers and writers of other versions. One file a rule; its archive
// in testdata is its test and the example on its page. Call [All] for the list; package
// compat judges by them.
package rules

//go:generate go run ../../internal/devtools/rulegen
