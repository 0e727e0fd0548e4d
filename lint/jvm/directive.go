package jvm

import (
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/jvm/internal/project"
	"github.com/evctl/evctl/lint/link"
	"github.com/evctl/evctl/lint/rules"
)

// This file reads the //evctl: comments of the sources, and reports their misuse.

// directives returns the directives of the analysed sources in Go's form. Formatters
// put a space after the slashes, so that is allowed, and so is a block comment. Both of these
// comments give the text "//evctl:ignore …":
//
//	// evctl:ignore …
//	/* evctl:ignore … */
func directives(sources []*project.Source) (all []effects.Directive) {
	for _, s := range sources {
		if isAnalysed := s.State == project.Fresh; !isAnalysed {
			continue
		}
		for _, c := range s.Comments {
			if text := directiveText(c); text != "" {
				at := evctl.Position{File: s.File, Line: c.Line, Column: c.Column}
				all = append(all, effects.Directive{Pos: at, Text: text, Last: c.Last, OnType: c.Class != ""})
			}
		}
	}
	return all
}

var directivePattern = regexp.MustCompile(`(?s)^/[/*]+\s*(evctl:\w.*?)(\*/)?$`)

// directiveText returns a comment as a directive of Go, or "" if the comment is no directive.
func directiveText(c project.Comment) string {
	if m := directivePattern.FindStringSubmatch(c.Text); m != nil {
		return "//" + strings.TrimSpace(m[1])
	}
	return ""
}

// directiveFaults reports the directives that are wrong or unused. It must follow ApplyIgnores.
func (j *judge) directiveFaults() (found []evctl.Finding) {
	var ignores link.Program
	for _, d := range j.Program.Directives {
		verb, words := d.Verb()
		if verb == "event" && slices.Contains(words, "consumer") {
			f := rules.BadDirective.At(d.Pos, "the types of consumers are not compared in Java and Kotlin")
			f.Key, f.Remedy, f.Confidence = verb, "remove the directive", link.High.String()
			found = append(found, f)
			continue
		}
		if verb == "ignore" || verb == "event" {
			ignores.Directives = append(ignores.Directives, d)
			continue
		}
		f := rules.BadDirective.At(d.Pos, "//evctl:%s has no effect in Java and Kotlin, which have only //evctl:ignore and //evctl:event", verb)
		f.Key, f.Remedy, f.Confidence = verb, "declare what a method does in lint.sinks", link.High.String()
		found = append(found, f)
	}
	// The two checks of Go directives run on a program that holds only these directives.
	checks := rules.Checks() // in the order of rules.All
	for i, rule := range rules.All() {
		if rule.ID == rules.BadDirective.ID || rule.ID == rules.UnusedIgnore.ID {
			checks[i](&ignores, func(f evctl.Finding, confidence link.Confidence) {
				f.Confidence = confidence.String()
				found = append(found, f)
			})
		}
	}
	return found
}
