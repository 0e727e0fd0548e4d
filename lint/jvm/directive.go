package jvm

import (
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/judge"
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

// directiveFaults reports the directives that are wrong or unused. It must follow Conclude.
func (j *jvmJudge) directiveFaults() (found []evctl.Finding) {
	var supported []*link.Directive
	for _, d := range j.Program.Directives {
		verb, words := d.Verb()
		if verb == "event" && slices.Contains(words, "consumer") {
			f := rules.BadDirective.At(d.Pos, "the types of consumers are not compared in Java and Kotlin")
			f.Key, f.Remedy, f.Confidence = verb, "remove the directive", link.High.String()
			found = append(found, f)
			continue
		}
		if verb == "ignore" || verb == "event" {
			supported = append(supported, d)
			continue
		}
		f := rules.BadDirective.At(d.Pos, "//evctl:%s has no effect in Java and Kotlin, which have only //evctl:ignore and //evctl:event", verb)
		f.Key, f.Remedy, f.Confidence = verb, "declare what a method does in lint.sinks", link.High.String()
		found = append(found, f)
	}
	return append(found, judge.CheckDirectives(supported)...)
}
