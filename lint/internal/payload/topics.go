package payload

import (
	"maps"
	"path"
	"regexp"
	"slices"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/gotype"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// This file finds the topics that a program passes to a Kafka client in records, options and lists.

var (
	// kafkaCallee splits the key of a Kafka client's function into the package and the name.
	kafkaCallee = regexp.MustCompile(`^github\.com/(twmb/franz-go/pkg/kgo|segmentio/kafka-go|\w+/sarama|confluentinc/confluent-kafka-go(?:/v2)?/kafka)\.(.+)`)
	// kafkaName matches the names that Kafka allows, and so no pattern.
	kafkaName = regexp.MustCompile(`^[\w.-]+$`)
)

// KafkaTopics returns the topics of each call that publishes, subscribes or fetches. An unknown topic has no name.
// A fetch has the topics of the subscriptions in its own folder, because another folder may be another service.
func KafkaTopics(p *link.Program) (all []codefacts.Interaction) {
	c := &collector{Walk: trace.Walk{Tracer: trace.Of(p)}}
	add := func(call trace.Ref, kind codefacts.InteractionKind, topics []string) {
		for _, topic := range topics {
			all = append(all, codefacts.Interaction{Position: call.Frame.Position(call.Def().At), Kind: kind, Name: topic})
		}
	}
	subscribed, fetches := map[string][]string{}, map[string][]trace.Ref{} // by folder and library
	for _, f := range p.Funcs {
		if f.Library {
			continue
		}
		d := c.Declaration(f.Key)
		if d.Func != f { // the graph of a declaration includes its literals
			continue
		}
		for i, n := range d.Graph {
			if n.Op != lineage.Call {
				continue
			}
			callee := kafkaCallee.FindStringSubmatch(n.Key)
			if callee == nil {
				continue
			}
			scope := path.Dir(f.Pos.File) + " " + callee[1]
			call := trace.Ref{Frame: c.Frame(trace.Frame{Declaration: d}), Node: i}
			topics := c.subscribedTopics(call, callee[2])
			subscribed[scope] = append(subscribed[scope], topics...)
			add(call, codefacts.Consumes, topics)
			add(call, codefacts.Publishes, c.publishedTopics(call))
			if s := call.Site(); s != nil && s.Site.Has(catalog.Fetch) {
				fetches[scope] = append(fetches[scope], call)
			}
		}
	}
	for _, scope := range slices.Sorted(maps.Keys(fetches)) {
		for _, call := range fetches[scope] {
			add(call, codefacts.Consumes, subscribed[scope])
		}
	}
	return all
}

// publishedTopics returns the topics of a call's messages, which the message or the writer names.
func (c *collector) publishedTopics(call trace.Ref) (topics []string) {
	if kindOf(call) != gotype.Publishes {
		return nil
	}
	for _, message := range messageArguments(call) {
		topics = append(topics, c.topicsAmong(siteOfArgument(call, message).topics...)...)
	}
	return topics
}

// subscribedTopics returns the topics to which a call of the named function subscribes.
func (c *collector) subscribedTopics(call trace.Ref, name string) (topics []string) {
	first, list := valueOf(call.In(1)), trace.Value{}
	switch name {
	case "Consumer.Subscribe", "Consumer.ConsumePartition":
		return c.topicsAmong(first)
	case "NewReader":
		return c.topicsAmong(first.Field("Topic"))
	case "ConsumeTopics", "Client.AddConsumeTopics", "Consumer.SubscribeTopics":
		list = first
	case "ConsumerGroup.Consume":
		list = valueOf(call.In(2))
	default:
		return nil
	}
	if slices.ContainsFunc(call.Frame.Graph, func(n lineage.Node) bool { return n.Name() == "ConsumeRegex" }) {
		return []string{""} // franz-go then reads each topic as a pattern
	}
	for _, element := range contentOrigins(query{c, c.Walk}.wholeProgram(), list.Elements()) {
		topics = append(topics, c.topicsAmong(element)...)
	}
	return topics
}

// topicsAmong returns, for each calling context, the first candidate that is a constant topic, or else "".
func (c *collector) topicsAmong(candidates ...trace.Value) (topics []string) {
	c.inEachContext(func(q query) trace.Value {
		var open []trace.Value
		for _, candidate := range candidates {
			topic, pending := q.topic(candidate)
			if kafkaName.MatchString(topic) {
				topics = append(topics, topic)
				return resolved()
			}
			open = append(open, pending)
		}
		pending := firstOpen(open...)
		if !pending.Open {
			topics = append(topics, "")
		}
		return pending
	})
	return topics
}
