package link

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/catalog"
)

// Announces returns what a function publishes that could tell of another function's
// write: not on an error path, and not as a callee's answer to a write of its own.
func (f *Func) Announces() []*Effect {
	return slices.DeleteFunc(f.siteEffects(catalog.Publish), func(e *Effect) bool {
		return e.Apart || len(e.Site.Arms) > 0 || e.Next != nil && e.Next.Told
	})
}

// Changes returns the surest write of state that a handler does when nothing fails, or nil.
func (f *Func) Changes() (write *Effect) {
	for _, s := range f.Sites {
		for _, e := range s.Effects {
			if e.IsWrite() && !isGuard(e.Table) && !e.Apart && len(s.Arms) == 0 && (write == nil || e.Confidence > write.Confidence) {
				write = e
			}
		}
	}
	return write
}

// Wrap records that a middleware stands around the handler of a route. What the one
// publishes meets what the other writes, in the handler, so that each has its own meet.
func (p *Program) Wrap(middleware, handler *Func, route evctl.Position) {
	write, publishes := handler.Changes(), middleware.Announces()
	if write == nil || len(publishes) == 0 || handler.Dependency || slices.ContainsFunc(p.meets, func(m Meet) bool {
		return m.Func == handler && m.middleware == middleware || m.Func == middleware && m.Write != nil && m.Write.Next != nil && m.Write.Next.Site.In == handler
	}) {
		return
	}
	inner := slices.MaxFunc(publishes, func(a, b *Effect) int { return int(a.Confidence - b.Confidence) })
	publish := *inner
	publish.Site, publish.Next, publish.Confidence = write.Site, inner, min(inner.Confidence, Medium)
	p.meets = append(p.meets, Meet{Func: handler, Write: write, Publish: &publish, middleware: middleware, route: route})
}

// wrapHandlers pairs the middleware that the repository's own code applies.
func (p *Program) wrapHandlers() {
	for _, f := range slices.Concat(p.Funcs, p.Dependencies) {
		for _, s := range f.Sites {
			for _, handler := range s.indirect.wrapped {
				if handler != f && !handler.Wraps() {
					p.Wrap(f, handler, evctl.Position{})
				}
			}
		}
	}
}
