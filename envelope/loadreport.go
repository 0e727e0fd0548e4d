package envelope

import (
	"fmt"

	"github.com/evctl/evctl"
)

// A LoadReport is the result of one attempt to load schemas: at start-up, in a refresh,
// or for a record with an unknown schema.
type LoadReport struct {
	Err      error         // the source failed, and the loaded schemas stay in use
	Problems []LoadProblem // sorted by subject and version
	// Superseded are versions that cannot be loaded and have a later one, such as a faulty
	// state in git's history. Their records fail, but they are no problems.
	Superseded []evctl.SchemaRef
	// UnenforcedRules is a sentence that names the subjects with protovalidate rules or
	// Confluent rule sets, or is empty. A Validator names a subject in one report only.
	UnenforcedRules string
}

// Result returns "failed", "partial" (there are problems) or "ok".
func (r LoadReport) Result() string {
	switch {
	case r.Err != nil:
		return "failed"
	case len(r.Problems) > 0:
		return "partial"
	}
	return "ok"
}

// A LoadProblem is a schema that could not be loaded. If an earlier load succeeded, that
// copy stays in use. Otherwise the schema's records fail with envelope/payload-unchecked.
type LoadProblem struct {
	Ref evctl.SchemaRef // version 0 means the whole subject
	Err error
}

func (p LoadProblem) Error() string { return fmt.Sprintf("schema %s: %v", p.Ref, p.Err) }

func (p LoadProblem) Unwrap() error { return p.Err }
