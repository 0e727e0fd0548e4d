package payloads

import (
	"cmp"
	"context"
	"path"
	"slices"
	"strconv"
	"strings"
	"unicode"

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

// messageEvents returns the subjects that the code names for a message, or nil.
func (c *Checker) messageEvents(p codefacts.Payload) []string {
	if events := c.eventsOf(p.Names); events != nil {
		return events
	}
	return c.namesakes(p)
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
			if subjects == nil {
				subjects = c.Types.Candidates(name)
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

// namesakes returns the one subject that has the words of a producer's Go type or of its topic's
// setting, as order.created has those of OrderCreatedEvent, of order.Created and of ORDER_CREATED_TOPIC, or nil.
func (c *Checker) namesakes(p codefacts.Payload) []string {
	if p.Consumer || p.NamedBy != "" {
		return nil
	}
	goType := eventType(p)
	names := append(slices.Clip(p.Settings), goType[strings.LastIndexByte(goType, '.')+1:], path.Base(goType))
	for _, name := range names {
		words := eventWords(name)
		if len(words) < 2 { // an entity, such as Order, is a part of many events
			continue
		}
		subjects := slices.DeleteFunc(slices.Clone(c.registry.Subjects()), func(s string) bool { return !slices.Equal(eventWords(s), words) })
		if len(subjects) == 1 {
			return subjects
		}
	}
	return nil
}

// eventWords returns the words of a name in lower case, without those that any event or topic may have.
func eventWords(name string) []string {
	var spaced strings.Builder
	previous := ' '
	for _, r := range name {
		if unicode.IsUpper(r) && unicode.IsLower(previous) {
			spaced.WriteByte(' ')
		}
		spaced.WriteRune(unicode.ToLower(r))
		previous = r
	}
	words := strings.FieldsFunc(spaced.String(), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	return slices.DeleteFunc(words, func(word string) bool {
		return slices.Contains([]string{"event", "payload", "topic", "queue", "subject", "name", "value", "kafka", "nats", "rabbitmq"}, word)
	})
}

// described returns the part of a message that its schemas describe: the payload in
// a team's own envelope, unless they list the envelope's member too.
func (c *Checker) described(p codefacts.Payload, views []view) codefacts.Payload {
	if p.Inner != nil && !lists(views, p.Member) {
		p.Shapes, p.Shape, p.Unknown, p.Inner = p.Inner.Shapes, p.Inner.Shape, p.Inner.Unknown, nil
		return p
	}
	root, _ := p.Resolve(p.Shape)
	if !compare(p, views).failed() {
		return p
	}
	wrapped := slices.IndexFunc(root.Fields, func(f codefacts.Field) bool { return !lists(views, f.Name) && mayHold(p, f, views) })
	switch event := p.Events[0]; {
	case len(root.Fields) > 1 && !sharesName(root, views):
		p.Unknown = root.Name + " has no name of the schema of " + event + ", and may be an envelope or another event"
	case wrapped >= 0:
		p.Unknown = root.Name + " does not fit " + event + ", and may be an envelope with the event in " + strconv.Quote(root.Fields[wrapped].Name)
	case p.NamedBy != "" && !c.confirmed(p, views) && !renamesOne(root, p.NamedBy, views):
		p.Unknown = root.Name + " does not fit " + event + ", and may be a record about that event: no topic confirms its " + strconv.Quote(p.NamedBy)
	}
	return p
}

// confirmed reports whether more than a member of a message says that it is the event: its topic or,
// if that is not known, a schema that lists the member.
func (c *Checker) confirmed(p codefacts.Payload, views []view) bool {
	topics := slices.Concat(p.Names[1:]...)
	if len(topics) == 0 {
		return lists(views, p.NamedBy)
	}
	return slices.ContainsFunc(topics, func(topic string) bool {
		return slices.Contains(c.subjects[topic], p.Events[0]) || topic+"-value" == p.Events[0] || c.Types.Subject(topic) == p.Events[0]
	})
}

// renamesOne reports whether a struct has the names of the newest schema, with the member that names
// the event, except that one of them is replaced.
func renamesOne(s codefacts.Shape, member string, views []view) bool {
	newest := views[len(views)-1]
	names := newest.Facts(newest.at).Names
	unlisted := slices.DeleteFunc(slices.Clone(s.Fields), func(f codefacts.Field) bool { return slices.Contains(names, f.Name) })
	return slices.Contains(names, member) && len(s.Fields) == len(names) && len(unlisted) == 1
}

// mayHold reports whether a field takes any JSON, or has a struct with names of the schemas
// that fits them or is named like an envelope's content.
func mayHold(p codefacts.Payload, f codefacts.Field, views []view) bool {
	p.Shape = f.Shape
	s, kind := p.Resolve(f.Shape)
	if kind == codefacts.Opaque {
		return s.Type == "" || s.Type == "encoding/json.RawMessage" || s.Type == "encoding/json/jsontext.Value"
	}
	named := slices.Contains([]string{"message", "msg", "record", "value", "content", "after"}, strings.ToLower(f.Name))
	return sharesName(s, views) && (named || !compare(p, views).failed())
}

func sharesName(s codefacts.Shape, views []view) bool {
	return slices.ContainsFunc(s.Fields, func(f codefacts.Field) bool { return lists(views, f.Name) })
}

func lists(views []view, name string) bool {
	return slices.ContainsFunc(views, func(v view) bool { return slices.Contains(v.Facts(v.at).Names, name) })
}

// eventType returns the name of the Go type in a message or in its own envelope, or "".
func eventType(p codefacts.Payload) string {
	typed := cmp.Or(p.Inner, &p)
	if typed.Shapes == nil {
		return ""
	}
	shape, _ := typed.Resolve(typed.Shape)
	return shape.Type
}
