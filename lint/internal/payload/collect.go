package payload

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
)

// A Package holds the results of [Summarize].
type Package struct {
	Path          string
	Terms, Fields []byte
}

type program struct {
	summaries []*summary
	returns   map[string][]*term
	callers   map[string][]chain            // by function
	followed  map[*term]bool                // calls of a function whose body is known
	fates     map[*term]fate                // of the selections of a body, of encodings, and of own envelopes that are decoded
	overrides map[*term][]chain             // by envelope, the calls whose caller replaces one of its fields
	wrappers  map[*term][]codefacts.Payload // own envelopes that are decoded with a raw payload
	filled    map[filling]bool
	restamps  bool
	steps     int
	found     []codefacts.Payload
}

// Collect returns the payloads of a program.
func Collect(packages []Package) []codefacts.Payload {
	p := &program{
		returns: map[string][]*term{}, callers: map[string][]chain{}, followed: map[*term]bool{}, overrides: map[*term][]chain{},
		fates: map[*term]fate{}, wrappers: map[*term][]codefacts.Payload{}, filled: map[filling]bool{},
	}
	fields := map[string][]byte{}
	for _, pkg := range packages {
		fields[pkg.Path] = pkg.Fields
		p.add(pkg.Terms)
	}
	p.findCallers()
	p.followUses()
	for _, s := range p.summaries {
		for _, i := range s.Overrides {
			p.override(&s.Terms[i])
		}
	}
	for _, s := range p.summaries {
		for _, at := range s.Envelopes {
			p.search(func(c chain) value { return p.produced(s, at, c) })
		}
		for _, at := range s.Published {
			p.search(func(c chain) value { return p.published(s, at, c, false) })
		}
		for _, at := range s.Offered {
			if !p.followed[&s.Terms[at.Call]] {
				p.search(func(c chain) value { return p.published(s, at, c, false) })
			}
		}
		for _, at := range s.Decodes {
			p.search(func(c chain) value { return p.consumed(s, at, c) })
		}
	}
	for _, s := range p.summaries {
		for _, at := range s.Built {
			p.search(func(c chain) value { return p.published(s, at, c, true) })
		}
		for _, at := range s.Reads {
			read := &s.Terms[at.Term]
			if f := p.fates[read]; f == 0 || f&lost != 0 {
				p.found = append(p.found, codefacts.Payload{Position: at.Position, Function: at.Function, Consumer: true, Message: read.Text == bodyField,
					Unknown: "the payload is passed on, and lint cannot follow it to a decoder"})
			}
		}
	}
	for envelope, found := range p.wrappers {
		if p.fates[envelope]&(decoded|lost) != decoded {
			p.found = append(p.found, found...)
		}
	}
	for _, found := range p.found {
		if locate(found.Shapes, fields); found.Inner != nil {
			locate(found.Inner.Shapes, fields)
		}
	}
	return p.found
}

func (p *program) add(terms []byte) {
	s := &summary{}
	if terms == nil || gob.NewDecoder(bytes.NewReader(terms)).Decode(s) != nil {
		return
	}
	p.summaries, p.restamps = append(p.summaries, s), p.restamps || s.Restamps
	for i := range s.Terms {
		s.Terms[i].in = s
	}
	for key, results := range s.Returns {
		for _, i := range results {
			p.returns[key] = append(p.returns[key], &s.Terms[i])
		}
	}
	for _, declared := range s.Declared {
		declared.Shapes = s.Shapes
		p.found = append(p.found, declared)
	}
}

// locate gives the fields of imported types their positions.
func locate(shapes []codefacts.Shape, fields map[string][]byte) {
	for _, shape := range shapes {
		for i := range shape.Fields {
			f := &shape.Fields[i]
			if path, key, imported := strings.Cut(f.Key, " "); imported {
				_, line, _ := bytes.Cut(fields[path], []byte("\n"+key+" "))
				_, _ = fmt.Fscanf(bytes.NewReader(line), "%q %d %d", &f.Position.File, &f.Position.Line, &f.Position.Column) // zero if not listed
				f.Key = ""
			}
		}
	}
}

