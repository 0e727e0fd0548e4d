package link

import (
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
)

// A Directive is an //evctl: comment in the code.
type Directive struct {
	effects.Directive
	Used bool // the directive gives a finding its exception, or a reason to ignore it
}

func directivesOf(packages []*effects.Package) []*Directive {
	var directives []*Directive
	for _, pkg := range packages {
		for _, d := range pkg.Directives {
			directives = append(directives, &Directive{Directive: d})
		}
	}
	return directives
}

// covers reports whether a position lies in the lines to which the directive applies.
func (d *Directive) covers(pos evctl.Position) bool {
	return pos.File == d.Pos.File && d.Pos.Line <= pos.Line && pos.Line <= d.Last
}

// Exception returns the exception that a directive names for a finding, or "", and marks the directive as used.
func (p *Program) Exception(f evctl.Finding) string {
	p.ApplyIgnores(&f)
	return f.Exempt
}

// ApplyIgnores gives a finding the exception, or else the reason, that an //evctl:ignore
// directive names for it. It marks each such directive as used.
func (p *Program) ApplyIgnores(f *evctl.Finding) {
	f.Exempt, f.Ignore = "", nil
	for _, d := range p.Directives {
		if !d.covers(f.Position) {
			continue
		}
		rule, exception := d.Ignores()
		if rule != f.Rule {
			continue
		}
		if exception != "" {
			f.Exempt = exception
			d.Used = true
		} else if reason := d.Reason(); reason != "" {
			f.Ignore = &evctl.IgnoreState{Reason: reason}
			d.Used = true
		}
	}
	if f.Exempt != "" { // an exception also overrides the reason of another directive
		f.Ignore = nil
	}
}

// declaredEffect returns the effect that a directive such as //evctl:publish declares for a site.
// The directive stands on the interface method or on the callee.
func (d *declarations) declaredEffect(s *Site) (catalog.Effect, bool) {
	if s.Iface != nil {
		if iface := d.interfaces[s.Iface.Name]; iface != nil {
			return effectOfDirective(iface.Directives[methodName(s.Method)])
		}
	}
	for _, t := range s.callees() {
		for _, text := range t.Directive {
			if effect, ok := effectOfDirective(text); ok {
				return effect, true
			}
		}
	}
	return "", false
}

// effectOfDirective returns the effect that the first word of a directive names.
func effectOfDirective(text string) (catalog.Effect, bool) {
	verb, _, _ := strings.Cut(text, " ")
	if verb == "" {
		return "", false
	}
	effect, err := catalog.Directive(verb)
	return effect, err == nil
}
