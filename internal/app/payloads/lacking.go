package payloads

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/eventtype"
)

// A Lack is a published payload that has no schema.
type Lack struct {
	Payload  codefacts.Payload
	Shape    codefacts.Shape // to write the schema from; zero unless that is a named type whose JSON is known
	Subject  string          // a name for the schema, which no other type has
	Envelope string          // the name of the team's own type around Shape, which the schema will not cover
}

// Lacking returns the producers' payloads that no subject describes. A type may repeat.
func (c *Checker) Lacking(ctx context.Context, all []codefacts.Payload) (lacks []Lack) {
	all = slices.DeleteFunc(slices.Clone(all), func(p codefacts.Payload) bool { return p.Consumer })
	owners := c.nameOwners(all)
	for _, p := range all {
		if c.hasSchema(ctx, p) {
			continue
		}
		lack := Lack{Payload: p, Shape: publishedShape(p)}
		// A directive on an envelope would end the comparison of the other payloads in that envelope.
		wrapsOther := func(other codefacts.Payload) bool {
			return namedShape(other).Type == lack.Shape.Type && publishedShape(other).Type != lack.Shape.Type
		}
		if lack.Shape.Type == "" || slices.ContainsFunc(all, wrapsOther) {
			lacks = append(lacks, Lack{Payload: p})
			continue
		}
		lack.Subject = freeSubject(lack, owners)
		owners[lack.Subject] = lack.Shape.Type
		if outer := namedShape(p); outer.Type != lack.Shape.Type {
			lack.Envelope, _, _ = strings.Cut(cmp.Or(outer.Name, "a type without a name"), "[")
		}
		lacks = append(lacks, lack)
	}
	return lacks
}

// nameOwners returns the Go type that is published under each event type and topic.
// The type is empty for an existing subject, and for a name that several types share.
func (c *Checker) nameOwners(all []codefacts.Payload) map[string]string {
	owners := map[string]string{}
	for _, p := range all {
		goType := publishedShape(p).Type
		for _, name := range namesInCode(p) {
			if owner, taken := owners[name]; taken && owner != goType {
				owners[name] = ""
			} else {
				owners[name] = goType
			}
		}
	}
	for _, subject := range c.registry.Subjects() {
		owners[subject] = ""
		owners[c.Types.Type(subject)] = ""
	}
	return owners
}

func namesInCode(p codefacts.Payload) []string {
	return slices.Concat(p.Events, slices.Concat(p.Names...))
}

func (c *Checker) hasSchema(ctx context.Context, p codefacts.Payload) bool {
	if p.Events != nil {
		return c.eventsOf([][]string{p.Events}) != nil
	}
	if c.messageEvents(p) != nil {
		return true
	}
	fits := func(subject string) bool { return c.hasFieldsOf(ctx, p, subject) }
	return p.Unknown == "" && c.HasJSON(ctx) && slices.ContainsFunc(c.registry.Subjects(), fits)
}

// hasFieldsOf reports whether a payload fits the newest JSON Schema of an event, and has its required names.
func (c *Checker) hasFieldsOf(ctx context.Context, p codefacts.Payload, event string) bool {
	p.Events = []string{event}
	views := c.versions(ctx, &Result{Payload: p}, event)
	if len(views) == 0 {
		return false
	}
	if p = c.described(p, views); p.Unknown != "" {
		return false
	}
	root, _ := p.Resolve(p.Shape)
	return hasRequiredNames(fieldNames(root), views[len(views)-1]) && !compare(p, views).failed()
}

// publishedShape returns the type of a message or, if that is an envelope for any payload, the type in it.
func publishedShape(p codefacts.Payload) codefacts.Shape {
	outer := namedShape(p)
	if p.Inner == nil || namedShape(*p.Inner).Type == "" {
		return outer
	}
	showsInner := slices.ContainsFunc(outer.Fields, func(f codefacts.Field) bool {
		_, kind := p.Resolve(f.Shape)
		return f.Name == p.Member && kind != codefacts.Opaque
	})
	if isGeneric := strings.Contains(outer.Name, "["); showsInner && !isGeneric {
		return outer
	}
	return namedShape(*p.Inner)
}

// namedShape returns the shape of a payload, or zero unless its type has a name and known JSON.
func namedShape(p codefacts.Payload) codefacts.Shape {
	if p.Shapes != nil {
		if s, kind := p.Resolve(p.Shape); s.Type != "" && kind != codefacts.Opaque {
			return s
		}
	}
	return codefacts.Shape{}
}

// freeSubject returns the code's own name for an event, or else an event type made from the name of the Go type.
func freeSubject(lack Lack, owners map[string]string) string {
	isFree := func(name string) bool {
		owner, taken := owners[name]
		return !taken || owner == lack.Shape.Type
	}
	for _, name := range namesInCode(lack.Payload) {
		isLegal := eventtype.IsLegal(name) || lack.Payload.Declared && discover.IsLegal(name)
		if isLegal && isFree(name) {
			return name
		}
	}
	stem := eventTypeFor(lack.Shape.Type[strings.LastIndexByte(lack.Shape.Type, '.')+1:])
	name := stem
	for n := 2; !isFree(name); n++ {
		name = fmt.Sprintf("%s_%d", stem, n)
	}
	return name
}

// eventTypeFor makes order.item_added from OrderItemAddedEvent, and order.event from Order.
func eventTypeFor(goName string) string {
	spaced := strings.Join(eventtype.Words(goName), " ") // eventWords does not see where an acronym ends
	words := eventWords(spaced)
	if len(words) == 1 {
		words = append(words, "event")
	}
	name := strings.Replace(strings.Join(words, "_"), "_", ".", 1)
	if !eventtype.IsLegal(name) {
		return "service.event"
	}
	return name
}
