package note

// Notes for the pairing of writes and publishes.
const (
	// Store marks a site that assigns its only argument to a field or package
	// variable that is or wraps an interface. The value names the field or variable.
	Store = "store"
	// Literal marks a Store that is part of a struct literal. The value
	// identifies the literal, usually by its position.
	Literal = "literal"
	// Worker marks a site in a loop that may run until shutdown. The value
	// identifies the loop.
	Worker = "worker"
	// Ends is Perhaps or WithInput if that loop may end before shutdown.
	Ends      = "ends"
	Perhaps   = "perhaps"        // the loop ends on an error, a flag or a closed channel, which may mean shutdown
	WithInput = "with its input" // the loop ends with its input, as at io.EOF
)

// Notes of routes and middleware.
const (
	Methods = "methods" // the constants in a route's list of methods, with spaces between them
	Ordered = "ordered" // flag: the middleware applies only to the routes that are added later
)

// Durable is "no" if the broker forgets a message that nobody listens for.
const Durable = "durable"

// Cumulative is set on a call that acknowledges all earlier messages of a partition.
const Cumulative = "cumulative"

// Phone is no note, but the Text of a marker among the parts of a message's abstract value.
// The marker means that the message is an SMS.
const Phone = "phone number"

// Subject is the Text of a marker like [Phone]. The marker's only part is the subject of a NATS message.
const Subject = "subject of the message"

// Nil is the Text of the abstract value of nil, whose Kind is Unknown.
const Nil = "nil"
