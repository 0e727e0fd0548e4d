// Package gaterules holds the rules of the registry/ family that are not part of the
// released Go API. The tests of package ci run their archives, which need git.
package gaterules

//go:generate go run ../devtools/rulegen
