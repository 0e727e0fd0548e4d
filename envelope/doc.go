// Package envelope validates records against their schemas, before a producer sends them.
// This program uses the output of "evctl bundle -o contracts.zip":
//
//	package main
//
//	import (
//		"context"
//		"fmt"
//		"log"
//		"os"
//
//		"github.com/evctl/evctl/envelope"
//	)
//
//	func main() {
//		bundle, err := os.ReadFile("contracts.zip") // or embed the file
//		if err != nil {
//			log.Fatal(err)
//		}
//		schemas, err := envelope.FromBundle(bundle)
//		if err != nil {
//			log.Fatal(err)
//		}
//		options := schemas.Options()
//		options.Topics["orders"] = envelope.TopicOptions{Subject: "order.paid"}
//		validator, err := envelope.NewValidator(context.Background(), schemas, options)
//		if err != nil {
//			log.Fatal(err)
//		}
//
//		record := []byte(`{"order_id": "o_1", "amount_minor": "45.99"}`)
//		if err := validator.ValidateKafkaRecord(envelope.Writer(), "orders", []byte("o_1"), nil, record); err != nil {
//			fmt.Println(err) // do not send the record
//		}
//	}
//
// # In a service
//
// Create one [Validator] at start-up, from [FromBundle], [FromFS], or a registry of the
// packages registry/confluent and registry/glue. Call [Validator.ValidateKafkaRecord] for a
// Kafka record, and [Validator.Marshal] or [Validator.Validate] for an event that goes into
// an outbox. An invalid record gives an [InvalidError]. Packages envelope/franz,
// envelope/httpguard and envelope/serve use a Validator in a Kafka client, an HTTP handler
// and a server.
//
// A record is an [Envelope] in JSON, Avro or Protobuf, with or without the wire header of a
// registry's serializer. [TopicOptions] also allow records without an envelope and
// tombstones, and [CloudEvents] allows CloudEvents 1.0. [Mode] selects whether a Validator
// rejects invalid records or only reports them.
//
// Under the lenient policy, a producer ([Writer]) may write only the fields that its schema
// declares. A consumer ([Reader]) ignores the fields that its schema does not declare, and
// validates the rest.
//
// The build tag evctl_json_only omits Avro and Protobuf. Such records then fail with an
// error that names the tag.
//
// # In a tool
//
// A [Checker] reads records as a Validator does, and also checks a stream's order, gaps,
// redeliveries and stale writers. All findings belong to the rules in package
// envelope/rules. The package gets schemas only from an [evctl.Source]. It publishes
// nothing, and writes no files except the temporary files of [Checker.Forks].
package envelope
