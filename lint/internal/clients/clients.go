// Package clients lists the JVM packages of the clients of brokers and stores.
//
// Lint names a source that imports a broker's client and was not analysed. In compiled code,
// a call into one of these packages is undecided if the catalogue does not describe it.
package clients

import (
	"slices"
	"strings"
)

// The names of the packages, separated by spaces. A name also covers its subpackages.
const (
	// Brokers are the clients that send messages.
	Brokers = `org.apache.kafka io.confluent.kafka reactor.kafka io.vertx.kafka io.micronaut.configuration.kafka
		com.rabbitmq reactor.rabbitmq io.micronaut.rabbitmq org.apache.qpid io.nats org.apache.pulsar org.apache.rocketmq
		org.apache.activemq javax.jms jakarta.jms org.eclipse.paho com.hivemq.client
		org.eclipse.microprofile.reactive.messaging io.smallrye.reactive.messaging
		org.springframework.kafka org.springframework.amqp org.springframework.jms org.springframework.pulsar org.springframework.cloud.stream
		io.awspring.cloud.sqs io.awspring.cloud.sns io.awspring.cloud.messaging software.amazon.kinesis
		software.amazon.awssdk.services.sqs software.amazon.awssdk.services.sns software.amazon.awssdk.services.kinesis
		software.amazon.awssdk.services.eventbridge software.amazon.awssdk.services.firehose
		com.amazonaws.services.sqs com.amazonaws.services.sns com.amazonaws.services.kinesis
		com.amazonaws.services.eventbridge com.amazonaws.services.kinesisfirehose
		aws.sdk.kotlin.services.sqs aws.sdk.kotlin.services.sns aws.sdk.kotlin.services.kinesis aws.sdk.kotlin.services.eventbridge
		com.google.cloud.pubsub com.google.cloud.spring.pubsub
		com.azure.messaging com.azure.spring.messaging com.azure.storage.queue com.microsoft.azure.servicebus`
	// Redis are the clients of Redis and Valkey, which store values and send messages.
	Redis = "redis.clients io.lettuce io.valkey org.redisson org.springframework.data.redis io.quarkus.redis io.vertx.redis"
	// Stores are the clients of the other databases.
	Stores = `com.mongodb org.springframework.data.mongodb org.litote.kmongo dev.morphia io.quarkus.mongodb
		software.amazon.awssdk.services.dynamodb software.amazon.awssdk.enhanced.dynamodb com.amazonaws.services.dynamodbv2
		aws.sdk.kotlin.services.dynamodb io.awspring.cloud.dynamodb com.azure.cosmos com.azure.data.tables
		com.google.cloud.firestore com.google.cloud.datastore com.google.cloud.spanner com.google.cloud.bigtable
		com.datastax org.springframework.data.cassandra com.couchbase.client org.springframework.data.couchbase
		org.neo4j.driver org.springframework.data.neo4j com.aerospike.client com.arangodb
		co.elastic.clients org.elasticsearch.client org.opensearch.client org.springframework.data.elasticsearch
		org.jdbi org.ktorm io.ebean io.r2dbc io.vertx.sqlclient io.vertx.mutiny.sqlclient org.hibernate.reactive`
)

// A Set holds the names of packages.
type Set []string

// Parse returns the set of a list of packages.
func Parse(list string) Set { return strings.Fields(strings.ReplaceAll(list, ".", "/")) }

// Has reports whether a class lies in or below one of the packages. Its name is in the JVM's form, as in io/nats/client/Connection.
func (s Set) Has(class string) bool {
	return slices.ContainsFunc(s, func(pkg string) bool {
		rest, hasPrefix := strings.CutPrefix(class, pkg)
		return hasPrefix && strings.HasPrefix(rest, "/")
	})
}
