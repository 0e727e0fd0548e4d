// Package parse is internal to evctl: it holds the parse/ rules, which report why a text
// is not a schema. Call All for the list; package compat reports them.
package parse

//go:generate go run ../../../internal/devtools/rulegen
