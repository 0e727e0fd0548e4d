package rules

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/link"
)

// DualWrite reports a write of state and a publish that no outbox joins.
var DualWrite = evctl.Rule{
	ID:       "lint/dual-write",
	Severity: evctl.Error,
	Doc: `Code writes state and publishes an event as two steps that are not atomic.

Between the steps, the process can crash, the broker can be unavailable or the deadline can pass. The database and the
event stream then disagree: an order is never shipped, or an order is shipped that was never stored. Publishing first
only reverses the problem, and retrying both steps publishes twice. The failure appears under load and during deploys,
and rarely in tests.

Insert the event into an outbox in the transaction that writes the state, and let a relay publish it.
Validate the event before the insert, as ` + "`lint/event-not-validated`" + ` describes.
` + outboxByStore + `
Alternatively, derive the events from the table with change data capture.

Each call that publishes has a finding, in the innermost function that reaches both steps, with the call chain to each,
through interfaces and closures. A caller that adds a write of its own to such a function has a finding too,
but in Java, Kotlin and Python only if it writes a further table.

A broadcast over Redis Pub/Sub is a warning: Redis stores no such message, so its loss is often accepted.
A pair in generated code, such as an ent mutation with a hook, is reported at the calls of that code.

Confidence is *high* if every call is to a concrete function, *medium* if all implementations of an interface have the
same effect, and *low* if they differ. ` + "`lint.min-confidence`" + ` sets the lowest level reported.

## Verdicts

When a function writes and publishes, lint rates each publish safe, unsafe or undecided. If the function has several
writes, the worst verdict counts. An undecided publish is reported as ` + "`lint/undecided`" + `.

| The code | Verdict |
|---|---|
| The publish runs only if the write failed or was rolled back, or the reverse. | safe |
| The write and the publish are on different branches. Two tests of one unchanged local value count as one test. | safe |
| A helper takes one step only when it returns an error, and the caller then skips the other step. | safe |
| The steps are not in the same worker loop. A worker loop consumes messages or waits for shutdown, and otherwise ends only on failure. | safe |
| A relay publishes rows, and then deletes them or sets a column that its query filters on. | safe |
| A relay publishes the rows above a position in order, and then saves that position. | safe |
| The write goes to an outbox, or was committed with an outbox row. Lint does not check that the row and the publish carry the same event. | safe |
| The write goes to a catalogued cache or search index, or the transaction is read-only. | safe |
| Only a name suggests that the code is a relay, an outbox, a cache, an inbox, a rate limit or a counter. | undecided |
| One step handles the failure of a third call, or an error that a function returns after its write. The other step runs too. | undecided |
| One step runs only after ` + "`recover`" + ` has stopped a panic, such as a deferred alert. | undecided |
| A helper takes one step only when it fails. The helper runs after the other step, or reports its failure with ` + "`false`" + ` or ` + "`nil`" + `. | undecided |
| A helper takes one step only when it fails, and returns what another function makes of the error, as in ` + "`return h.reject(err)`" + `. | undecided |
| One step is in a loop that may end when its work is done: on a closed channel, an atomic flag or any error. | undecided |
| SQL runs a ` + "`DO`" + ` block or a function that is not built in, except in a query that returns a table's rows. | undecided |
| A query's text is not a constant, and one of the texts that may reach it writes or is an embedded file. If lint finds no such text, a call that returns rows is a read. | undecided |
| One step depends on a function that tests the other step's error, and lint cannot tell what the result means. Lint understands the package's own functions and a library's ` + "`Is…`" + ` functions. | undecided |
| A loop, here or in a callee, calls a list of functions. One function writes and another publishes. | undecided |
| The steps are under opposite tests of a field, a call's result or a variable that other code may change. | undecided |
| The message is a request or a reply through a broker, such as NATS ` + "`Request`" + ` and ` + "`Respond`" + `. | undecided |
| ` + "`main`" + ` calls one function that writes and one that publishes, and passes only constants. | undecided |
| A transaction is open, and lint finds no write in it. | undecided |
| Lint cannot follow one step, such as a method of an interface that nothing implements, or ` + "`Insert`" + ` of an uncatalogued database library. | undecided |
| Anything else. This includes a write in a branch on ` + "`sql.ErrNoRows`" + ` that goes on to the publish, and a loop that ends at ` + "`io.EOF`" + `. | unsafe |

Lint recognizes an outbox by its library, by a [declared effect](https://github.com/evctl/evctl/blob/main/docs/reference/sinks.md),
or by its name together with a relay that drains it. Code that reaches a broker publishes, even if its type is named
` + "`Outbox`" + ` or ` + "`Mock`" + `. An SNS message with a ` + "`PhoneNumber`" + ` is an SMS, and does not count as a publish.

The fingerprint of a finding depends on the callee, and on the constants and the repository's types among the arguments.
A call that moves within its function keeps its fingerprint, and a call with another topic gets a new one.
In every language, a function's dual writes stay known while their number does not grow, whatever their fingerprints.
An exception that matches by subject covers every call in the function.

## Indirect publishes

| The code | What lint does |
|---|---|
| stores a function in a field, variable, slice or map, directly or through a constructor or an option | It resolves a call to every function stored there. A field is tracked per type, not per instance. |
| looks up a handler in a map | It compares constant keys. If the key is unknown and only some handlers publish, confidence is low. |
| queues a closure without data parameters, such as an after-commit hook or a pool's job | It counts the publish where the closure is queued, outside the transaction. |
| gives a helper a closure that publishes, such as one that a transaction's callback returns | It reports the publish in the closure, so each user of the helper has a finding. A call whose argument may hold a named callback from elsewhere is undecided. |
| sends on a channel | It counts a publish if a receiver uses the value and then publishes. A wake-up signal, or a row id for an outbox relay, does not count. |
| writes a GORM model | It follows the model's ` + "`Before…`" + ` and ` + "`After…`" + ` hooks in the statement's transaction, except with ` + "`UpdateColumn`" + ` and ` + "`SkipHooks`" + `. |

A call that lint cannot follow is counted in the report if its name suggests a publish. Examples are ` + "`Publish`" + ` or ` + "`Enqueue`" + `
of an uncatalogued library, a stored function named ` + "`onEvent`" + `, and a send on a channel named ` + "`events`" + ` with no known receiver.

## Dependencies

A call into a dependency is undecided in these cases:

- The dependency both writes and publishes in that call.
- The package is too large to read, and the call stands beside a write or a publish. Lint reads 1 MiB of a package,
  and 8 MiB of all dependencies of a module.
- The function has a name like ` + "`Send`" + `, its package publishes elsewhere, and the call stands beside a write.

A handler's write is undecided if a consumer framework publishes after the handler.

## Middleware

If a middleware publishes and a handler behind it writes, that is a dual write. The finding stands at the handler's write,
once for each middleware. Lint follows ` + "`Use`" + `, ` + "`With`" + `, groups, mounted routers, per-route lists, slices and plain wrappers
in the catalogued routers, such as chi, echo, gin and gorilla/mux.

| The middleware | Verdict |
|---|---|
| publishes to report the handler's error | not reported |
| publishes as it refuses the request: on an error path before the handler or, in gin, beside an ` + "`Abort…`" + ` | not reported |
| publishes on any other error path | undecided |
| covers routes that are not known, or a route whose handler is not known | undecided |
| gets a value from other handlers, as with ` + "`c.Set(\"event\", e)`" + `, but none from this handler | undecided |

## Redis and Valkey

` + "`XADD`" + ` and ` + "`PUBLISH`" + ` are publishes in go-redis, redigo, rueidis and valkey-go. What a push onto a list means depends on
the module's other uses of the same key:

| The module | The push is |
|---|---|
| pops the list, or never reads or trims it | a publish, with medium confidence |
| reads the list, and trims it where it pushes | a cache write |
| only reads or only trims the list, takes batches from it, or uses keys that cannot be compared | undecided beside a write |

These calls are also undecided beside a write:

- a function named ` + "`Enqueue…`" + `, ` + "`Publish…`" + ` or ` + "`Produce…`" + ` that reaches no known broker or store;
- ` + "`Do`" + ` with an unknown command;
- a script that is unknown, or that sends or pushes;
- ` + "`ZADD`" + ` on a key from which the module takes members;
- a move onto a list that the module pops.

## Interfaces

Lint resolves an interface call by tracing which types reach the receiver. For example, a broker and an outbox may implement
the same interface.
Lint then reports only the code that receives the broker. If the trace fails, lint uses every type that the program assigns
to the interface. If the program assigns no type, lint uses every implementation in the repository.

## Java and Kotlin

| | Lint recognises |
|---|---|
| Writes | Spring Data, Spring JDBC and R2DBC, JDBC, JPA, Hibernate, jOOQ, MyBatis, Panache, Micronaut Data, Exposed, DynamoDB, MongoDB's driver, and SQL that changes rows in any other library |
| Publishes | Kafka's client, Spring Kafka, AMQP, JMS and Cloud Stream, Reactor Kafka, RabbitMQ, SQS, SNS, Kinesis, EventBridge, NATS, Google Pub/Sub, Azure Service Bus, MicroProfile's ` + "`Emitter`" + `, Micronaut's ` + "`@KafkaClient`" + ` and ` + "`@RabbitClient`" + `, a result under ` + "`@SendTo`" + ` or ` + "`@Outgoing`" + ` |
| Redis | Jedis, Lettuce, Spring Data Redis and Redisson. ` + "`XADD`" + ` and ` + "`PUBLISH`" + ` are publishes, and a change of a key is a cache write. A push onto a list, or a script, is undecided beside a write. |
| Outboxes | a table or entity whose name suggests an outbox, a table of events that a relay empties, Spring Modulith's registry, Debezium's ` + "`ExportedEvent`" + `, transaction-outbox |

| Code | Meaning |
|---|---|
| ` + "`@Transactional`" + `, ` + "`TransactionTemplate`" + `, ` + "`begin`" + ` and ` + "`commit`" + ` | The transaction covers every method that the code calls. Without a transaction, each write commits separately. |
| a call on ` + "`this`" + ` | Spring ignores the annotations of the called method. Quarkus and Micronaut apply them. |
| ` + "`REQUIRES_NEW`" + `, ` + "`NOT_SUPPORTED`" + `, ` + "`@Async`" + `, an executor | The code leaves the caller's transaction. |
| a changed field of an ` + "`@Entity`" + ` that the method has loaded | A write, if a transaction is open and not read-only. |
| ` + "`publishEvent`" + `, ` + "`registerEvent`" + `, ` + "`Event.fire`" + ` | A call of the listeners of the event's type. |
| ` + "`@TransactionalEventListener`" + `, ` + "`afterCommit`" + `, ` + "`AFTER_SUCCESS`" + ` | A send in such a listener is a dual write, because a crash after the commit loses the event. Lint reports it once, at the listener. |
| the same listener with Spring Modulith's registry | Safe if the listener waits for the send, and throws an exception when the send fails. The build must depend on ` + "`spring-modulith-starter-jdbc`" + `, ` + "`-jpa`" + `, ` + "`-mongodb`" + ` or ` + "`-neo4j`" + `. Turn on republishing, which is off by default. |
| a send after the commit of an outbox row | Safe, because the relay repeats a send that is lost. |
| a Kafka transaction together with a database transaction | Still a finding, because the two transactions commit separately. |

The result of a ` + "`Function`" + ` or ` + "`Supplier`" + ` bean is a publish if the build declares Spring Cloud Stream. Otherwise such a result
is undecided beside a write.

## Python

[Lint for Python](https://github.com/evctl/evctl/blob/main/docs/reference/python-lint.md) lists the libraries. Lint does not follow Python's transactions,
so it reports a publish before the commit under this rule too.

| The code | Verdict |
|---|---|
| It publishes in ` + "`transaction.on_commit`" + `, or in the receiver of a model's signal. | error, because a crash or a rollback separates the event from the write |
| It queues a job for Celery or RQ beside a write. | warning |
| It saves an outbox row, and may queue the job that relays such rows. | safe |
| It saves an outbox row that a relay in the repository sends, and also publishes directly. | undecided, because the two events may differ |
| It publishes, and then only updates rows, as a sweep does. | undecided |
| It calls a likely publisher of an unknown package beside a write. | undecided, once in each function; the finding prints the entry for ` + "`lint.sinks`" + ` |`,
}

func checkDualWrite(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	for _, pair := range p.Meets() { // each is a write and a publish that one function reaches
		if pair.InTx { // PublishInTx reports a publish before the commit
			continue
		}
		f := DualWrite.At(pair.Publish.Site.Pos, "%s writes %s (%s) and publishes (%s) non-atomically: one can succeed without the other",
			pair.Name, pair.Write.Object(), pair.Write.Sink, pair.Publish.Sink)
		f.Remedy = "insert the event into an outbox in the same transaction as the write, and let a relay publish it; see evctl explain lint/dual-write"
		if onlyBroadcasts(pair) {
			f.Severity = evctl.Warning
		}
		report(pair.About(f), pair.Confidence())
	}
}

// onlyBroadcasts reports whether every publish of a pair's call is a broadcast, whose loss is often accepted.
func onlyBroadcasts(pair link.Meet) bool {
	isDurable := func(publish *link.Effect) bool { return !isBroadcast(publish) }
	return isBroadcast(pair.Publish) && !slices.ContainsFunc(pair.Others, isDurable)
}
