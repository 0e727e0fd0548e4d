package link

import (
	"cmp"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
)

// Limits of what is kept of one function. Beyond them the first of each class
// stay: a rule needs one, not all.
const (
	maxPerSite = 4  // effects of a class at one site
	maxPerFunc = 24 // effects of a class
	maxRounds  = 32 // for functions that call each other; beyond it, the first of them counts as skipped
)

// flowEffects finds what each function leads to: callees first, those that
// call each other together until nothing is added.
func (p *Program) flowEffects(groups [][]*Func) {
	for _, group := range groups {
		for round := 1; ; round++ {
			changed := false
			for _, f := range group {
				changed = p.flowInto(f) || changed
			}
			if !changed || len(group) == 1 && !p.callsItself(group[0]) && !group[0].Wraps() {
				break
			}
			if round == maxRounds {
				p.Skipped = append(p.Skipped, slices.MinFunc(group, compareFuncs).Key)
				break
			}
		}
		for _, f := range group {
			meets := len(p.meets)
			if p.meet(f); len(p.meets) > meets {
				f.collect() // reported publishes have changed their class
			}
		}
	}
}

func (p *Program) callsItself(f *Func) bool {
	return slices.ContainsFunc(f.Sites, func(s *Site) bool {
		return slices.ContainsFunc(s.Targets, func(t Target) bool { return t.Func == f })
	})
}

// flowInto computes the effects of a function's sites, then their order, then
// its own effects. It reports whether the function has new ones.
func (p *Program) flowInto(f *Func) bool {
	for _, s := range f.Sites {
		p.flowSite(s)
	}
	p.trace(f)
	return f.collect()
}

// collect adds the effects of a function's sites to its own, and reports whether
// any is new.
func (f *Func) collect() bool {
	old := map[effectKey]*Effect{}
	for _, e := range f.Effects {
		old[e.key()] = e
	}
	changed := false
	classes := map[class]int{}
	for _, s := range f.Sites {
		for _, e := range s.Effects {
			e.InTx = e.InTx || s.InTx
			k, c := e.key(), e.class()
			if old[k] == nil && classes[c] < maxPerFunc {
				old[k] = e
				f.Effects = append(f.Effects, e)
				changed = true
			} else if old[k] == nil {
				s.dropped(e)
			}
			classes[c]++
		}
	}
	return changed
}

// flowSite computes what a site leads to.
func (p *Program) flowSite(s *Site) {
	old := map[effectKey]*Effect{}
	classes := map[class]int{}
	for _, e := range s.Effects {
		old[e.key()] = e
		classes[e.class()]++
	}
	add := func(e *Effect) {
		e.Site = s
		e.InLoop = e.InLoop || s.InLoop
		if e.How == effects.Now {
			e.How = s.How
		}
		if k, c := e.key(), e.class(); old[k] == nil && classes[c] < maxPerSite {
			old[k] = e
			classes[c]++
			s.Effects = append(s.Effects, e)
		} else if old[k] == nil {
			s.dropped(e)
		}
	}
	if kind, ok := p.directed(s); ok {
		add(&Effect{Kind: kind, Sink: s.called(), Func: s.called(), Arg: -1, Confidence: High})
		return
	}
	if (!s.Shape || !slices.ContainsFunc(s.Targets, func(t Target) bool { return t.Arg < 0 })) && !(s.Site.Has(catalog.Publish) && s.givenOutbox()) {
		p.own(s, add)
	}
	if s.isUnresolved() && isPublishName(methodName(s.Method)) && isBrokerName(s.Iface.Name, "") {
		add(&Effect{Kind: catalog.Publish, Sink: s.called(), Func: s.called(), Arg: -1, Confidence: Low})
	}
	p.fromUnfollowed(s, add)
	p.fromIndirect(s, add)
	if s.Called.Kind != effects.Unknown {
		calls(s.Called, Effect{Arg: -1, Retried: p.retriesAt(s), Confidence: High}, add)
		p.runWrapped(s)
	}
	if s.Iface != nil && s.Site.Has(catalog.Publish) && !s.givenOutbox() && p.isOutboxPublisher(s) {
		return // what it holds is known
	}
	for i := 0; i < len(s.Targets); i++ {
		switch t := s.Targets[i]; {
		case t.Library:
			p.fromLibrary(s, t, add)
		default:
			p.fromTarget(s, t, add)
		}
	}
}

