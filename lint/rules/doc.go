// Package rules is internal to evctl: it holds the rules for code that writes state and
// publishes events. Each rule has one file with its check, and an archive as its test.
// Package lint runs the checks; [All] lists the rules for explain, the pages and the
// reports, and [Checks] lists their checks. The files shared_….go hold the code that several rules use.
//
// The checks read the linked program of package link, in these terms:
//
//   - A site is a call site. An effect is something that the call leads to, such as a write or a publish.
//     Effect.Next is the same effect one call deeper, and Effect.At is the library call that ends this call chain.
//     Effect.Described is that call with the catalogue's notes and roles, which At lacks for a call through an interface.
//     Effect.Sink is the library function's name for messages, and Effect.Through lists the callees on the chain.
//     Effect.Arg is -1 for an effect of the callee, and otherwise the index of the callback that has the effect.
//   - b.Before.Has(a.Index) means that site a may have run, without failing, before site b.
//     b.Turn.Has(a.Index) also requires the same loop iteration. Site.Arms are the error branches around a site.
//   - A lasting effect changes state outside the process. A consumer's work is its lasting effects for one message.
//   - A key is an idempotency key, except in the rules about locks and in Finding.Key.
//   - A finding says that a call is unsafe. An answer (link.Answer) says that a call is safe or undecided.
//   - Finding.Path is no file name. It names what the finding is about, usually the Effect.Sink or a table.
//   - A role is the meaning that the catalogue gives an argument: Site.Roles[catalog.SQL] is the text of a query.
//   - pavedroad is evctl's library of an outbox, an inbox and an idempotency middleware.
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
