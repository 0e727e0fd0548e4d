package rules

import "github.com/evctl/evctl"

// CloudeventAttribute is the rule envelope/cloudevent-attribute.
var CloudeventAttribute = evctl.Rule{
	ID:       "envelope/cloudevent-attribute",
	Severity: evctl.Error,
	Doc: `An attribute of a CloudEvent violates CloudEvents 1.0.

SDKs and brokers reject such an event, or lose the attribute. specversion is "1.0", and id, source and type are required.
source is a URI reference, time an RFC 3339 time, datacontenttype a media type, and dataschema an absolute URI or a schema
ref. An extension has a name of a-z and 0-9, and is a string, a boolean or a 32-bit integer. Upper case in its name is only a
warning. An event has data or data_base64, not both. Correct the attribute in the producer.`,
}
