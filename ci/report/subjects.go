package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/output/escape"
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
	listedIn []*section      // the other sections that show a problem of this subject
	table    changeTable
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
			if importer != nil && importer != s && !slices.Contains(importer.listedIn, s) {
				importer.listedIn = append(importer.listedIn, s)
			}
		}
	}
	if len(other.problems) > 0 {
		sections = append(sections, other)
	}
	slices.SortStableFunc(sections, func(a, b *section) int {
		return cmp.Or(cmp.Compare(a.standing, b.standing), cmp.Compare(len(b.problems), len(a.problems)))
	})
	for _, s := range sections {
		if s.Kind == Changed {
			s.table = s.unstatedChanges()
		}
	}
	listSharedChangesOnce(sections)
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
		s.writeChanges(&changes, style, room/2)
	}
	if len(s.listedIn) > 0 {
		fmt.Fprintf(&b, "The findings that it shares are under %s.\n\n", alike.Names(s.listedIn, (*section).name, style.Verbose))
	}
	markdownFindings(&b, s.problems, style, room-b.Len()-changes.Len())
	return b.String() + changes.String()
}
