package link

import (
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
)

// indirectEffects returns the effects that a site inherits from its indirect calls: the publishes
// of tasks and workers and, in a middleware that publishes, the writes of the wrapped handlers.
func (s *Site) indirectEffects() []*Effect {
	return slices.Concat(s.taskPublishes(), s.workerPublishes(), s.wrappedWrites())
}

// taskPublishes returns the publishes of the closures that the site queues, as in tx.AfterCommit(func() { … }).
func (s *Site) taskPublishes() []*Effect {
	var inherited []*Effect
	for _, task := range s.indirect.tasks {
		for _, e := range task.Effects {
			if e.isPublish() {
				inherited = append(inherited, inheritIndirectly(e, effects.Later, Medium))
			}
		}
	}
	return inherited
}

// workerPublishes returns the publishes of the functions that receive the value that the site sends on a channel.
func (s *Site) workerPublishes() []*Effect {
	var inherited []*Effect
	for _, w := range s.indirect.workers {
		if inSameDeclaration(w.Key, s.In.Key) {
			continue // a function already has the effects of its own goroutines
		}
		for _, e := range w.publishesAfterReceive() {
			limit := Medium
			if e.Site.Called.Kind == effects.Field {
				limit = Low // job.run() may be the job of another sender
			}
			inherited = append(inherited, inheritIndirectly(e, effects.Go, limit))
		}
	}
	return inherited
}

// wrappedWrites returns the writes of the handlers that a publishing middleware calls at the site, as in next(r).
func (s *Site) wrappedWrites() []*Effect {
	if len(s.indirect.wrapped) == 0 || !s.In.does(catalog.Publish) {
		return nil
	}
	var inherited []*Effect
	for _, handler := range s.indirect.wrapped {
		for _, e := range handler.Effects {
			if e.IsWrite() {
				inherited = append(inherited, inheritIndirectly(e, effects.Now, Medium))
			}
		}
	}
	return inherited
}

// inheritIndirectly copies an effect for the site that causes it. The copy drops the facts that
// depend on arguments or on the calling context, and its confidence does not exceed limit.
func inheritIndirectly(inner *Effect, how effects.How, limit Confidence) *Effect {
	e := *inner
	e.Next, e.Arg, e.How = inner, noArg, how
	e.Confidence = min(e.Confidence, limit)
	e.Tx, e.SQL = effects.Value{}, effects.Value{}
	e.InTx, e.InLoop, e.Retried = false, false, false
	e.handler, e.element, e.outcome = nil, nil, anyOutcome
	return &e
}

// publishesAfterReceive returns the publishes that follow the worker's receive, outside of error branches.
// A worker that uses an outbox has none: it is a relay, and the received value only wakes it.
func (w worker) publishesAfterReceive() []*Effect {
	usesOutbox := func(e *Effect) bool {
		readsOutbox := e.Kind == catalog.Read && isOutboxName(e.Table)
		return readsOutbox || e.Kind == catalog.Outbox
	}
	if slices.ContainsFunc(w.Effects, usesOutbox) {
		return nil
	}
	return w.effectsWhere(func(e *Effect) bool {
		if !e.isPublish() || !e.Site.mayFollow(w.receive) {
			return false
		}
		inFurtherErrorBranch := len(e.Site.Arms) > len(w.Sites[w.receive].Arms)
		return !inFurtherErrorBranch
	})
}
