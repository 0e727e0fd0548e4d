package link

import (
	"cmp"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/valueflow"
)

// Announces returns what a function publishes, or may, that could tell of another function's
// write: not instead of that write, and not as a callee's answer to a write of its own.
func (f *Func) Announces() []*Effect {
	return slices.DeleteFunc(f.publishes(), func(e *Effect) bool {
		return e.Apart || e.Site.replacesHandler() || e.Next != nil && e.Next.Told
	})
}

// replacesHandler reports whether a site of a middleware runs only if the handler fails or does not run.
func (s *Site) replacesHandler() bool {
	f, after := s.In, false
	for _, next := range f.Sites {
		if next.callsHandler() && s.failed.Has(next.Index) {
			return s.path() == onFailure
		}
		after = after || next.callsHandler() && s.Turn.Has(next.Index)
	}
	switch {
	case !f.Request.Takes:
		return s.path() == onFailure
	case after:
		return false
	case slices.ContainsFunc(f.Params, needsAbort):
		return f.abortsAt(f.Body, s)
	}
	return s.path() == onFailure
}

func (s *Site) callsHandler() bool {
	return s.Notes[note.Next] != "" || s.Site.Has(catalog.Handler) || s.Called.Kind == effects.Param
}

// needsAbort reports whether a parameter is the context of a router that runs the next handler after a middleware returns.
func needsAbort(p effects.Parameter) bool {
	return strings.HasSuffix(p.Type, "/gin.Context") || strings.HasSuffix(p.Type, "/app.RequestContext")
}

// abortsAt reports whether a call that aborts the request stands in the block of a site, or earlier in a block around it.
func (f *Func) abortsAt(steps []effects.Step, s *Site) bool {
	for _, step := range steps {
		switch {
		case step.Op == effects.Do && step.Site == s.Index:
			return f.aborts(steps, 0)
		case f.aborts([]effects.Step{step}, 0) && s.Turn.Has(step.Site) && holds(steps, s),
			f.abortsAt(step.Steps, s), slices.ContainsFunc(step.Arms, func(arm effects.Arm) bool { return f.abortsAt(arm.Steps, s) }):
			return true
		}
	}
	return false
}

// aborts reports whether one of some steps aborts the request, itself or in a helper, outside any branch.
func (f *Func) aborts(steps []effects.Step, depth int) bool {
	return depth < maxLookups && slices.ContainsFunc(steps, func(step effects.Step) bool {
		return step.Op == effects.Do && (f.Sites[step.Site].Notes[note.Abort] != "" ||
			every(f.Sites[step.Site].Targets, func(t Target) bool { return t.Request.Takes && t.aborts(t.Body, depth+1) }))
	})
}

// holds reports whether a site is among some steps, at any depth.
func holds(steps []effects.Step, s *Site) bool {
	return slices.ContainsFunc(steps, func(step effects.Step) bool {
		return step.Op == effects.Do && step.Site == s.Index || holds(step.Steps, s) ||
			slices.ContainsFunc(step.Arms, func(arm effects.Arm) bool { return holds(arm.Steps, s) })
	})
}

// path says whether a site handles a failure, or the function goes on from it.
func (s *Site) path() path {
	goesOn := func(next *Site) bool {
		return len(next.Arms) == 0 && next.How != effects.Deferred && next.Turn.Has(s.Index)
	}
	if len(s.Arms) == 0 || slices.ContainsFunc(s.In.Sites, goesOn) && !s.followsFailedEffect() {
		return common
	}
	return onFailure
}

// Wrap records that a middleware stands around the handler of a route. What the one publishes
// meets what the other writes, in the handler, so that each has its own answer. With a doubt,
// which says why the middleware may publish nothing here, the pair is undecided at worst.
func (p *Program) Wrap(middleware, handler *Func, route evctl.Position, doubt string) {
	publishes := middleware.Announces()
	if len(publishes) == 0 || handler.Dependency || slices.ContainsFunc(p.meets, func(m Meet) bool {
		return m.Func == handler && m.middleware == middleware || m.Func == middleware && m.Write != nil && m.Write.Next != nil && m.Write.Next.Site.In == handler
	}) {
		return
	}
	if usual := slices.DeleteFunc(slices.Clone(publishes), func(e *Effect) bool { return e.Site.path() == onFailure }); len(usual) > 0 {
		publishes = usual
	} else {
		doubt = "it publishes after a failure that does not stop the handler"
	}
	inner := slices.MaxFunc(publishes, func(a, b *Effect) int { return int(a.Confidence - b.Confidence) })
	publish := *inner
	publish.Next, publish.Confidence = inner, min(inner.Confidence, Medium)
	pair := pairing{Func: handler, publish: &publish}
	writes := slices.DeleteFunc(handler.writes(), func(e *Effect) bool { return e.Apart })
	if i := slices.IndexFunc(writes, (*Effect).commitsRow); i >= 0 {
		pair.eager = writes[i]
	}
	var v verdict
	for _, e := range writes {
		publish.Site = e.Site
		v = v.or(pair.written(e, e.Site.path()))
	}
	if v.write == nil {
		return
	}
	publish.Site = v.write.Site
	if v.grade == unsafe && doubt != "" {
		v = v.write.say(undecided, "the middleware may not announce %s: "+doubt)
	}
	if v = pair.complete(v); v.grade == unsafe {
		p.meets = append(p.meets, Meet{Func: handler, Write: v.write, Publish: &publish, middleware: middleware, route: route})
	} else if v.grade != unrelated {
		p.Answers = append(p.Answers, v.answer(p.drained))
	}
}

// wrapHandlers pairs the middleware that the repository's own code applies.
func (p *Program) wrapHandlers() {
	for _, f := range slices.Concat(p.Funcs, p.Dependencies) {
		for _, s := range f.Sites {
			for _, handler := range s.indirect.wrapped {
				if handler != f && !handler.Wraps() {
					p.Wrap(f, handler, evctl.Position{}, "")
				}
			}
		}
	}
}

// wrapConsumers pairs the writes of a handler with what a consumer framework publishes after it.
func (p *Program) wrapConsumers() {
	for _, f := range slices.Concat(p.Funcs, p.Dependencies) {
		publishes := f.Announces()
		for _, s := range f.Sites {
			if !slices.ContainsFunc(publishes, func(e *Effect) bool { return !e.Told && !e.relayLike && e.Site.Turn.Has(s.Index) }) {
				continue
			}
			for _, handler := range p.handlersAt(s) {
				if handler != f {
					p.Wrap(f, handler, evctl.Position{}, f.Display()+" calls the handler and then publishes, perhaps its result")
				}
			}
		}
	}
}

// handlersAt returns the functions that a framework calls at a site, if no caller
// of the framework gets to see their writes beside its publishes.
func (p *Program) handlersAt(s *Site) (out []*Func) {
	f, v := s.In, s.Called
	switch {
	case len(s.indirect.wrapped) > 0:
	case v.Kind == effects.Param && (f.Outer != "" && len(f.Callers) == 0 || f.does(catalog.Fetch) || s.lifetime() > finite):
		return p.put(valueflow.Param(cmp.Or(v.Of, f.Key), v.Index), f)
	case f.Dependency && (v.Kind != effects.Unknown || hasWord(methodName(s.Method), "handle", "process", "consume")):
		for _, t := range s.Targets {
			out = append(out, t.Func)
		}
	}
	return out
}
