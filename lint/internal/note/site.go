package note

// Notes for the pairing of writes and publishes.
const (
	// Store marks a site that assigns its only argument to a field or package
	// variable that is or wraps an interface. The value names the field or variable.
	Store = "store"
	// Literal marks a Store that is part of a struct literal. The value is the
	// text of that literal's value.
	Literal = "literal"
	// Worker marks a site in a loop that may run until shutdown. The value
	// identifies the loop.
	Worker = "worker"
	// Ends is Perhaps or WithInput if that loop may end before shutdown.
	Ends      = "ends"
	Perhaps   = "perhaps"
	WithInput = "with its input"
)

// Notes of routes and middleware.
const (
	Methods = "methods" // the constants in a route's list of methods, with spaces between them
	Ordered = "ordered" // flag: the middleware stands only before the routes that are added later
)

// Durable is "no" if the broker forgets a message that nobody listens for.
const Durable = "durable"

// Cumulative is set on a call that acknowledges all earlier messages of a partition.
const Cumulative = "cumulative"

// Phone is the text of the part that marks a message as addressed to a phone.
const Phone = "phone number"

// Subject is the text of the part that holds the subject of a NATS message as its only part.
const Subject = "subject of the message"

// Nil is the text of the value nil, whose kind is unknown.
const Nil = "nil"
