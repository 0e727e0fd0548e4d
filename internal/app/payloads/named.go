package payloads

import (
	"context"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
)

// HasJSON reports whether any subject is JSON Schema. Without one, a message is not expected to have a schema.
func (c *Checker) HasJSON(ctx context.Context) bool {
	if c.hasJSON == nil {
		c.hasJSON = new(slices.ContainsFunc(c.registry.Subjects(), func(subject string) bool {
			versions, err := c.registry.Versions(ctx, subject)
			return err != nil || slices.ContainsFunc(versions, func(s *evctl.Schema) bool { return s.Format == evctl.JSON })
		}))
	}
	return *c.hasJSON
}

// eventsOf returns the subjects for the first list of names in which each name stands for one.
func (c *Checker) eventsOf(lists [][]string) []string {
	if c.subjects == nil {
		c.subjects = map[string][]string{}
		for _, subject := range c.registry.Subjects() {
			topic := c.registry.Topic(subject)
			if c.subjects[subject] = append(c.subjects[subject], subject); topic != "" && topic != subject {
				c.subjects[topic] = append(c.subjects[topic], subject)
			}
		}
	}
	for _, names := range lists {
		var events []string
		for _, name := range names {
			subjects := c.subjects[name]
			if subjects == nil {
				subjects = c.subjects[name+"-value"]
			}
			if len(subjects) == 1 {
				events = append(events, subjects[0])
			}
		}
		if len(events) == len(names) {
			return slices.Compact(slices.Sorted(slices.Values(events)))
		}
	}
	return nil
}

// described returns the part of a message that its schemas describe: the payload in
// a team's own envelope, unless they list the envelope's member too.
func described(p codefacts.Payload, views []view) codefacts.Payload {
	if p.Inner != nil && !lists(views, p.Member) {
		p.Shapes, p.Shape, p.Unknown, p.Inner = p.Inner.Shapes, p.Inner.Shape, p.Inner.Unknown, nil
		return p
	}
	root, _ := p.Resolve(p.Shape)
	if len(root.Fields) > 1 && compare(p, views).failed() && !slices.ContainsFunc(root.Fields, func(f codefacts.Field) bool { return lists(views, f.Name) }) {
		p.Unknown = root.Name + " has no name of the schema of " + p.Events[0] + ", and may be an envelope or another event"
	}
	return p
}

func lists(views []view, name string) bool {
	return slices.ContainsFunc(views, func(v view) bool { return slices.Contains(v.Facts(v.at).Names, name) })
}
