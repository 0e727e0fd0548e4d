// Package confluent holds the recipe of docs/reference/kafka-clients.md for confluent-kafka-go.
// It is a module of its own, since that client needs cgo.
package confluent
