// Package verdict is internal to evctl: it holds the results of the standard's rules.
// There is one [Verdict] for each clause and item, with the position of its evidence.
// Rules write to a [Sheet]. The package judges nothing.
package verdict

import (
	"fmt"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
)

// An Outcome is the answer for one clause and one thing.
type Outcome string

// The outcomes. Only Pass is a pass.
const (
	Pass          Outcome = "pass"
	Fail          Outcome = "fail"
	Warn          Outcome = "warn"           // kept, but not as well as it should be
	Waived        Outcome = "waived"         // fails, and an exception covers it
	NotApplicable Outcome = "not applicable" // the clause does not speak of this
	NotConfigured Outcome = "not configured" // nobody asked: the contract names no input
	NotProven     Outcome = "not proven"     // only a test of the running service can tell, and none has
	Inconclusive  Outcome = "inconclusive"   // an input is missing or cannot be read this far
	Error         Outcome = "error"          // an input is broken; contract/ has the finding
)

// Outcomes returns all outcomes, the worst first.
func Outcomes() []Outcome {
	return []Outcome{Error, Fail, Inconclusive, Warn, Waived, NotProven, Pass, NotConfigured, NotApplicable}
}

// A Basis is what a pass rests on.
type Basis string

// The bases, the weakest first.
const (
	Declared Basis = "declared" // in a contract, or in a text that nothing runs
	Read     Basis = "read"     // from what runs: code, SQL, configuration
	Proven   Basis = "proven"   // against the running service
)

// A Verdict is the answer of a rule about one thing.
type Verdict struct {
	Rule     string                `json:"rule"`
	Clause   string                `json:"clause"`
	Service  string                `json:"service"`
	Item     string                `json:"item,omitempty"` // operation, client, topic, event type or exception; empty: the service
	Outcome  Outcome               `json:"outcome"`
	Message  string                `json:"message"` // what was found and what is wanted, or what the verdict rests on
	Position evctl.Position        `json:"location"`
	Evidence []evctl.Related       `json:"evidence,omitempty"`
	Severity evctl.Severity        `json:"severity"`        // of the finding; off where there is none
	Due      string                `json:"due,omitempty"`   // YYYY-MM-DD: until then it is a warning
	Views    string                `json:"views,omitempty"` // the rule that reports this fact, where it is not this one
	Waiver   *evctl.ExceptionState `json:"exception,omitempty"`
	Basis    Basis                 `json:"basis,omitempty"`  // of Pass and Warn
	Until    string                `json:"until,omitempty"`  // YYYY-MM-DD: the last day of a pass that rests on evidence
	Values   []string              `json:"values,omitempty"` // see evctl.Finding
	// Analyzer says that a pass rests on the team's own analyzer, whose rules evctl cannot verify.
	Analyzer bool `json:"analyzer,omitempty"`
	// Key tells the fingerprint of the verdict from that of another about the same item.
	Key string `json:"-"`
	// Repeats is the fingerprint of the finding that the verdict restates.
	Repeats string `json:"-"`
	// FormerItems are the items under which an earlier release may have reported the same fact.
	FormerItems []string `json:"-"`
	// FormerKey is the Key under which an earlier release may have reported the same fact.
	FormerKey string `json:"-"`
	// SharedID is the operationId that the item shares with another operation. What names the id covers the verdict too.
	SharedID string `json:"-"`
	// Cause is set if the item is an operation; see evctl.Finding.
	Cause string `json:"-"`
	// Overdue takes the place of Due once that day has passed.
	Overdue string `json:"-"`
	// Awaits is the test of the running service that would settle the verdict: probe or full-replay. It is empty if none would.
	Awaits string `json:"-"`
	// Handler says that the item is the code of an operation that has a verdict of its own.
	Handler bool `json:"-"`
	// Keyless marks a failure of KEY-001 in a service in which no operation takes a key.
	Keyless bool `json:"-"`
	// New keeps the failure of an operation apart from equal failures that the base branch has.
	New bool `json:"-"`
	// Absence, if set on an open verdict, searches the service's files and says what they lack, or returns "".
	// A lack fails the requirement but is no finding, so only reports pay for the search.
	Absence func() string `json:"-"`

	Money bool `json:"-"` // it is about something that moves money

	lacking, unsupported bool // see Unreadable
}

// CountsOperation reports whether the item is one of the service's mutating operations, which KEY-001 enumerates.
func (v Verdict) CountsOperation() bool { return v.Clause == "KEY-001" && v.Item != "" && !v.Handler }

// Unreadable reports whether a verdict is open because of a limit of evctl, and not because the
// team has yet to supply something. That is the case for what is inconclusive, unless a rule says otherwise.
func (v Verdict) Unreadable() bool { return v.unsupported || v.Outcome == Inconclusive && !v.lacking }

// Lacking marks a verdict as open because the team has yet to supply an input or to run a test.
func (v *Verdict) Lacking() *Verdict {
	v.lacking = true
	return v
}

// Unsupported marks a verdict as open because evctl does not read such an input.
func (v *Verdict) Unsupported() *Verdict {
	v.unsupported = true
	return v
}

