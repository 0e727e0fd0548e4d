// Package wire parses the headers that serializers put before a message to identify
// its schema: Confluent's prefix and GUID header, the AWS Glue header, and Avro's
// single object encoding.
//
// Call [ParseRecord] with the value and the schema header of a Kafka record, or
// [Parse] with any other message. The package does not contact a registry or validate
// payloads.
package wire
