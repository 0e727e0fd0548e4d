package protobuf

import (
	"context"
	"fmt"
	"iter"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/internal/disguise"
	"github.com/evctl/evctl/compat/rules"
	"github.com/evctl/evctl/internal/text/newvalue"
)

// Renames finds fields of the subject's message, and of those it reaches, that
// vanish while one of the same type appears beside them under another number.
// Schemas that do not compile have none. The error means that ctx ended.
func (e *Engine) Renames(ctx context.Context, old, new *evctl.Schema) ([]evctl.Finding, error) {
	return e.review(ctx, old, new, nil, evctl.Semantics{RootOnly: true}, nil, nil)
}

// Review finds what is reported against the newest version only: renamed fields, removed
// messages and changed validation rules. The error means that ctx ended.
func (e *Engine) Review(ctx context.Context, old, new *evctl.Schema, dirs []evctl.Direction, sem evctl.Semantics) ([]evctl.Finding, error) {
	return e.review(ctx, old, new, dirs, sem, changedRules(old, new), changedRules(new, old))
}

// review takes the validation rules of both versions.
func (e *Engine) review(ctx context.Context, old, new *evctl.Schema, dirs []evctl.Direction, sem evctl.Semantics, was, is map[string]string) ([]evctl.Finding, error) {
	n, problems, err := e.Series(new, sem).compileNew(ctx, old)
	o, more, err2 := compile(ctx, old, e.compiler.CompilePublished)
	if err != nil || err2 != nil || len(problems)+len(more) > 0 {
		return nil, ctx.Err()
	}
	c := newComparer(o, n, nil, sem, new.Subject != "") // without a question, it only pairs elements
	c.subject()
	var findings []evctl.Finding
	var lone loneSearch
	visit := func() {
		for p := range c.places(ctx) {
			findings = append(append(findings, c.renames(p, &lone)...), c.changedValidation(p, was, is)...)
		}
	}
	if visit(); !sem.RootOnly && !o.Named() && !n.Named() {
		c.rest(n)
		visit()
		for _, dir := range dirs {
			c.asked[dir] = true
		}
		if c.deciding&source == 0 { // else the comparison has an error for each
			c.removedEvents(ctx)
		}
	}
	findings = append(findings, c.disguised(&lone)...)
	findings = append(findings, c.findings...)
	evctl.SortFindings(findings)
	return findings, ctx.Err()
}

// places yields the queued pairs of messages, and those that their fields reach.
func (c *comparer) places(ctx context.Context) iter.Seq[*place] {
	return func(yield func(*place) bool) {
		for len(c.messages) > 0 && ctx.Err() == nil && yield(c.messages[0]) {
			p := c.messages[0]
			c.messages = c.messages[1:]
			c.visitFields(p)
		}
	}
}

// visitFields queues the messages that the fields of both versions hold.
func (c *comparer) visitFields(p *place) {
	for _, o := range byNumber(p.old.Fields()) {
		n := p.new.Fields().ByNumber(o.Number())
		if n != nil && o.Message() != nil && n.Message() != nil && o.IsMap() == n.IsMap() {
			c.visit(&place{old: o.Message(), new: n.Message(), parent: p, oldField: o, newField: n})
		}
	}
}

// renames pairs what vanishes with what appears, each once, by number. It adds both to lone.
func (c *comparer) renames(p *place, lone *loneSearch) []evctl.Finding {
	message := &disguise.Place{Name: string(p.old.Name())}
	appeared := map[string][]*loneField{}
	for _, n := range byNumber(p.new.Fields()) {
		if !has(p.old, n) {
			came := newLoneField(n, message)
			lone.Came = append(lone.Came, came)
			appeared[likeness(n)] = append(appeared[likeness(n)], came)
		}
	}
	var findings []evctl.Finding
	for _, o := range byNumber(p.old.Fields()) {
		if has(p.new, o) {
			continue
		}
		gone := newLoneField(o, message)
		lone.Gone = append(lone.Gone, gone)
		if like := appeared[likeness(o)]; len(like) > 0 {
			findings = append(findings, c.rename(o, like[0].Source))
			gone.Renamed, like[0].Renamed = true, true
			appeared[likeness(o)] = like[1:]
		}
	}
	return findings
}

// has reports whether a message has a field of the number or the name of fd.
func has(m protoreflect.MessageDescriptor, fd protoreflect.FieldDescriptor) bool {
	return m.Fields().ByNumber(fd.Number()) != nil || m.Fields().ByName(fd.Name()) != nil
}

// likeness spells what two fields must share to be taken for one.
func likeness(fd protoreflect.FieldDescriptor) string {
	text := fmt.Sprint(typeText(fd), fd.Cardinality(), fd.HasPresence())
	if oneof := realOneof(fd); oneof != nil {
		text += " in " + string(oneof.Name())
	}
	return text
}

func (c *comparer) rename(o, n protoreflect.FieldDescriptor) evctl.Finding {
	f := rules.ProbableRename.At(c.new.Position(n),
		"field %q was probably renamed to %q, and its number changed from %d to %d",
		o.Name(), n.Name(), o.Number(), n.Number())
	newvalue.SetQuoted(&f, fmt.Sprintf("%s = %d", n.Name(), n.Number()), fmt.Sprint(n.Number()))
	f.Path, f.Key = path(n), string(o.Name())
	f.Old = &evctl.OldPosition{Position: c.old.Position(o), Path: path(o)}
	f.Remedy = fmt.Sprintf("keep %s = %d; or keep it beside %s and write both until every consumer has upgraded", o.Name(), o.Number(), n.Name())
	return f
}
