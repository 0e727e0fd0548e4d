package jvm

import (
	"cmp"
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/internal/gotype"
	"github.com/evctl/evctl/lint/jvm/internal/flow"
	"github.com/evctl/evctl/lint/jvm/internal/jackson"
	"github.com/evctl/evctl/lint/jvm/internal/message"
	"github.com/evctl/evctl/lint/jvm/internal/project"
	"github.com/evctl/evctl/lint/link"
)

// This file turns the messages that the code sends into the payloads that the gate compares with schemas.

// A describer gives classes their shapes.
type describer struct {
	*flow.Program
	*history
	index       *jackson.Index
	formerIndex *jackson.Index // has the configuration before the change
}

// A sent is a payload without its shapes.
type sent struct {
	codefacts.Payload
	content message.Content
	module  *project.Module
	client  string // the class whose method sends it
}

// findPayloads returns the payloads of the producers, and those that the change has altered as they were before.
func findPayloads(files fs.FS, p *project.Project, program *flow.Program, o Options) (facts codefacts.Facts) {
	d := &describer{Program: program, history: newHistory(files, p, o), index: jackson.NewIndex(files, p.Classes)}
	d.formerIndex = d.index
	if d.configurations != nil {
		d.formerIndex = jackson.NewIndex(o.Former, p.Classes)
	}
	messages := message.Find(p.Classes, program, d.index.Settings)
	declared := d.declared(p, messages, o.Type)
	all := slices.Clone(declared)
	for _, m := range messages {
		isDeclared := func(c message.Content) bool {
			return slices.ContainsFunc(declared, func(s sent) bool { return s.content.Class == c.Class })
		}
		for _, s := range sentBy(m) {
			s.EnvelopeOnly = slices.ContainsFunc(s.content.Inner, isDeclared)
			if !isDeclared(s.content) {
				all = append(all, s)
			}
		}
	}
	for _, s := range all {
		if o.Excludes != nil && o.Excludes(s.Position.File) {
			continue
		}
		now, before := d.describe(s)
		facts.Payloads, facts.Former = append(facts.Payloads, now), append(facts.Former, before)
	}
	return facts
}

// sentBy returns a payload for a message, or one for each class that its envelope may hold.
func sentBy(m message.Message) (all []sent) {
	s := sent{content: m.Content, module: m.Module, client: m.Client}
	s.Payload = codefacts.Payload{Position: m.Calls[0], Via: m.Calls, Function: m.Function, Message: true}
	if !m.IsGuessed { // a subtype need not go to the topic
		s.Settings = m.Settings
		for _, topic := range m.Topics {
			s.Names = append(s.Names, []string{topic})
		}
	}
	for _, inner := range m.Inner {
		s.content.Inner = []message.Content{inner}
		all = append(all, s)
	}
	if all == nil {
		return []sent{s}
	}
	return all
}

// mapper returns the mapper that encodes the message, or the content of its envelope.
func (s sent) mapper(x *jackson.Index, c message.Content) jackson.Mapper {
	if library := cmp.Or(c.Library, s.content.Library); library != "" {
		return jackson.Mapper{Unknown: library + " encodes it, and lint knows only Jackson"}
	}
	isEncoded := c.ByMapper || s.content.ByMapper
	if !isEncoded && flow.Mentions(path.Base(s.client), "kafka producer rabbit amqp jms") {
		return x.Mapper(s.module, jackson.Serializer)
	}
	return x.Mapper(s.module, jackson.Application)
}

// declared returns a payload for each class with //evctl:event, and for each class with the wanted simple name.
func (d *describer) declared(p *project.Project, messages []message.Message, wanted string) (all []sent) {
	add := func(class *project.Class, payload codefacts.Payload) {
		s := sent{Payload: payload, content: message.Content{Class: class}, module: class.Module}
		s.Function, s.Declared = typeName(class.Name), true
		sendsClass := func(m message.Message) bool {
			return m.Class == class || slices.ContainsFunc(m.Inner, func(c message.Content) bool { return c.Class == class })
		}
		if i := slices.IndexFunc(messages, sendsClass); i >= 0 { // the send tells the mapper
			m := messages[i]
			s.module, s.client, s.content.ByMapper, s.content.Library = m.Module, m.Client, m.ByMapper, m.Library
		}
		all = append(all, s)
	}
	for _, class := range p.Classes {
		if class.Source == nil {
			continue
		}
		if wanted != "" && strings.HasSuffix("."+typeName(class.Name), "."+wanted) && d.declaration(class) != nil {
			add(class, codefacts.Payload{Position: evctl.Position{File: class.Source.File, Line: d.declaration(class).Start}})
		}
		for _, c := range class.Source.Comments {
			if payload, isValid := eventDirective(c); isValid && c.Class == class.Name {
				payload.Position = evctl.Position{File: class.Source.File, Line: c.Line, Column: c.Column}
				add(class, payload)
			}
		}
	}
	return all
}

