package envelope

// A Summary holds the counts of a stream. Events = Valid + Invalid + Unchecked.
type Summary struct {
	Events    int `json:"events"`
	Valid     int `json:"valid"`
	Invalid   int `json:"invalid"`   // events with an error, including ordering errors
	Unchecked int `json:"unchecked"` // no error, but the payload was not checked

	// Plain counts records without an envelope that were validated against a schema.
	Plain int `json:"plain,omitempty"`
	// CloudEvents counts those of the events that are CloudEvents.
	CloudEvents CloudEventCounts `json:"cloudevents,omitzero"`
	// With Stream.Quarantine: its events, their corrections, and stubs. A stub, and a
	// quarantined event with a fault, count as Unchecked.
	Quarantined int `json:"quarantined,omitempty"`
	Corrections int `json:"corrections,omitempty"`
	Stubs       int `json:"stubs,omitempty"`

	Unregistered int `json:"unregistered"` // events whose schema is not registered
	Redelivered  int `json:"redelivered"`  // events seen before, unchanged
	Aggregates   int `json:"aggregates"`   // aggregates tracked
	// Unverified counts events that are older than their aggregate's latest version and
	// are not in the window. They may be redeliveries or conflicts.
	Unverified int `json:"unverified"`
	// Untracked counts events of aggregates beyond Options.Aggregates. Their order was not
	// checked.
	Untracked int `json:"untracked"`
	// Unordered counts events that lack the fields needed to check their order.
	Unordered int `json:"unordered"`
	Window    int `json:"window"`    // events remembered at most
	Forgotten int `json:"forgotten"` // events that left the window

	// Tombstones counts the skipped records without a value; see Stream.Topic.
	Tombstones int `json:"tombstones,omitempty"`
}

// Add adds the counts of another stream.
func (s *Summary) Add(other Summary) {
	s.Events += other.Events
	s.Valid += other.Valid
	s.Invalid += other.Invalid
	s.Unchecked += other.Unchecked
	s.Tombstones += other.Tombstones
	s.Plain += other.Plain
	s.CloudEvents.add(other.CloudEvents)
	s.Quarantined += other.Quarantined
	s.Corrections += other.Corrections
	s.Stubs += other.Stubs
	s.Unregistered += other.Unregistered
	s.Redelivered += other.Redelivered
	s.Aggregates += other.Aggregates
	s.Unverified += other.Unverified
	s.Untracked += other.Untracked
	s.Unordered += other.Unordered
	s.Window = max(s.Window, other.Window)
	s.Forgotten += other.Forgotten
}