// findCallers lists the calls of each function. A call through an interface counts for every method of its name and
// signature, and a function value that reaches no known call has an unknown caller.
func (p *program) findCallers() {
	methods, called, known := map[string][]string{}, map[*term]bool{}, map[string]bool{}
	var inboxes []frame
	for _, s := range p.summaries {
		for key, method := range s.Methods {
			methods[method] = append(methods[method], key)
		}
		for _, t := range s.Terms {
			if t.Op == opParam {
				known[t.Text] = true
			}
		}
	}
	add := func(c chain) {
		p.callers[c[0].key], called[c[0].fun] = append(p.callers[c[0].key], c), true
		p.followed[c[0].call] = p.followed[c[0].call] || known[c[0].key]
	}
	for _, s := range p.summaries {
		for _, at := range s.Calls {
			p.steps = 0
			call := frame{call: &s.Terms[at.Term], site: at}
			switch f := p.eval(call.call.arg(0), nil); {
			case f.is(opFunc) && (f.Text == newInbox || f.Text == newBatchInbox):
				inboxes = append(inboxes, call)
			case f.is(opFunc):
				add(f.calledIn(nil, call))
			case call.call.arg(0).Op == opMethod:
				for _, key := range methods[call.call.arg(0).Text] {
					call.key, call.fun = key, call.call.arg(0)
					add(chain{call})
				}
			}
		}
	}
	var handlers []chain
	for _, inbox := range inboxes {
		p.search(func(c chain) value {
			events, waits := p.constants(p.field(p.eval(inbox.call.arg(2), c), "Types"))
			handler := p.eval(inbox.call.arg(3), c)
			if waits = firstOpen(handler, waits); !waits.open && handler.is(opFunc) {
				handlers = append(handlers, handler.calledIn(c, frame{site: inbox.site, events: events}))
			}
			return waits
		})
	}
	for _, c := range handlers {
		add(c)
	}
	for _, s := range p.summaries {
		for _, at := range s.Funcs {
			if f := &s.Terms[at.Term]; !called[f] {
				keys := methods[f.Text]
				for _, key := range append(slices.Clip(keys), f.Text) {
					add(chain{{key: key, fun: f, site: at}})
				}
			}
		}
	}
}

// constants returns the items of a list if all are constant.
func (p *program) constants(list value) (texts []string, waits value) {
	if !list.is(opList) {
		return nil, list
	}
	for i := range list.Args {
		item := p.unboxed(list.arg(i), list.chain)
		if !item.is(opConst) {
			return nil, item
		}
		texts = append(texts, item.Text)
	}
	return texts, value{}
}

// override notes the calls that return an envelope which their caller changes at once.
func (p *program) override(changed *term) {
	for p.steps = 0; changed.Op == opWith; {
		changed = changed.arg(0)
	}
	if made := p.eval(changed, nil); made.is(opWith) && len(made.chain) > 0 {
		p.overrides[made.term] = append(p.overrides[made.term], made.chain)
	}
}

// overridden reports whether a caller changes an envelope, or returns the function whose caller must tell.
func (p *program) overridden(envelope *term, c chain) (yes bool, waits value) {
	for _, calls := range p.overrides[envelope] {
		if next := slices.IndexFunc(calls, func(f frame) bool { return !c.has(f) }); next < 0 {
			return true, value{}
		} else if !c.excludes(calls[next]) {
			waits = value{term: &term{Op: opParam, Text: calls[next].key}, open: true}
		}
	}
	return false, waits
}

