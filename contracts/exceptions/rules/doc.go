// Package rules is internal to evctl: it holds the rules that report an exception which is
// void or needs attention. Each rule has one file. Start with [All]. The judging is in
// package exceptions.
package rules

//go:generate go run ../../../internal/devtools/rulegen
