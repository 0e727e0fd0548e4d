// Package contract holds the rules of the contract/ family that are not part of the
// released Go API. The tests of package ci run their archives, which need git.
package contract

//go:generate go run ../../devtools/rulegen