// Finding returns the finding that a verdict is, if it is one of its own.
func (v Verdict) Finding() (evctl.Finding, bool) {
	if v.Severity == evctl.Off || v.Views != "" {
		return evctl.Finding{}, false
	}
	message := v.Message
	if v.Outcome == Inconclusive {
		message = "inconclusive: " + message
	}
	if v.Due != "" {
		message += "; becomes an error after " + v.Due
	}
	f := evctl.Finding{Rule: v.Rule, Severity: v.Severity, Subject: v.Service, Path: v.Item, Key: v.Key, Message: message,
		Position: v.Position, Related: v.Evidence, Exception: v.Waiver, Outcome: string(v.Outcome), Due: v.Due, Overdue: v.Overdue, Values: v.Values, Repeats: v.Repeats, Cause: v.Cause}
	for _, item := range v.FormerItems {
		if item != v.Item {
			f.FormerIDs = append(f.FormerIDs, evctl.Finding{Rule: v.Rule, Subject: v.Service, Path: item}.ID())
		}
	}
	if v.FormerKey != "" {
		f.FormerIDs = append(f.FormerIDs, evctl.Finding{Rule: v.Rule, Subject: v.Service, Path: v.Item, Key: v.FormerKey}.ID())
	}
	if v.SharedID != "" {
		f.FormerIDs = append(f.FormerIDs, evctl.Finding{Rule: v.Rule, Subject: v.Service, Path: v.SharedID, Key: v.Key}.ID())
		f.FormerPaths = []string{v.SharedID}
	}
	return f, true
}

// A Sheet collects the verdicts of one rule about one service.
type Sheet struct {
	Verdicts []Verdict
	About    string // the thing that the next verdicts are about
	Money    bool
}

// On makes the next verdicts about a thing of the service.
func (s *Sheet) On(item string, money bool) *Sheet {
	s.About, s.Money = item, money
	return s
}

func (s *Sheet) add(o Outcome, at evctl.Position, message string, args []any) *Verdict {
	s.Verdicts = append(s.Verdicts, Verdict{Item: s.About, Money: s.Money, Outcome: o, Position: at, Message: fmt.Sprintf(message, args...)})
	return &s.Verdicts[len(s.Verdicts)-1]
}

// Pass says that the clause is kept, as far as declarations show.
func (s *Sheet) Pass(at evctl.Position, message string, args ...any) *Verdict {
	return s.add(Pass, at, message, args).RestsOn(Declared)
}

// PassRead says that what runs keeps the clause.
func (s *Sheet) PassRead(at evctl.Position, message string, args ...any) *Verdict {
	return s.Pass(at, message, args...).RestsOn(Read)
}

// Fail says that the clause is broken: what was found and what is wanted.
func (s *Sheet) Fail(at evctl.Position, message string, args ...any) *Verdict {
	return s.add(Fail, at, message, args)
}

// Warn says that the clause is kept, but barely.
func (s *Sheet) Warn(at evctl.Position, message string, args ...any) *Verdict {
	return s.add(Warn, at, message, args).RestsOn(Declared)
}

// NotApplicable says why the clause does not speak of this.
func (s *Sheet) NotApplicable(at evctl.Position, why string, args ...any) *Verdict {
	return s.add(NotApplicable, at, why, args)
}

// NotConfigured says which input nobody named.
func (s *Sheet) NotConfigured(at evctl.Position, why string, args ...any) *Verdict {
	return s.add(NotConfigured, at, why, args)
}

// NotProven says which test of the running service is missing.
func (s *Sheet) NotProven(at evctl.Position, why string, args ...any) *Verdict {
	return s.add(NotProven, at, why, args)
}

// Inconclusive says what is missing to judge.
func (s *Sheet) Inconclusive(at evctl.Position, why string, args ...any) *Verdict {
	return s.add(Inconclusive, at, why, args)
}

// Broken says which input cannot be read.
func (s *Sheet) Broken(at evctl.Position, why string, args ...any) *Verdict {
	return s.add(Error, at, why, args)
}

// View marks all verdicts so far as views of what another rule reports.
func (s *Sheet) View(rule string) {
	for i := range s.Verdicts {
		s.Verdicts[i].View(rule)
	}
}

// Because adds a place that the verdict rests on.
func (v *Verdict) Because(at evctl.Position, message string, args ...any) *Verdict {
	if at.File != "" {
		v.Evidence = append(v.Evidence, evctl.Related{Position: at, Message: fmt.Sprintf(message, args...)})
	}
	return v
}

// RestsOn sets the basis of a pass or a warning. Other outcomes have none.
func (v *Verdict) RestsOn(basis Basis) *Verdict {
	if v.Outcome == Pass || v.Outcome == Warn {
		v.Basis = basis
	}
	return v
}

// Lasts sets the last day of a pass that rests on evidence of some time.
func (v *Verdict) Lasts(made time.Time, maxAge time.Duration) *Verdict {
	if !made.IsZero() && maxAge != service.Forever {
		v.Until = made.Add(maxAge).UTC().Format(time.DateOnly)
	}
	return v
}

// View marks the verdict as a view of what another rule reports.
func (v *Verdict) View(rule string) *Verdict {
	v.Views = rule
	return v
}
