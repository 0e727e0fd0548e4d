// Package schema is internal to evctl: it holds the schema/ rules, which report likely
// mistakes in one schema, regardless of earlier versions. Call All for the list; package
// compat reports them for the new version.
package schema

//go:generate go run ../../../internal/devtools/rulegen
