package link

import (
	"cmp"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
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
//
// A publish also keeps a directive from the other side of the commit, or from the helper that runs its closure.
// Finding.Former then has the reason too, so that the gate can refuse that reason to a new call.
func (p *Program) ApplyIgnores(f *evctl.Finding) {
	p.applyDirectives(f, func(d *Directive, rule string) bool { return rule == f.Rule && d.covers(f.Position) })
	opposite := codefacts.OppositeRule(f.Rule)
	if opposite == "" || f.Exempt != "" || f.Ignore != nil {
		return
	}
	p.applyDirectives(f, func(d *Directive, rule string) bool {
		if rule == opposite && d.covers(f.Position) {
			standsAtCall := f.Position.Line <= d.Pos.Line+1
			return standsAtCall || rule == f.FormerRule
		}
		return rule == f.Rule && f.Former != nil && d.covers(f.Former.Position)
	})
	if f.Ignore != nil {
		f.Former = cmp.Or(f.Former, &evctl.Finding{Rule: f.Rule, Path: f.Path, Key: f.Key})
		f.Former.Ignore = f.Ignore
	}
}

// applyDirectives applies the directives that pass a test. The test gets the rule that the directive ignores.
func (p *Program) applyDirectives(f *evctl.Finding, applies func(d *Directive, rule string) bool) {
	f.Exempt, f.Ignore = "", nil
	for _, d := range p.Directives {
		rule, exception := d.Ignores()
		if !applies(d, rule) {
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
