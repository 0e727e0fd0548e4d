// Package rules defines the rules for events and event streams, one per file, each
// tested by an archive in testdata. Package envelope performs the checks. [All] lists
// the rules.
package rules

//go:generate go run ../../internal/devtools/rulegen
