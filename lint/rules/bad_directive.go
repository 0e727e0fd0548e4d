package rules

import (
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/text/suggest"
	"github.com/evctl/evctl/lint/internal/gotype"
	"github.com/evctl/evctl/lint/link"
)

// BadDirective reports a comment that looks like a directive and has no effect.
var BadDirective = evctl.Rule{
	ID:       "lint/bad-directive",
	Severity: evctl.Error,
	Doc: `An evctl directive is misspelled, incomplete or misplaced, and has no effect.

` + "`//evctl:ignore RULE EX-…`" + ` names the exception for a finding, and ` + "`//evctl:ignore RULE REASON`" + ` says why it is harmless.
` + "`//evctl:publish`" + `, ` + "`//evctl:outbox`" + ` and ` + "`//evctl:store`" + ` go
in the doc comment of a function or an interface method and declare what a call to it does. ` + "`" + gotype.Usage + "`" + `
goes in the doc comment of a type, and must name a schema of the repository. An invalid directive looks
as if it works: an unrecognized publisher hides every dual write that uses it.

Correct the directive as the message says. Like all Go directives, it has no space after the slashes.
Python has only ` + "`# evctl:ignore`" + `.`,
}

func checkBadDirective(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	for _, d := range p.Directives {
		message, remedy := directiveFault(d)
		if message == "" {
			continue
		}
		f := BadDirective.At(d.Pos, "%s", message)
		f.Key, f.Remedy = strings.TrimLeft(d.Text, "/* \t"), remedy
		report(f, link.High)
	}
}

// verbs are the names of the directives, which follow "//evctl:".
var verbs = [...]string{"ignore", "publish", "outbox", "store", "event"}

// directiveFault returns the mistake in a directive and its remedy. Both are empty for a correct directive.
func directiveFault(d *link.Directive) (message, remedy string) {
	verb, words := d.Verb()
	wantVerb := "want one of " + strings.Join(verbs[:], ", ")
	switch {
	case d.IsComment():
		firstLine, _, _ := strings.Cut(d.Text, "\n")
		corrected := strings.TrimSpace("//evctl:" + verb + " " + strings.Join(words, " "))
		return fmt.Sprintf("%q is an ordinary comment: a directive must begin with //evctl:", firstLine), "write " + corrected
	case verb == "":
		return "//evctl: has no directive name: " + wantVerb, "write the directive name directly after the colon"
	case !slices.Contains(verbs[:], verb):
		return fmt.Sprintf("unknown directive %q%s", "//evctl:"+verb, suggest.Hint(verb, verbs[:])), wantVerb
	case verb == "ignore":
		return ignoreFault(d)
	case verb == "event":
		return eventFault(d)
	case !d.Declares:
		return fmt.Sprintf("//evctl:%s is not in the doc comment of a function or an interface method", verb),
			"move the directive into the doc comment of the function or method"
	}
	return "", ""
}

// eventFault is directiveFault for //evctl:event.
func eventFault(d *link.Directive) (message, remedy string) {
	_, words := d.Verb()
	if _, err := gotype.ParseDirective(strings.Join(words, " ")); err != nil {
		return "//evctl:event " + err.Error(), "write " + gotype.Usage
	}
	if !d.OnType {
		return "//evctl:event is not in the doc comment of a type", "move the directive into the doc comment of the payload's type"
	}
	return "", ""
}

// ignoreFault is directiveFault for //evctl:ignore.
func ignoreFault(d *link.Directive) (message, remedy string) {
	const usage = "write //evctl:ignore RULE, and then a reason or the id of an exception"
	var known []string
	for _, r := range All() {
		known = append(known, r.ID)
	}
	rule, exception := d.Ignores()
	switch {
	case rule == "":
		return "//evctl:ignore names no rule", usage
	case slices.Contains(known, "lint/"+rule):
		return fmt.Sprintf("//evctl:ignore names the unknown rule %q: did you mean %q?", rule, "lint/"+rule), usage
	case strings.HasPrefix(rule, "rfc/"):
		return "//evctl:ignore cannot ignore " + rule + ", a rule of the standard", "remove the comment, and request the exception that evctl check prints for " + rule
	case !slices.Contains(known, rule):
		return fmt.Sprintf("//evctl:ignore names the unknown rule %q%s", rule, suggest.Hint(rule, known)), usage
	case exception == "" && d.Reason() == "":
		return "//evctl:ignore " + rule + " has no reason and names no exception", usage
	}
	return "", ""
}
