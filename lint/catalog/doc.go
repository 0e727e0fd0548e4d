// Package catalog is internal to evctl: it lists, as data, the library calls that write,
// publish, commit or acknowledge. It knows libraries, not the code that uses them, and it
// judges nothing.
//
// Call [Default] for the libraries it ships with, then [Catalog.With] for the
// sinks of a configuration, and [Catalog.Lookup] for each callee.
//
// The data stand in data/, one file a library, one line a function:
//
//	module github.com/twmb/franz-go v1.22.3
//	(*github.com/twmb/franz-go/pkg/kgo.Client).ProduceSync  publish
//	(*database/sql.DB).ExecContext                          query sql=1
//
// First the function as go/types names it, then its effects joined by commas,
// then what its arguments mean. `interface` behind an interface's method makes
// each implementer of the interface count. A line that starts with # is a
// comment; `module` names the version that the lines were checked against, or
// says unchecked where it could not be had.
//
//	field (github.com/stripe/stripe-go/v82.Params).IdempotencyKey  set-key minted=sdk
//	shape ExecContext func(context.Context,string,...any)(database/sql.Result,error)  query sql=1
//
// A field has the effect where it is given a value. A shape stands for methods
// of that name and signature whoever declares them: * fits any name and any
// type, ... any further parameters, receiver a pattern of type names, imports a package that
// the declaring one imports.
//
// An operation stands for the functions of an SDK that have no line, and whose last parameter
// embeds a struct. The first line with a pattern that fits TYPE.FUNCTION of that parameter counts:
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
//	paved=…         the role of a function of pavedroad, with part, option, default, rows and deprecated; the effect may be none
//	ordered=true    the middleware applies only to the routes that are added later
//	command=…       the Redis command, where no argument names it
//	kind=…          what sort of thing, where one effect covers several
package catalog
