// Package contract is internal to evctl: it holds the rules that report an unreadable
// contract or a broken reference in a contract. Each rule has one file. Start with [All].
// The judging is in package contracts.
package contract

//go:generate go run ../../../internal/devtools/rulegen
