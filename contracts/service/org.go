package service

import (
	"slices"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/hidden"
	"github.com/evctl/evctl/internal/rfc/input"
)

// Org is what holds for all services of a run. The zero value knows nothing.
type Org struct {
	Topics     Input[map[string]Topic]
	Exceptions []exceptions.Row // the valid entries of the file, if there is one
	About      []evctl.Finding  // about the exceptions themselves

	// Subjects are the published event types; nil if there is no registry.
	Subjects map[string]Subject
	Lint     *Lint // nil if no code was analysed
	// Judged are files of events that the envelope family judges, so that what
	// is wrong there is its finding.
	Judged []string
	Fleet  []*Service
	// Fault is what is wrong with the topics file.
	Fault *Fault

	//lint:ignore U1000 read through package hidden
	runInputs
}

type runInputs = hidden.Field[input.Run]

// A Subject is an event type in the registry.
type Subject struct {
	Versions int // that are not retired
	Mode     evctl.Mode
}

// Lint is what the analysis of Go code found.
type Lint struct {
	Findings []evctl.Finding
	Folders  []string         // analysed, relative to the repository's root; with what is below them
	Facts    codefacts.Sealed // those of lint.Result
}

// A Topic is a Kafka topic as far as rules need it.
type Topic struct {
	Retention time.Duration // Forever for -1
	Segment   time.Duration // 0 where it is not set
	Position  evctl.Position
}

// Waivers returns the ids of the exceptions that the contract names, then of
// the others that are about the service.
func (s *Service) Waivers() []string {
	ids := slices.Clone(s.Spec.Waivers)
	for _, row := range s.Org.Exceptions {
		if row.Match.Service == s.Metadata.Name && !slices.Contains(ids, row.ID) {
			ids = append(ids, row.ID)
		}
	}
	return ids
}

// Exception returns the valid exception with an id.
func (o *Org) Exception(id string) (exceptions.Row, bool) {
	i := slices.IndexFunc(o.Exceptions, func(row exceptions.Row) bool { return row.ID == id })
	if i < 0 {
		return exceptions.Row{}, false
	}
	return o.Exceptions[i], true
}

// AboutException returns the first finding of the given rules about an
// exception.
func (o *Org) AboutException(id string, rules ...string) (evctl.Finding, bool) {
	for _, f := range o.About {
		if f.Subject == id && slices.Contains(rules, f.Rule) {
			return f, true
		}
	}
	return evctl.Finding{}, false
}