// fromLibrary adds what a library's method does that an interface holds: as if
// it were called directly.
func (p *Program) fromLibrary(s *Site, t Target, add func(*Effect)) {
	if len(s.Site.Effects) > 0 && !s.Shape {
		return // the catalogue knows the interface itself
	}
	p.own(s.asCallOf(t), func(e *Effect) {
		most := Medium
		if t.Concrete {
			most = High
		}
		e.Confidence = min(e.Confidence, most)
		add(e)
	})
}

// asCallOf returns the site as a direct call of a library's method.
func (s *Site) asCallOf(t Target) *Site {
	direct := t.Func.Func.Sites[0]
	direct.Recv, direct.Args = s.Recv, s.Args
	roles := map[catalog.Role]effects.Value{}
	for role, v := range direct.Roles {
		tx := v.Tx
		switch {
		case v.Kind == effects.Recv:
			v = s.Recv
		case v.Index < len(s.Args):
			v = s.Args[v.Index]
		}
		v.Tx = v.Tx || tx
		roles[role] = v
	}
	direct.Roles = roles
	return &Site{Site: &direct, In: s.In, Index: s.Index}
}

// own adds what the catalogue says of the site's callee.
func (p *Program) own(s *Site, add func(*Effect)) {
	if v, how, ok := s.runs(); ok {
		calls(v, Effect{Arg: -1, InTx: how.Tx, Retried: how.Retry, Confidence: High}, add)
	}
	if _, toTopic := s.Roles[catalog.Topic]; toTopic && s.Site.Has(catalog.RPC) {
		add(&Effect{Kind: mayPublish, Sink: sinkName(s.Func), Func: "a request through a broker may be a command", Arg: -1, Confidence: High})
	}
	if s.Site.Has(catalog.Publish) && (s.Notes["reply"] != "" || p.replies(s.Func, s.In, func(r catalog.Role) effects.Value { return s.Roles[r] })) {
		add(&Effect{Kind: mayPublish, Sink: sinkName(s.Func), Func: mayBeAnswer, Arg: -1, Confidence: High})
		return
	}
	for _, kind := range s.Site.Effects {
		if staysInDependency(s, kind) {
			continue
		}
		e := &Effect{Kind: kind, Sink: sinkName(s.Func), Func: s.Func, Arg: -1, Confidence: High, Tx: p.handle(s, s.Roles[catalog.Tx]), described: s.Site}
		if kind == catalog.HandOff {
			e.Sink = "a send on a channel"
		}
		if kind == catalog.CacheWrite {
			p.classifyCommand(s, e)
		}
		if kind == catalog.Query {
			p.classify(e, statement(s), s.In, s.Notes["read"] != "", add)
		}
		if e.Table == "" {
			e.Table = cmp.Or(s.Notes[note.Rows], p.table(s, nil))
		}
		if e.Table == "" && len(s.In.Args) > 0 {
			e.Table, e.inferred = p.table(s, s.In.Args), true
		}
		if e.Table == "" && kind == catalog.Write {
			e.row = s.Roles[catalog.Value]
		}
		if kind == catalog.Publish && p.isOutboxPublisher(s) {
			e.Kind = catalog.Outbox
		}
		if e.Kind == catalog.Publish && p.isSMS(s.Roles[catalog.Message], s.In, 0) {
			e.Kind = sms
		}
		if e.IsWrite() && p.outboxByName(s, e) {
			e.Kind, e.named = catalog.Outbox, true
		}
		if e.IsWrite() && p.isCache(s, e) {
			e.Kind, e.named = catalog.CacheWrite, true
		}
		if s.Shape {
			e.Confidence = Medium
		}
		add(e)
	}
}

