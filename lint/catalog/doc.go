// Package catalog is internal to evctl: it lists, as data, the library calls that write,
// publish, commit or acknowledge. It knows libraries, not the code that uses them, and it
// judges nothing.
//
// Call [Default] for the libraries it ships with, then [Catalog.With] for the
// sinks of a configuration, and [Catalog.Lookup] for each callee.
//
// The folder data has one file for each library, and one line for each function:
//
//	module github.com/twmb/franz-go v1.22.3
//	(*github.com/twmb/franz-go/pkg/kgo.Client).ProduceSync  publish
//	(*database/sql.DB).ExecContext                          query sql=1
//
// A line holds the function as go/types names it, its effects joined by commas, and the roles
// of its arguments. With the word `interface`, the line of an interface's method also holds for
// each implementation. A line that starts with # is a comment. A `module` line names the version
// against which the other lines were checked, or says "unchecked" if the module was not available.
//
//	field (github.com/stripe/stripe-go/v82.Params).IdempotencyKey  set-key minted=sdk
//	shape ExecContext func(context.Context,string,...any)(database/sql.Result,error)  query sql=1
//
// A `field` line gives the effect of an assignment to the field. A `shape` line describes all
// methods with that name and signature, whichever type declares them. In a shape, * matches any
// name or type, and ... matches any further parameters. Two notes narrow a shape: receiver=… is a
// pattern for the name of the receiver's type, and imports=… is a package that the declaring
// package must import.
//
// An `operation` line describes the functions of an SDK that have no line of their own. The type of
// their last parameter must embed the given struct. The patterns are matched against the names of
// that type and of the function, as in CustomerParams.Get, and the first matching line counts:
//
//	operation github.com/stripe/stripe-go/v82.Params *.Get*,*.List*  none
//
// Notes, where an entry has them:
//
//	pool=maybe      argument tx may be a pool or no transaction: the value decides
//	nested=true     a savepoint within tx
//	read=true       text that is not known counts as a read
//	batch=true      runs what Prepare put into an argument
//	async=true      the call returns before the broker answers
//	channel=true    a channel is returned: the effect is a send on it, or a receive
//	durable=no      the broker forgets the message
//	reply=true      an answer to one request
//	job=true        a job for a worker: it has no event schema
//	group=true      only for a reader of a consumer group
//	auto-ack=true   messages count as acknowledged when they are delivered
//	cumulative=true the acknowledgement covers all earlier messages; of a fetch: the client commits them by default
//	publishes=…     the function's results are published
//	method=…        the HTTP method
//	safe=true       changes nothing
//	retry=true      sends again by itself when sending fails
//	minted=sdk      the library makes up a key if it gets none
//	key-name=…      the header or field that the function sets, or takes for its key
//	sets=…          the part of a message that gets argument value; header: argument key names it
//	id-field=…      the field of the input by which the receiver recognises a repeat
//	pairs=true      names and values alternate, from argument key on
//	context=true    the call also takes its key from the context
//	keyed=true      the call takes its key in argument value or in the context, and nowhere else
//	payment=true    moves money; maybe: its parameters decide
//	pays-if=F:V,…   with payment=maybe: moves money at once if field F is V, and none without these fields
//	minor=true      a second call is usually refused, or only leaves an unused object behind
//	no-key=true     the SDK has no place for a key in this call
//	instead=…       the method that does the same with a key
//	idempotent=true a second call changes nothing more
//	fields=…        argument value is a struct, or a slice of them, with method, path and handler in these fields
//	table-field=…   the field of argument value that names the table
//	sql-field=…     the field of argument value that holds the text
//	hooks=…         the operations whose Before and After methods of the model run in the statement's transaction
//	model=type-argument  the model is the type argument of the receiver
//	atomic=true     all writes of the call happen or none
//	statement=…     kind of the SQL text
//	version=…       UUID version
//	paved=…         the job of a function of pavedroad; lint/internal/note explains it and the notes that go with it
//	ordered=true    the middleware applies only to the routes that are added later
//	command=…       the Redis command, where no argument names it
//	kind=…          what sort of thing, where one effect covers several
package catalog
