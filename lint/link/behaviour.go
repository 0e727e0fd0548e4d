package link

import (
	"slices"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
)

// This file decides by behaviour where a name or a library function alone
// would mislead.

// sms is the effect of sending a text message to a phone, which is no event.
const sms catalog.Effect = "sms"

// maxLookups bounds the calls followed to classify a message or a type.
const maxLookups = 4

// isSMS reports whether a message is always addressed to a phone.
func (p *Program) isSMS(v effects.Value, in *Func, depth int) bool {
	if v.Of != "" {
		in = p.enclosing(v.Of, in)
	}
	switch {
	case len(v.Parts) > 0 && v.Parts[0].Text == note.Phone:
		return true
	case in == nil || depth == maxLookups:
		return false
	case v.Kind == effects.Param:
		return every(p.origins.callers[in], func(s *Site) bool { return v.Index < len(s.Args) && p.isSMS(s.Args[v.Index], s.In, depth+1) })
	case v.Kind == effects.Result && v.Index < len(in.Sites):
		return every(in.Sites[v.Index].Targets, func(t Target) bool {
			return every(t.Returns, func(r effects.Value) bool {
				return r.Kind == effects.Unknown && len(r.Parts) == 0 || p.isSMS(r, t.Func, depth+1)
			})
		})
	}
	return false
}

// isDouble reports whether a type is named like a test double and neither
// publishes nor writes.
func (p *Program) isDouble(t *effects.Type) bool {
	if !t.Double {
		return false
	}
	visited := map[string]bool{}
	return !slices.ContainsFunc(t.Methods, func(m effects.Method) bool { return p.reachesSink(m.Func, visited) })
}

func (p *Program) reachesSink(key string, visited map[string]bool) bool {
	f := p.declared[key]
	if f == nil || visited[key] {
		return false
	}
	visited[key] = true
	return slices.ContainsFunc(f.Sites, func(s effects.Site) bool {
		return s.Has(catalog.Publish) || s.Has(catalog.Write) || s.Has(catalog.Query) || p.reachesSink(s.Func, visited)
	})
}

// reachesBroker reports whether a publish is known to reach a broker, whatever
// its receiver is called.
func (s *Site) reachesBroker() bool {
	if !s.Shape {
		return len(s.Func) > 1 && s.Func[1] == '*' // a method of a library's concrete client
	}
	return slices.ContainsFunc(s.Targets, func(t Target) bool { return t.does(catalog.Publish) })
}

// givenOutbox reports whether every value that an interface call is given writes
// to an outbox and does not publish.
func (s *Site) givenOutbox() bool {
	return s.given != nil && every(s.Targets, func(t Target) bool { return t.does(catalog.Outbox) && !t.does(catalog.Publish) })
}

// precedes reports whether one effect runs before another on a successful path.
func precedes(a, b *Effect) bool {
	return Together(a, b) && (a.Site == b.Site || b.Site.Turn.Has(a.Site.Index))
}

// eagerRow returns the outbox row that a transaction committed before a publish, or
// nil. A relay then delivers what the publish loses.
func (f *Func) eagerRow(publish *Effect) *Effect {
	for _, e := range f.siteEffects(catalog.Outbox) {
		if e.commitsRow() && !publish.InTx && !publish.Site.InTx && Together(e, publish) && (e.Site == publish.Site || publish.Site.Before.Has(e.Site.Index)) {
			return e
		}
	}
	return nil
}

// commitsRow reports whether an effect adds an outbox row in a transaction.
func (e *Effect) commitsRow() bool {
	return e.Kind == catalog.Outbox && e.InTx && e.Verb != sqltext.Update && e.Verb != sqltext.Delete
}
