package report

// Lost is what only the old side of evctl validate --fork-of has.
type Lost struct {
	Events []LostEvent `json:"events"` // in the order of the old side
	// Undecided are the events that the new side lacks and may have deleted.
	Undecided []LostEvent `json:"undecided"`
	Keys      []LostKey   `json:"idempotencyKeys,omitzero"` // nil if keys were not compared
	Omitted   int         `json:"omitted,omitempty"`        // entries that the lists had no room for
}

// A LostEvent has only its id if a relay has deleted its row.
type LostEvent struct {
	EventID          string `json:"event_id"`
	EventType        string `json:"event_type,omitempty"`
	AggregateType    string `json:"aggregate_type,omitempty"`
	AggregateID      string `json:"aggregate_id,omitempty"`
	AggregateVersion int64  `json:"aggregate_version,omitempty"`
	WriterEpoch      int64  `json:"writer_epoch,omitempty"`
	Replaced         bool   `json:"replaced,omitempty"` // the new side has another event with this version
}

// A LostKey is a request that the new database does not know, or not as completed, or has run again.
type LostKey struct {
	Tenant   string `json:"tenant"`
	Endpoint string `json:"endpoint"`
	Key      string `json:"key"`
	Status   string `json:"status"`             // in the old database: in_progress, completed or expired
	Repeated bool   `json:"repeated,omitempty"` // the request may have run on both sides
}
