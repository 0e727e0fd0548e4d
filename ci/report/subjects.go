package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/output/escape"
	textfmt "github.com/evctl/evctl/internal/text"
	"github.com/evctl/evctl/internal/text/alike"
)

// A SubjectChange is what a change does to one subject.
type SubjectChange struct {
	Subject  string
	Kind     ChangeKind
	Mode     evctl.Mode
	Versions []*Changelog // if Kind is Changed: one for each new or edited version
	Imports  []string     // the changed files that the subject refers to
}

// A standing is what a subject's findings amount to. The gravest is the lowest.
type standing int

const (
	broken standing = iota
	faulty
	acceptedBreak
	waivedBreak
	warned
	clean
)

func standingOf(findings []evctl.Finding) standing {
	gravest := clean
	for _, f := range findings {
		isError := f.Severity == evctl.Error
		isBreak := isError && f.Digest != "" && f.Rule != "compat/undecided"
		switch {
		case announced(f):
			gravest = min(gravest, acceptedBreak)
		case isOfEarlierChange(f):
		case f.Waived():
			gravest = min(gravest, waivedBreak)
		case isBreak:
			gravest = broken
		case isError:
			gravest = min(gravest, faulty)
		case f.Severity == evctl.Warning:
			gravest = min(gravest, warned)
		}
	}
	return gravest
}

// A section is a changed subject, or else all problems that belong to none.
type section struct {
	SubjectChange
	standing standing
	problems []problem
	stated   []evctl.Finding // the subject's findings that any section shows
	listedIn []string        // the names of the other sections that show a problem of this subject
}

// sectionsOf sorts the problems under the changed subjects, gravest first. A problem that many
// subjects have appears once, and counts for the standing of each.
func sectionsOf(r *Report, problems []problem) []*section {
	findings := map[string][]evctl.Finding{}
	for _, f := range r.Findings {
		findings[schemaSubject(f)] = append(findings[schemaSubject(f)], f)
	}
	var sections []*section
	bySubject := map[string]*section{}
	for _, c := range r.Subjects {
		bySubject[c.Subject] = &section{SubjectChange: c, standing: standingOf(findings[c.Subject])}
		sections = append(sections, bySubject[c.Subject])
	}
	other := &section{standing: clean}
	for _, p := range problems {
		s := cmp.Or(bySubject[schemaSubject(p.Finding)], other)
		s.problems = append(s.problems, p)
		s.standing = min(s.standing, standingOf(p.findings()))
		for _, f := range p.findings() {
			importer := bySubject[schemaSubject(f)]
			if importer != nil {
				importer.stated = append(importer.stated, f)
			}
			if importer != nil && importer != s && !slices.Contains(importer.listedIn, s.name()) {
				importer.listedIn = append(importer.listedIn, s.name())
			}
		}
	}
	if len(other.problems) > 0 {
		sections = append(sections, other)
	}
	slices.SortStableFunc(sections, func(a, b *section) int {
		return cmp.Or(cmp.Compare(a.standing, b.standing), cmp.Compare(len(b.problems), len(a.problems)))
	})
	return sections
}

// schemaSubject returns "" for a finding about a service or code, whose subject is another kind of name.
func schemaSubject(f evctl.Finding) string {
	if slices.Contains([]string{"parse", "schema", "compat", "registry"}, family(f)) {
		return f.Subject
	}
	return ""
}

// name returns the section's name in Markdown.
func (s *section) name() string {
	if s.Subject == "" {
		return "Other findings"
	}
	return escape.Code(s.Subject)
}

func (s *section) heading() string {
	name := s.name()
	if s.Subject == "" {
		return name
	}
	if s.Kind != Changed {
		name += " (" + string(s.Kind) + ")"
	}
	switch {
	case s.standing == broken:
		return "❌ " + name + ": breaking"
	case s.standing == faulty:
		return "❌ " + name + ": has errors"
	case s.standing == acceptedBreak:
		return "⚠️ " + name + ": accepted break"
	case s.standing == waivedBreak:
		return "⚠️ " + name + ": passes by an exception"
	case s.standing == warned:
		return "⚠️ " + name + ": has warnings"
	case s.Kind != Changed:
		return "✅ " + name
	}
	return "✅ " + name + ": passes under " + escape.Markdown(s.Mode.String())
}

// markdown writes the section in about room bytes.
func (s *section) markdown(style Style, room int) string {
	var b strings.Builder
	fmt.Fprintf(&b, "#### %s\n\n", s.heading())
	var changes strings.Builder
	if s.Kind == Changed {
		s.writeChanges(&changes, room/2)
	}
	if len(s.listedIn) > 0 {
		fmt.Fprintf(&b, "The findings that it shares are under %s.\n\n", alike.Names(s.listedIn, func(name string) string { return name }, style.Verbose))
	}
	markdownFindings(&b, s.problems, style, room-b.Len()-changes.Len())
	return b.String() + changes.String()
}

// maxChanges is how many changes of one subject Markdown lists.
const maxChanges = 30

// writeChanges writes a table of the changes that no finding states, the breaking ones first.
func (s *section) writeChanges(b *strings.Builder, room int) {
	all := Changelog{}
	isInvalid := false
	for _, log := range s.Versions {
		all.Changes = append(all.Changes, log.Changes...)
		all.Elsewhere = append(all.Elsewhere, log.Elsewhere...)
		isInvalid = isInvalid || worse(log.Backward, log.Forward) == evctl.Invalid
	}
	if isInvalid {
		b.WriteString("The changes cannot be listed, because a version does not load.\n\n")
		return
	}
	if len(s.Imports) > 0 {
		fmt.Fprintf(b, "Changed files that it refers to: %s\n\n", escape.Markdown(cut(strings.Join(s.Imports, ", "))))
	} else if len(all.Changes) == 0 {
		b.WriteString("Its fields are unchanged.\n\n")
	}
	total := len(all.Changes)
	all.Changes = slices.DeleteFunc(all.Changes, func(c Change) bool { return slices.ContainsFunc(s.stated, c.isStatedBy) })
	switch n := len(all.Changes); {
	case n == 0:
	case n == total:
		writeChangeTable(b, &all, room)
	default:
		fmt.Fprintf(b, "<details><summary>%s</summary>\n\n", textfmt.Count(n, "other change", "other changes"))
		writeChangeTable(b, &all, room)
		b.WriteString("</details>\n\n")
	}
}

func writeChangeTable(b *strings.Builder, all *Changelog, room int) {
	b.WriteString("| change | against the previous version |\n|---|---|\n")
	breaking, rest := all.parts()
	for i, c := range append(breaking, rest...) {
		effect := cmp.Or(c.effect(len(all.Elsewhere) == 0), "may be part of a break")
		row := fmt.Sprintf("| %s | %s |\n", escape.Markdown(cut(c.Summary)), effect)
		if i == maxChanges || b.Len()+len(row) > room {
			fmt.Fprintf(b, "| … and %d more, which `evctl diff BRANCH` lists | |\n", len(all.Changes)-i)
			break
		}
		b.WriteString(row)
	}
	b.WriteString("\n")
}
