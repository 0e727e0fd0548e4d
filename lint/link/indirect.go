package link

import (
	"cmp"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/valueflow"
)

// indirect is what a site causes to run without calling it.
type indirect struct {
	workers []worker // receive what the site sends
	tasks   []*Func  // are queued by the site
	wrapped []*Func  // may be the next handler, which the site calls in a middleware
}

// A receiver is a site that takes a value from a channel, in a declared function.
type receiver struct {
	key  string
	site int
}

// A worker is a receiver in a function of the program.
type worker struct {
	*Func
	site int
}

// channels returns the slots that the channel in a note may come from. Two sites
// use the same channel if they share a slot.
func (p *Program) channels(note string) []string {
	var out []string
	for slot := range strings.Lines(note) {
		out = append(out, p.reach(strings.TrimSuffix(slot, "\n")).slots...)
	}
	return out
}

func (p *Program) indexReceivers() {
	for _, key := range sortedKeys(p.declared) {
		sites := p.declared[key].Sites
		for i := range sites {
			for _, slot := range p.channels(sites[i].Notes[note.Receives]) {
				p.slots.receivers[slot] = append(p.slots.receivers[slot], receiver{key, i})
			}
		}
	}
}

// resolveIndirect finds the workers, tasks and wrapped handlers of a site.
func (p *Program) resolveIndirect(s *Site) {
	for _, slot := range p.channels(s.Notes[note.Sends]) {
		for _, r := range p.slots.receivers[slot] {
			if w := (worker{p.node(r.key, nil), r.site}); w.Func != nil && !slices.Contains(s.indirect.workers, w) {
				s.indirect.workers = append(s.indirect.workers, w)
			}
		}
	}
	if v := s.Roles[catalog.Value]; s.Site.Has(catalog.HandOff) && v.Kind == effects.FuncRef {
		s.indirect.tasks = p.functions(v, s.In)
	} else if maker := s.In.maker(v); s.Site.Has(catalog.HandOff) && maker != nil {
		s.indirect.tasks = p.returned(maker)
	}
	for i, arg := range s.Args {
		if (arg.Kind == effects.FuncRef || arg.Kind == effects.Result) && p.slots.tasks[valueflow.Param(cmp.Or(s.Method, s.Func), i)] {
			s.indirect.tasks = append(s.indirect.tasks, slices.DeleteFunc(p.functions(arg, s.In), func(f *Func) bool { return !p.isTask(f.Key) })...)
		}
	}
	if v := s.Called; v.Kind == effects.Param && v.Of != "" && p.returnsClosure(v.Of, s.In.Key) {
		s.indirect.wrapped = p.put(valueflow.Param(v.Of, v.Index), s.In)
	}
}

func (p *Program) returnsClosure(function, closure string) bool {
	return slices.ContainsFunc(p.into[valueflow.Result(function)], func(f effects.Flow) bool { return f.Func == closure })
}

// funcs returns the functions whose effects the site needs.
func (in indirect) funcs() []*Func {
	out := slices.Concat(in.tasks, in.wrapped)
	for _, w := range in.workers {
		out = append(out, w.Func)
	}
	return out
}

// fromIndirect adds the publishes of the workers and tasks of a site. In a
// middleware that publishes, it adds the writes of the wrapped handlers.
func (p *Program) fromIndirect(s *Site, add func(*Effect)) {
	inherit := func(inner *Effect, how effects.How, most Confidence) {
		e := *inner
		e.Next, e.Arg, e.How, e.Tx, e.SQL = inner, -1, how, effects.Value{}, effects.Value{}
		e.InTx, e.InLoop, e.Retried, e.handler, e.step, e.failing = false, false, false, nil, nil, anyEnding
		e.Confidence = min(e.Confidence, most)
		add(&e)
	}
	for _, task := range s.indirect.tasks {
		for _, e := range task.Effects {
			if e.Kind == catalog.Publish {
				inherit(e, effects.Later, Medium)
			}
		}
	}
	for _, w := range s.indirect.workers {
		if outermost(w.Key) == outermost(s.In.Key) {
			continue // the function sees the effects of its own goroutines
		}
		for _, e := range w.publishes() {
			if e.Site.Called.Kind == effects.Field {
				inherit(e, effects.Go, Low) // may be the job of another sender
			} else {
				inherit(e, effects.Go, Medium)
			}
		}
	}
	if len(s.indirect.wrapped) > 0 && s.In.does(catalog.Publish) {
		for _, next := range s.indirect.wrapped {
			for _, e := range next.Effects {
				if e.IsWrite() {
					inherit(e, effects.Now, Medium)
				}
			}
		}
	}
}

// publishes returns what a worker publishes after it has received a value, error
// paths aside. A worker that reads an outbox is a relay, and the value a wake-up.
func (w worker) publishes() []*Effect {
	if slices.ContainsFunc(w.Effects, func(e *Effect) bool {
		return e.Kind == catalog.Outbox || e.Kind == catalog.Read && isOutbox(e.Table)
	}) {
		return nil
	}
	return slices.DeleteFunc(w.siteEffects(catalog.Publish), func(e *Effect) bool {
		return !e.Site.Turn.Has(w.site) || len(e.Site.Arms) > len(w.Sites[w.site].Arms)
	})
}

// Wraps reports whether the function is a middleware that the program itself gives its handlers.
func (f *Func) Wraps() bool {
	return slices.ContainsFunc(f.Sites, func(s *Site) bool { return len(s.indirect.wrapped) > 0 })
}