// eventDirective reads a producer's //evctl:event. directiveFaults reports one that is not valid.
func eventDirective(c project.Comment) (p codefacts.Payload, isValid bool) {
	var d link.Directive
	d.Text = directiveText(c)
	verb, words := d.Verb()
	p, err := gotype.ParseDirective(strings.Join(words, " "))
	return p, verb == "event" && err == nil && !p.Consumer
}

// typeName returns the name of a class as an import has it.
func typeName(class string) string { return strings.NewReplacer("/", ".", "$", ".").Replace(class) }

// describe returns a payload with its shapes, now and before the change.
func (d *describer) describe(s sent) (now, before codefacts.Payload) {
	if s.content.Class == nil {
		s.Unknown = "the message is not an object of the project's classes that Jackson encodes"
		return s.Payload, s.Payload
	}
	outer := d.tableOf(s, s.content)
	var inner table
	if len(s.content.Inner) > 0 && s.content.Inner[0].Class != nil {
		inner = d.tableOf(s, s.content.Inner[0])
	}
	s.Via = slices.Concat(s.Via, outer.via, inner.via)
	s.Doubt = cmp.Or(outer.doubt, inner.doubt)
	now, before = s.with(outer.now, inner.now), s.with(outer.before, inner.before)
	if root, kind := now.Resolve(0); kind == codefacts.Opaque && !s.Declared {
		now.Unknown = "the JSON of " + root.Name + " is not known: " + root.Unknown
	}
	before.Unknown = now.Unknown
	return now, before
}

// with returns the payload with the shapes of its class, and with those of an envelope's content, which may be nil.
func (s sent) with(shapes, inner []codefacts.Shape) codefacts.Payload {
	p := s.Payload
	p.Shapes = slices.Clone(shapes)
	fields := slices.Clone(shapes[0].Fields)
	p.Shapes[0].Fields = fields
	named := func(name string) int {
		return slices.IndexFunc(fields, func(f codefacts.Field) bool { return f.Go == name })
	}
	if i := named(s.content.InnerField); i >= 0 {
		setInner(&p, &fields[i], inner)
	}
	i := named(s.content.TypeField)
	namesEvent := i >= 0 && s.content.TypeField != "type" // a mere "type" is often a property of the data, such as a kind of account
	if namesEvent && p.Inner != nil {                     // many events may share the topic of an envelope
		p.Names, p.Settings = nil, nil
	}
	if i >= 0 && s.content.Type != "" {
		p.NamedBy, p.Names = fields[i].Name, slices.Concat([][]string{{s.content.Type}}, p.Names)
	}
	if name := path.Base(s.content.Class.Name); strings.Contains(name, "$") { // OrderEvent.Paid may name order.paid
		p.Settings = append(slices.Clip(p.Settings), name)
	}
	return p
}

// setInner makes a field the content of an envelope, unless the field is a mere value. The shapes of the
// object that the code stores there replace an Object or a type variable.
func setInner(p *codefacts.Payload, field *codefacts.Field, stored []codefacts.Shape) {
	_, kind := p.Resolve(field.Shape)
	switch {
	case kind == codefacts.Struct:
		p.Inner = &codefacts.Payload{Shapes: p.Shapes, Shape: field.Shape}
	case stored != nil:
		p.Inner = &codefacts.Payload{Shapes: stored}
		if kind == codefacts.Opaque {
			field.Shape = len(p.Shapes)
			p.Shapes = append(p.Shapes, shifted(stored, len(p.Shapes))...)
		}
	case kind == codefacts.Opaque:
		p.Inner = &codefacts.Payload{Unknown: "the class in the envelope's " + strconv.Quote(field.Name) + " could not be followed"}
	default:
		return
	}
	p.Member = field.Name
}

// shifted returns a copy of a table of shapes that is to follow a number of other shapes.
func shifted(shapes []codefacts.Shape, offset int) []codefacts.Shape {
	shapes = cloneShapes(shapes)
	for i, s := range shapes {
		shapes[i].Elem += offset
		for j := range s.Fields {
			s.Fields[j].Shape += offset
		}
	}
	return shapes
}

func cloneShapes(shapes []codefacts.Shape) []codefacts.Shape {
	shapes = slices.Clone(shapes)
	for i := range shapes {
		shapes[i].Fields = slices.Clone(shapes[i].Fields)
	}
	return shapes
}
