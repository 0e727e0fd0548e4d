// Package rules is internal to evctl: it holds the rules for code that writes state and
// publishes events. Each rule has one file with its check, and an archive as its test.
// Package lint runs the checks; [All] lists the rules for explain, the pages and the
// reports, and [Checks] lists their checks. The files shared_….go hold the code that several rules use.
package rules

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/link"
)

//go:generate go run ../../internal/devtools/rulegen

// A Check reports the findings of one rule in a program, each with its confidence.
// It reports each place once, in any order.
type Check func(p *link.Program, report func(evctl.Finding, link.Confidence))

// Checks returns the check of each rule of All, in the same order.
func Checks() []Check { return checks() }

type check = Check
