package link

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/valueflow"
)

// slots indexes what is stored in fields, variables, parameters and results.
type slots struct {
	contents  map[string]*contents
	aliases   map[string][]string // a method's parameters are also those of its signature, and the reverse for results
	tasks     map[string]bool     // parameters that queue a task
	receivers map[string][]receiver
}

// contents is what reaches one slot.
type contents struct {
	slots []string // the slot and all that flow into it
	flows []effects.Flow
}

// indexSlots connects the slots of methods to those of interface calls, and
// finds the receivers of each channel.
func (p *Program) indexSlots() {
	p.slots = slots{contents: map[string]*contents{}, aliases: map[string][]string{}, tasks: map[string]bool{}, receivers: map[string][]receiver{}}
	for _, name := range sortedKeys(p.types) {
		for _, m := range p.types[name].Methods {
			f := p.declared[m.Func]
			if f == nil || p.types[name].Double {
				continue
			}
			for i := range f.Params {
				if from := valueflow.Param(m.Sig, i); p.into[from] != nil {
					p.slots.aliases[valueflow.Param(f.Key, i)] = []string{from}
				}
			}
			if from, into := valueflow.Result(f.Key), valueflow.Result(m.Sig); p.into[from] != nil {
				p.slots.aliases[into] = append(p.slots.aliases[into], from)
			}
		}
	}
	for _, slot := range p.reach(valueflow.Tasks).slots {
		p.slots.tasks[slot] = valueflow.IsParam(slot)
	}
	p.indexReceivers()
}

// reach returns what flows into a slot, directly or through other slots.
func (p *Program) reach(slot string) *contents {
	if c := p.slots.contents[slot]; c != nil {
		return c
	}
	c := &contents{slots: []string{slot}}
	seen := map[string]bool{slot: true}
	visit := func(from string) {
		if !seen[from] {
			seen[from] = true
			c.slots = append(c.slots, from)
		}
	}
	for i := 0; i < len(c.slots); i++ {
		for _, from := range p.slots.aliases[c.slots[i]] {
			visit(from)
		}
		for _, flow := range p.into[c.slots[i]] {
			switch {
			case flow.Func != "":
				c.flows = append(c.flows, flow)
			case flow.From != nil:
				visit(flow.From.Name)
			}
		}
	}
	p.slots.contents[slot] = c
	return c
}

// put returns the functions that reach a slot or a named function type. Tasks that come
// through a parameter that queues them are left out: they count at the call that passes them.
func (p *Program) put(slot string, from *Func) []*Func {
	if len(p.into[slot])+len(p.slots.aliases[slot]) == 0 {
		return nil
	}
	queued := map[string]bool{}
	for _, param := range p.reach(slot).slots {
		if p.slots.tasks[param] && !queued[param] {
			for _, from := range p.reach(param).slots {
				queued[from] = strings.Contains(from, "#") // parameters and results
			}
		}
	}
	var out []*Func
	for _, flow := range p.reach(slot).flows {
		if !queued[flow.Into.Name] || !p.isTask(flow.Func) {
			out = append(out, p.functions(effects.Value{Kind: effects.FuncRef, Text: flow.Func, Iface: flow.From}, from)...)
		}
	}
	return out
}

// isTask reports whether a function that is queued works for
// one request. A closure of start-up code is an observer of all requests.
func (p *Program) isTask(function string) bool {
	f := p.declared[function]
	if f == nil || f.Outer == "" {
		return false
	}
	name := strings.ToLower(f.Name[strings.LastIndexByte(f.Name, '.')+1:])
	return !slices.ContainsFunc([]string{"main", "init", "new", "setup", "wire"}, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
}

// A handlerKey says under which key of a handler map an effect happens.
type handlerKey struct {
	key   effects.Value // the key of the lookup, in the words of the function
	keys  []string      // the constants that the handler was registered with
	mixed bool          // another handler of the map does not have the effect
}

// lookup returns the map element that a called value comes from.
func lookup(v effects.Value) (effects.Value, bool) {
	for v.Kind == effects.Local && len(v.Parts) > 0 {
		if v.Text == valueflow.Lookup && len(v.Parts) == 2 {
			return v, true
		}
		v = v.Parts[0]
	}
	return v, false
}

// handles reports whether a handler's effect can happen at a site, given the
// key. If the key cannot be compared and the handlers differ, the confidence is low.
func (p *Program) handles(s *Site, t Target, e *Effect) bool {
	var d handlerKey
	if element, ok := lookup(s.Called); ok {
		d.key = element.Parts[1]
		passed := false
		for _, flow := range p.reach(element.Parts[0].Text).flows {
			if flow.Func == t.Key {
				d.keys = append(d.keys, flow.Into.Args...)
				passed = passed || flow.Into.Name != element.Parts[0].Text
			}
		}
		d.mixed = passed && slices.ContainsFunc(s.Targets, func(o Target) bool { return !o.does(e.Kind) })
	} else if e.handler != nil {
		d = *e.handler
		d.key = p.translate(d.key, s, t)
	} else {
		return true
	}
	e.handler = nil
	switch {
	case d.key.Kind == effects.Const && len(d.keys) > 0:
		return slices.Contains(d.keys, d.key.Text)
	case d.key.Kind == effects.Param && d.key.Of == "":
		e.handler = &d
	case d.mixed:
		e.Confidence = Low
	}
	return true
}
