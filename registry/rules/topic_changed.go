package rules

import "github.com/evctl/evctl"

// TopicChanged reports: a published message left a topic.
var TopicChanged = evctl.Rule{
	ID:       "registry/topic-changed",
	Severity: evctl.Error,
	Doc: `A published message is no longer sent to one of its topics.

Consumers of that topic get no error: the events stop. The topic is the address of an AsyncAPI
channel or of its Kafka binding, or the source of an EventBridge event. Send the message to
both topics until the consumers have moved.
If the change is intended, record it with ` + "`" + `evctl accept --reason TEXT` + "`" + `.`,
}
