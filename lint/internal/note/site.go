package note

// Notes for the pairing of writes and publishes.
const (
	// Store marks a site that stands for an assignment such as s.publisher = p. The target is a field or
	// a package variable that is or wraps an interface. The value of the note names the target, and
	// the site's only argument is the assigned value.
	Store = "store"
	// Literal marks a Store that is part of a struct literal. The value
	// identifies the literal, usually by its position.
	Literal = "literal"
	// Worker marks a site in a loop that may run until shutdown. The value
	// identifies the loop.
	Worker = "worker"
	// Ends is set beside Worker if the loop may end before shutdown.
	Ends = "ends"
)

// The values of the note Ends.
const (
	Perhaps   = "perhaps"        // the loop ends on an error, a flag or a closed channel, which may mean shutdown
	WithInput = "with its input" // the loop ends with its input, as at io.EOF
)

// Notes of routes and middleware.
const (
	Methods = "methods" // the constants in a route's list of methods, with spaces between them
	Ordered = "ordered" // flag: the middleware applies only to the routes that are added later
)

// Resends marks a call after which an HTTP client sends a failed POST again, unless its limit is 0 or false.
// The value names the receiver's field with the limit, or is "true" if the limit is the first argument.
const Resends = "resends"

// Durable is "no" if the broker forgets a message that nobody listens for.
const Durable = "durable"

// Cumulative is set on a call that acknowledges all earlier messages of a partition.
const Cumulative = "cumulative"

// The remaining constants are not notes. Each is the field Text of a special effects.Value.

// Phone marks one of the Parts of the effects.Value of a message, and means that the message is an SMS.
const Phone = "phone number"

// Subject marks one of the Parts of the effects.Value of a NATS message. The marked part
// has a single part itself, which is the subject that the message is sent to.
const Subject = "subject of the message"

// Nil marks the value of the expression nil. The Kind of that value is Unknown.
const Nil = "nil"