// fromTarget adds what a callee leads to, in the words of the caller.
func (p *Program) fromTarget(s *Site, t Target, add func(*Effect)) {
	outside := t.Apart || s.How == effects.Go && t.does(catalog.Fetch)
	fetches := t.fetchesApart()
	othersUseOutbox := !t.Concrete && t.does(catalog.Publish) && p.othersUseOutbox(s, t)
	for _, inner := range t.Effects {
		apart := outside || inner.Apart || fetches && inner.How == effects.Go
		if inner.Kind == Call {
			p.fromCall(s, t, inner, apart, add)
			continue
		}
		if inner.Kind == catalog.HandOff && t.Outer == "" {
			continue // what others hand on is their own affair
		}
		e := *inner
		if inner.unread && inner.SQL.Kind == effects.Param || !p.bind(&e, s, t) { // the caller's text decides such a query
			continue
		}
		e.Next, e.Arg, e.step, e.failing = inner, t.Arg, nil, anyEnding
		if t.Arg < 0 {
			e.failing = inner.failure()
		}
		if t.listed {
			e.step = t.Func
		}
		if e.worker = max(t.worker, inner.lifetime()); s.Site.Has(catalog.HandOff) {
			e.worker = finite
		}
		e.InTx, e.Retried, e.Apart = inner.InTx || t.Tx, inner.Retried || t.Retry, apart
		e.Tx = p.translate(inner.Tx, s, t)
		if inner.SQL.Kind == effects.Param {
			e.SQL = effects.Value{}
			e.Kind = catalog.Query
			p.classify(&e, p.translate(inner.SQL, s, t), s.In, inner.Kind == catalog.Read, add)
			if e.IsWrite() && isOutbox(e.Table) {
				e.Kind, e.named = catalog.Outbox, true
			}
		}
		p.takeModel(&e, s, t)
		if e.Site = s; e.Kind == catalog.Publish && !e.Told && strings.Contains(e.Func, natsPackage) &&
			p.replies(e.Func, s.In, func(r catalog.Role) effects.Value { return p.Role(&e, r) }) {
			e.Kind, e.Func = mayPublish, mayBeAnswer
		}
		if e.IsWrite() && p.standsForPublish(s, t) {
			e.Kind = Queue
		}
		if !t.Concrete {
			e.Confidence = min(e.Confidence, Medium)
			if inner.Kind == catalog.Publish && othersUseOutbox {
				if e.perUse = s.given[t.Func] == certain; !e.perUse {
					e.Confidence = Low
				}
			}
		}
		if p.handles(s, t, &e) {
			add(&e)
		}
	}
}

// fromCall resolves the call of a callee's parameter by the argument that the
// caller gives. The function that it finds becomes a target of the site.
func (p *Program) fromCall(s *Site, t Target, call *Effect, apart bool, add func(*Effect)) {
	v := call.Callee
	if v.Of != "" && v.Of != t.Key { // a parameter of a function around the callee
		e := *call
		e.Next, e.Arg, e.InTx, e.Apart = call, t.Arg, call.InTx || t.Tx, apart
		if v.Of == s.In.Key {
			e.Callee.Of = ""
		}
		add(&e)
		return
	}
	if v.Index >= len(s.Args) || t.Arg >= 0 {
		return
	}
	last := v.Index
	if call.listed && v.Index == len(t.Params)-1 { // may be variadic
		last = len(s.Args) - 1
	}
	for arg := v.Index; arg <= last; arg++ {
		p.runArgument(s, t, arg, call, apart, add)
	}
}

// translate puts a value of a callee into the words of the caller.
func (p *Program) translate(v effects.Value, s *Site, t Target) effects.Value {
	mine := v.Of == "" || v.Of == t.Key
	switch {
	case v.Of == s.In.Key:
		v.Of = ""
	case v.Kind == effects.Param && mine && t.Arg < 0 && v.Index < len(s.Args):
		tx := v.Tx
		v = p.handle(s, s.Args[v.Index])
		v.Tx = v.Tx || tx
	case v.Kind == effects.Recv && mine && t.Arg < 0:
		tx := v.Tx
		v = p.handle(s, s.Recv)
		v.Tx = v.Tx || tx
	case mine && (v.Kind == effects.Param || v.Kind == effects.Result || v.Kind == effects.Recv):
		v.Of = t.Key
	}
	return v
}
