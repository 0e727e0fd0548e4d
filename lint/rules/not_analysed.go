package rules

import (
	"slices"
	"strings"
	"unicode"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/internal/clients"
	"github.com/evctl/evctl/lint/link"
)

// NotAnalysed reports a source file that lint has not read.
var NotAnalysed = evctl.Rule{
	ID:       "lint/not-analysed",
	Severity: evctl.Info,
	Doc: `A source file was not analysed: lint does not read its language, or it is not compiled or cannot be parsed.

Lint reads Go, [Python](https://github.com/evctl/evctl/blob/main/docs/reference/python-lint.md), and [the class files of Java and Kotlin](https://github.com/evctl/evctl/blob/main/docs/reference/java-kotlin.md).
` + "`evctl lint`" + ` names each Java or Kotlin source without a fresh class. Where no classes are read, as in the hook, Java
and Kotlin are treated like TypeScript and JavaScript: a file is named if it uses a broker's client. So is Python in a check without ` + "`lint.python.enabled`" + `.

Where Python is read, the finding is a warning. It names a missing interpreter, a file that cannot be parsed or exceeds a limit,
or an import of the repository's own code that does not resolve.

A dual write in such a file is not found. The summary of ` + "`evctl lint` and `evctl check -v`" + ` names the changed files, or all
of them in a run over the whole repository, and lint shows no tick. Tests are left out. A client is recognized by its import. An AWS SDK or a Redis client
counts if the file also names a broker or a command such as ` + "`xadd`" + `.

Other changed sources may publish through your own wrapper. They get no finding, but outside the hook the summary names
them in the same line, also in languages such as C#, Ruby and Rust. ` + "`lint.exclude`" + ` leaves a folder out.

Review the file manually, or give the SARIF report of another analyzer in the contract's ` + "`spec.evidence`" + `.`,
}

// checkNotAnalysed reports nothing: a program holds only Go. See [OtherLanguage].
func checkNotAnalysed(*link.Program, func(evctl.Finding, link.Confidence)) {}

// The import names of broker clients, separated by spaces. A name also covers its subpackages.
const (
	pythonClients = `kafka confluent_kafka aiokafka pykafka faust faststream quixstreams pika aio_pika aiormq amqp kombu nats pulsar stomp
		paho.mqtt celery dramatiq rq arq huey taskiq google.cloud.pubsub google.cloud.pubsub_v1 pubsub_v1
		azure.servicebus azure.eventhub azure.eventgrid azure.storage.queue`
	nodeClients = `kafkajs kafka-node node-rdkafka @confluentinc/kafka-javascript @platformatic/kafka amqplib amqp-connection-manager
		rabbitmq-client rascal rhea nats @nats-io node-nats-streaming pulsar-client mqtt bullmq bull bee-queue sqs-consumer sqs-producer
		@nestjs/microservices @nestjs/bull @nestjs/bullmq @golevelup/nestjs-rabbitmq @google-cloud/pubsub
		@azure/service-bus @azure/event-hubs @azure/eventgrid @azure/storage-queue`
	// An AWS SDK counts as a broker client if the file names one of its brokers.
	awsSDKs    = "software.amazon.awssdk com.amazonaws aws.sdk.kotlin boto3 aioboto3 botocore aiobotocore aws-sdk @aws-sdk"
	awsBrokers = "sqs sns kinesis eventbridge put_events"
	// A Redis or Valkey library counts as a broker client if the file names a command of streams, channels or queues.
	redisClients  = "redis aioredis valkey ioredis iovalkey @redis @valkey " + clients.Redis
	redisCommands = "xadd xread publish lpush rpush blpop brpop opsforstream convertandsend leftpush rightpush"
)

// OtherLanguage returns the finding about a file that uses a broker's client and is not
// Go. It calls read only for a source file of a language whose clients are known.
func OtherLanguage(file string, read func() []byte) (evctl.Finding, bool) {
	language := codefacts.OtherLanguage(file)
	brokers := clientsOf(language)
	if brokers == "" {
		return evctl.Finding{}, false
	}
	source := strings.TrimPrefix(string(read()), "\ufeff")
	client, line := firstImport(source, slices.Concat(generalClients(source), strings.Fields(brokers)))
	if client == "" {
		return evctl.Finding{}, false
	}
	f := NotAnalysed.At(evctl.Position{File: file, Line: line}, "this %s file uses %s and was not analysed", language, client)
	f.Subject, f.Remedy = file, "review its writes and publishes manually"
	switch language {
	case "Python":
		f.Remedy = "run evctl lint; set lint.python.enabled for evctl check"
	case "Java", "Kotlin":
		f.Remedy = "compile it with Maven or Gradle and run evctl lint; set lint.jvm.enabled for evctl check"
	}
	return f, true
}

// clientsOf returns the broker clients of a language, or "".
func clientsOf(language string) string {
	switch language {
	case "Java", "Kotlin":
		return clients.Brokers
	case "Python":
		return pythonClients
	case "TypeScript", "JavaScript":
		return nodeClients
	}
	return ""
}

// generalClients returns the import names of the AWS SDKs if a source mentions an AWS broker,
// and those of the Redis libraries if it mentions a messaging command.
func generalClients(source string) (names []string) {
	source = strings.ToLower(source)
	if containsAny(source, strings.Fields(awsBrokers)...) {
		names = append(names, strings.Fields(awsSDKs)...)
	}
	if containsAny(source, strings.Fields(redisCommands)...) {
		names = append(names, strings.Fields(redisClients)...)
	}
	return names
}

// firstImport returns the first of some packages that a source imports, and the line of that import.
func firstImport(source string, packages []string) (found string, line int) {
	for text := range strings.Lines(source) {
		line++
		for _, name := range importedNames(text) {
			for _, pkg := range packages {
				if isInPackage(name, pkg) {
					return pkg, line
				}
			}
		}
	}
	return "", 0
}

// isInPackage reports whether an imported name is a package, or lies below it.
func isInPackage(name, pkg string) bool {
	rest, hasPrefix := strings.CutPrefix(name, pkg)
	if !hasPrefix {
		return false
	}
	return rest == "" || rest[0] == '.' || rest[0] == '/'
}

// importedNames returns the names on a line that imports something.
func importedNames(line string) []string {
	line = strings.TrimSpace(line)
	startsImport := strings.HasPrefix(line, "import") || strings.HasPrefix(line, "from ")
	if !startsImport && !containsAny(line, "} from ", "require(", "import(") {
		return nil
	}
	return strings.FieldsFunc(line, func(c rune) bool {
		return !unicode.IsLetter(c) && !unicode.IsDigit(c) && !strings.ContainsRune("_.@/-", c)
	})
}
