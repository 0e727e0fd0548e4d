package payloads

import (
	"context"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/schema/avro"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// An outline gives the field names at one place of a JSON Schema or an Avro schema.
type outline interface {
	names() []string
	requires(name string) bool
	follow(step) outline
}

// An outlined is a schema with the outline of its root.
type outlined struct {
	*evctl.Schema
	root outline
}

// outlines returns the versions of a subject that are valid JSON Schema or Avro, the oldest first.
func (c *Checker) outlines(ctx context.Context, subject string) (versions []outlined) {
	all, _ := c.registry.Versions(ctx, subject) // the check of schemas reports the error
	for _, s := range all {
		if v := c.view(s); v.schema != nil {
			versions = append(versions, outlined{s, v})
		} else if s.Format == evctl.Avro {
			if parsed, err := avro.Parse(s); err == nil && parsed.Root != nil {
				versions = append(versions, outlined{s, avroOutline(branches(parsed.Root))})
			}
		}
	}
	return versions
}

// parent returns the outline of the object that has the last of some steps as a member.
func (o outlined) parent(steps []step) outline {
	at := o.root
	for _, s := range steps[:len(steps)-1] {
		at = at.follow(s)
	}
	return at
}

// has reports whether the schema lists the name that some steps lead to.
func (o outlined) has(steps []step) bool {
	return slices.Contains(o.parent(steps).names(), steps[len(steps)-1].name)
}

func (v view) names() []string { return v.Facts(v.at).Names }

func (v view) requires(name string) bool { return !v.admits(jsondoc.Object, name) }

func (v view) follow(s step) outline {
	switch s.from {
	case codefacts.Array:
		return v.step(v.Item(v.at, v.Prefix()), "*")
	case codefacts.Map:
		return v.step(v.Unlisted(v.at), "*")
	}
	return v.step(v.Member(v.at, s.name), s.name)
}

// An avroOutline holds the types that may stand at a place, without unions.
type avroOutline []*avro.Type

func branches(t *avro.Type) []*avro.Type {
	if t.Kind == avro.Union {
		return t.Branches
	}
	return []*avro.Type{t}
}

func (o avroOutline) names() (names []string) {
	for _, t := range o {
		for _, f := range t.Fields {
			names = append(names, f.Name)
		}
	}
	return names
}

func (o avroOutline) requires(name string) bool {
	mayOmit := func(t *avro.Type) bool { return t.Field(name) == nil || t.Field(name).Default != nil }
	return !slices.ContainsFunc(o, mayOmit)
}

func (o avroOutline) follow(s step) outline {
	var next avroOutline
	for _, t := range o {
		if s.from != codefacts.Struct && t.Items != nil {
			next = append(next, branches(t.Items)...)
		} else if f := t.Field(s.name); f != nil {
			next = append(next, branches(f.Type)...)
		}
	}
	return next
}