// produced notes what an envelope holds, unless a further caller must tell.
func (p *program) produced(s *summary, at site, c chain) (waits value) {
	envelope := p.eval(&s.Terms[at.Term], c)
	if yes, waits := p.overridden(envelope.term, c); yes || waits.open {
		return waits
	}
	event, version, body := p.field(envelope, typeField), p.field(envelope, versionField), p.field(envelope, payloadField)
	encoded := body.is(opJSON)
	if body.is(opZero) {
		return value{}
	} else if encoded {
		body = p.eval(body.arg(0), body.chain)
	}
	if waits = firstOpen(body, event, version); waits.open {
		return waits
	}
	var found codefacts.Payload
	if event.is(opConst) {
		found.Events = []string{event.Text}
	}
	if version.is(opConst) && !p.restamps {
		found.Version, _ = strconv.Atoi(version.Text)
	}
	switch {
	case !encoded:
		found.Unknown = "the payload does not come from one call of json.Marshal"
	case !event.is(opConst):
		found.Unknown = "the event type is not a constant"
	}
	p.note(found, body, at, c)
	return value{}
}

// consumed notes what a decoder fills from a payload, unless a further caller must tell.
func (p *program) consumed(s *summary, at site, c chain) (waits value) {
	data, target := p.unboxed(&s.Terms[at.Term], c), p.eval(&s.Terms[at.Target], c)
	envelope, isPayload := strings.CutSuffix(data.path, " "+payloadField)
	if !isPayload {
		return p.received(at, data, target, c)
	}
	p.fates[data.read] |= decoded
	found := codefacts.Payload{Consumer: true}
	narrow := func(events []string) {
		if found.Events != nil {
			events = slices.DeleteFunc(slices.Clone(events), func(e string) bool { return !slices.Contains(found.Events, e) })
		}
		found.Events = events
	}
	guarded := func(in *summary, guards []guard, c chain) {
		for _, g := range guards {
			if v := p.unboxed(&in.Terms[g.Term], c); v.term == data.term && v.path == envelope+" "+typeField {
				narrow(g.Values)
			}
		}
	}
	guarded(s, at.Guards, c)
	for i, f := range c {
		if f.call != nil {
			guarded(f.call.in, f.site.Guards, c[i+1:])
		} else if f.events != nil && data.Op == opParam && data.Text == f.key {
			narrow(f.events)
		}
	}
	switch {
	case target.open:
		return target
	case found.Events == nil && data.open:
		return data
	case at.Foreign:
		found.Unknown = "the payload is not decoded by encoding/json"
	case found.Events == nil:
		found.Unknown = "no comparison, switch or list of types tells which event is decoded"
	case len(found.Events) == 0: // no event reaches the call
		return value{}
	}
	p.note(found, target, at, c)
	return value{}
}

const behindInterface = "the payload's Go type is behind an interface"

func (p *program) note(found codefacts.Payload, body value, at site, c chain) {
	p.found = append(p.found, p.placed(found, body, at, c)...)
}

// placed completes a payload with the type in an interface. It stands at the outermost call that is
// known. It is left out if a directive on the type tells more.
func (p *program) placed(found codefacts.Payload, body value, at site, c chain) []codefacts.Payload {
	found.Via = append([]evctl.Position{at.Position}, c.positions()...)
	for _, f := range c {
		if f.call != nil && (!found.Consumer || len(body.chain) < len(c)) {
			at = f.site
		}
	}
	found.Position, found.Function = at.Position, at.Function
	switch {
	case found.Message:
	case body.is(opBox):
		found.Shapes, found.Shape = body.in.Shapes, body.Index
	case found.Unknown == "":
		found.Unknown = behindInterface
	}
	if (found.Message || found.Unknown != "") && (p.hasDirective(&found) || p.hasDirective(found.Inner)) {
		return nil
	}
	return []codefacts.Payload{found}
}

func (p *program) hasDirective(found *codefacts.Payload) bool {
	if found == nil || found.Shapes == nil {
		return false
	}
	shape, _ := found.Resolve(found.Shape)
	return shape.Type != "" && slices.ContainsFunc(p.found, func(d codefacts.Payload) bool {
		return d.Declared && d.Consumer == found.Consumer && d.Shapes[d.Shape].Type == shape.Type
	})
}
