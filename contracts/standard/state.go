package standard

// A State is how a service or an operation stands against a requirement, or all of them.
type State string

// The states, the worst first. Only Holds is compliance.
const (
	Fails         State = "fails"
	NotKnown      State = "not known"
	Holds         State = "holds"
	NotApplicable State = "not applicable"
)
