package dashboard

import (
	"cmp"
	"slices"

	"github.com/evctl/evctl/ci/internal/listing"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/internal/consumergroups"
)

// Version is the version of the JSON shape. It rises when a field changes its
// meaning or goes away, not when one is added.
const Version = 1

// DecisionLimit is how many business days a decision may take.
const DecisionLimit = exceptions.DecisionDays

// A Dashboard is what is known of some repositories as of a day. Its lists are
// flat: each entry names its repository. dashboard.schema.json describes its
// JSON form.
type Dashboard struct {
	Version      int                    `json:"version"`
	Tool         string                 `json:"tool"` // evctl and its version
	Day          Day                    `json:"day"`  // ages and states are as of this day
	Repositories []Repository           `json:"repositories"`
	Findings     []listing.FindingGroup `json:"findingGroups,omitempty"`
	Exceptions   []Exception            `json:"exceptions"`
	Debt         []Debt                 `json:"debt"`
	Accepted     []AcceptedBreak        `json:"accepted,omitempty"`
	Services     []Service              `json:"services"`
	Measures     []Measure              `json:"measures"`
	Subjects     []Subject              `json:"subjects"`
	Consumers    []Consumer             `json:"consumers,omitempty"`
	Events       []Event                `json:"events"`
	Group        *Policy                `json:"group,omitempty"` // the platform group's, if it judged the repositories
	Trend        []Point                `json:"trend,omitempty"` // of earlier days
	History      []listing.History      `json:"history,omitempty"`

	ConsumerGroups consumergroups.List `json:"consumerGroups,omitzero"` // of a fleet with brokers
}

// A Repository is one source of the dashboard.
type Repository struct {
	Name     string          `json:"name"`
	Commit   string          `json:"commit,omitempty"` // the full object name that was judged
	From     string          `json:"from,omitempty"`   // the file, where it was read from an earlier run
	Day      Day             `json:"day,omitempty"`    // as of which it was judged
	Families []report.Family `json:"families"`
	Summary  report.Summary  `json:"summary"`
	Notes    []string        `json:"notes,omitempty"`
	Policy   *Policy         `json:"policy,omitempty"`  // its own
	Differs  []string        `json:"differs,omitempty"` // from the group's
	// CodeOwners are the owners of each path that holds approvals, approvers or evctl's CI jobs, if the repository uses approvals. A folder ends in a slash.
	CodeOwners map[string][]string `json:"codeOwners,omitempty"`
	// Exemptions are the ignored lint findings and the operations with the mode none.
	Exemptions []report.Exemption `json:"exemptions,omitempty"`
	// Authors has the authorship of each exemption's line, by file:line:column.
	Authors map[string]listing.Authorship `json:"authors,omitempty"`
	// Unjudged says why there is no verdict; empty if there is one.
	Unjudged string `json:"unjudged,omitempty"`
	Cause    Cause  `json:"cause,omitempty"` // of Unjudged; empty counts as Unreadable
	// ConsumersUnread says that not all of its consumers could be read. A fleet's report has the last known ones.
	ConsumersUnread bool `json:"consumersUnread,omitempty"`
	// Adoption is "adopted", "not adopted" or "lost" for a repository that a fleet has cloned, and empty otherwise.
	Adoption string `json:"adoption,omitempty"`
	// Assumed says that the repository was judged under the configuration and the contracts that evctl init would write.
	Assumed bool   `json:"assumed,omitempty"`
	Owner   string `json:"owner,omitempty"`
	// Gate is "on" if a CI file runs evctl, "off" if the configuration is missing or fails no check, and otherwise "no job".
	// It is empty if the source does not tell.
	Gate string `json:"gate,omitempty"`
	// Gaps says, for the families compat and lint, why a break or a dual write may be hidden; under upstream, why another error may be.
	Gaps map[string][]string `json:"gaps,omitempty"`
	// DualWritesDue is the first due date of the dual writes. Under an exception, that date is the exception's last day.
	DualWritesDue Day `json:"dualWritesDue,omitempty"`
}

// An Exception is one filed waiver. Reports of earlier runs tell only id,
// state and last day; what they do not tell is empty.
type Exception struct {
	Repository string   `json:"repository"`
	ID         string   `json:"id"`
	Rules      []string `json:"rules"`
	Covers     string   `json:"covers,omitempty"` // what it matches, in words
	Reason     string   `json:"reason,omitempty"`
	Owner      string   `json:"owner,omitempty"`
	Approver   string   `json:"approver,omitempty"`
	URL        string   `json:"url,omitempty"`
	Decision   string   `json:"decision"` // pending, approved, denied
	Filed      Day      `json:"filed,omitempty"`
	Decided    Day      `json:"decided,omitempty"`
	Expires    Day      `json:"expires,omitempty"` // the last day
	Closed     Day      `json:"closed,omitempty"`
	// Waives describes the findings that the exception matches.
	Waives exceptions.Description `json:"waives,omitzero"`
	// Took counts the business days from filing to the decision or, while
	// there is none, to the day of the dashboard it was gathered for; nil if
	// the day of filing is not known.
	Took     *int `json:"took,omitempty"`
	Renewals int  `json:"renewals,omitempty"` // how often it was renewed before
	Findings int  `json:"findings"`           // that it waives today
	// Unwaived counts the findings that it matches and does not waive, as after its last day.
	Unwaived int `json:"unwaived,omitempty"`
	// Unapproved says that the approver is none of the group's, so the exception waives nothing.
	Unapproved bool   `json:"unapproved,omitempty"`
	Renews     string `json:"renews,omitempty"` // the id of the exception that this one follows
	// Branches are the unmerged branches on which a request waits. Its id may be that of another entry.
	Branches []string `json:"branches,omitempty"`
}

// An Event is a step in the life of an exception, as git tells it.
type Event struct {
	Repository string `json:"repository"`
	Exception  string `json:"exception"`
	Step       string `json:"step"` // filed, approved, denied, closed, removed
	Day        Day    `json:"day"`
	By         string `json:"by,omitempty"` // the author of the change
	Commit     string `json:"commit,omitempty"`
}

// A Debt is a finding that the baseline lists.
type Debt struct {
	Repository string `json:"repository"`
	ID         string `json:"id"` // the fingerprint
	Rule       string `json:"rule"`
	Subject    string `json:"subject,omitempty"`
	Path       string `json:"path,omitempty"`
	Owner      string `json:"owner,omitempty"`
	Since      Day    `json:"since"`
}

// A Service is how one service stands to the clauses of the standard.
type Service struct {
	Repository string    `json:"repository"`
	Name       string    `json:"name"`
	Owner      string    `json:"owner,omitempty"`
	Verdicts   []Verdict `json:"verdicts"` // one a clause, by clause
	// Money and Mutating count the operations that move money and all that
	// mutate; nil if the contract does not tell.
	Money    *Coverage `json:"money,omitempty"`
	Mutating *Coverage `json:"mutating,omitempty"`
	// Publishes and Consumes are the topics of the contract.
	Publishes []string `json:"publishes,omitempty"`
	Consumes  []string `json:"consumes,omitempty"`
	Card
}

// A Coverage is how many of some operations comply: every requirement that
// applies to them holds.
type Coverage struct {
	Compliant int `json:"compliant"`
	Total     int `json:"total"`
	Due       Day `json:"due,omitempty"` // the last day by which all must; empty without a day of adoption
}

// A Verdict is what is known of one clause: of all that it speaks of in the
// service, the worst.
type Verdict struct {
	Clause   string  `json:"clause"` // KEY-001
	Outcome  Outcome `json:"outcome"`
	Why      string  `json:"why,omitempty"`
	Until    Day     `json:"until,omitempty"`    // of Pass: the last day of its evidence
	WaivedBy string  `json:"waivedBy,omitempty"` // of Waived: the ids of the exceptions, separated by spaces
}

// An Outcome is the state of a clause.
type Outcome string

// The outcomes. Only Pass is a pass.
const (
	Pass          Outcome = "pass"
	Waived        Outcome = "waived"
	Warn          Outcome = "warn"
	Inconclusive  Outcome = "inconclusive"
	Fail          Outcome = "fail"
	Broken        Outcome = "error" // its input cannot be read
	NotApplicable Outcome = "not applicable"
	NotConfigured Outcome = "not configured"
	NotProven     Outcome = "not proven" // it waits for a test of the running service
)

// outcomes are all of them, in the order of columns and bars.
func outcomes() []Outcome {
	return []Outcome{Pass, Waived, Warn, Inconclusive, Fail, Broken, NotProven, NotApplicable, NotConfigured}
}

// Worst returns the worst of some outcomes; what says nothing gives way.
func Worst(list ...Outcome) Outcome {
	worst := Outcome("")
	for _, o := range list {
		if slices.Index(severities(), o) >= slices.Index(severities(), worst) {
			worst = o
		}
	}
	return worst
}

func severities() []Outcome {
	return []Outcome{"", NotConfigured, NotApplicable, Pass, NotProven, Waived, Warn, Inconclusive, Fail, Broken}
}

// A Measure is a number that a service's metrics told.
type Measure struct {
	Repository string  `json:"repository"`
	Service    string  `json:"service"`
	Name       string  `json:"name"`           // one of the measures below
	Edge       string  `json:"edge,omitempty"` // of a retry ratio: caller and callee
	Value      float64 `json:"value"`
}

// The measures.
const (
	Duplicates = "suspected-duplicates"
	Unknown    = "unknown-outcomes-24h" // operations whose outcome is unknown for more than a day
	Operations = "operations"
	RetryRatio = "retry-ratio"
)

// A Subject is one event type.
type Subject struct {
	Repository string `json:"repository"`
	Name       string `json:"name"`
	Format     string `json:"format"` // json, avro, protobuf
	Owner      string `json:"owner,omitempty"`
	Mode       string `json:"mode"`
	Versions   int    `json:"versions"`
	Retired    int    `json:"retired,omitempty"`
	Deprecated string `json:"deprecated,omitempty"` // why
	Changed    Day    `json:"changed,omitempty"`    // when its files last changed
	Errors     int    `json:"errors"`
	Warnings   int    `json:"warnings"`
	// Looser are the settings under which the subject's check finds less than under the group's, separated by semicolons.
	Looser string `json:"looser,omitempty"`
}

// A Consumer is a service that declares to read a subject, which may be another
// repository's.
type Consumer struct {
	Repository string   `json:"repository"`
	Service    string   `json:"service"`
	Subject    string   `json:"subject"`         // empty: all subjects of the topic
	Versions   []int    `json:"versions"`        // none means all
	Reads      []string `json:"reads,omitempty"` // fields; none means all
	Replays    bool     `json:"replays,omitempty"`

	Owner        string `json:"owner,omitempty"`
	Topic        string `json:"topic,omitempty"`
	Group        string `json:"group,omitempty"`
	ReplayWindow string `json:"replayWindow,omitempty"`
	// Derived marks an entry that follows from another entry or list. Producers do not read it.
	Derived bool `json:"derived,omitempty"`
	// Assumed marks an entry of a contract that evctl init would write. Such an entry is also Derived.
	Assumed bool `json:"assumed,omitempty"`
	// Mismatches say where the declaration does not fit its producer; nil if it was not compared.
	Mismatches []string `json:"mismatches,omitzero"`
	// EventType is the declared name, if the subject has another.
	EventType string `json:"eventType,omitempty"`
}

// Join puts dashboards of several repositories together, sorted, as of a day.
// A pass whose evidence has ended by then is a pass no more.
func Join(tool string, day Day, parts ...Dashboard) Dashboard {
	d := Dashboard{Version: Version, Tool: tool, Day: day, Repositories: []Repository{}, Exceptions: []Exception{},
		Debt: []Debt{}, Services: []Service{}, Measures: []Measure{}, Subjects: []Subject{}, Events: []Event{}}
	if len(parts) == 1 { // those of a part say nothing about a whole
		d.Group, d.Trend = parts[0].Group, parts[0].Trend
	}
	for _, p := range parts {
		d.Repositories = append(d.Repositories, p.Repositories...)
		d.Exceptions = append(d.Exceptions, p.Exceptions...)
		d.Findings = append(d.Findings, p.Findings...)
		d.History = append(d.History, p.History...)
		d.Debt = append(d.Debt, p.Debt...)
		d.Accepted = append(d.Accepted, p.Accepted...)
		d.Services = append(d.Services, p.Services...)
		d.Measures = append(d.Measures, p.Measures...)
		d.Subjects = append(d.Subjects, p.Subjects...)
		d.Consumers = append(d.Consumers, p.Consumers...)
		d.Events = append(d.Events, p.Events...)
		if p.ConsumerGroups.Day >= d.ConsumerGroups.Day && !consumergroups.IsZero(p.ConsumerGroups) {
			d.ConsumerGroups = p.ConsumerGroups
		}
	}
	sortBy(d.Repositories, func(r Repository) []string { return []string{r.Name, r.From} })
	sortBy(d.Exceptions, func(e Exception) []string { return []string{e.Repository, e.ID} })
	sortBy(d.Findings, func(g listing.FindingGroup) []string { return []string{g.Repository, g.Rule, g.Waiver, g.WaivedBy} })
	sortBy(d.Debt, func(e Debt) []string { return []string{e.Repository, e.Rule, e.Subject, e.Path, e.ID} })
	sortBy(d.Accepted, func(b AcceptedBreak) []string { return []string{b.Repository, b.ID} })
	sortBy(d.Services, func(s Service) []string { return []string{s.Name, s.Repository} })
	sortBy(d.Measures, func(m Measure) []string { return []string{m.Name, m.Service, m.Edge, m.Repository} })
	sortBy(d.Subjects, func(s Subject) []string { return []string{s.Name, s.Repository} })
	sortBy(d.Consumers, func(c Consumer) []string { return []string{c.Subject, c.Service, c.Repository} })
	sortBy(d.Events, func(e Event) []string { return []string{string(e.Day), e.Repository, e.Exception} })
	for i := range d.Repositories {
		if d.Repositories[i].Families == nil {
			d.Repositories[i].Families = []report.Family{}
		}
	}
	for i := range d.Exceptions {
		if d.Exceptions[i].Rules == nil {
			d.Exceptions[i].Rules = []string{}
		}
	}
	for i, s := range d.Services {
		if s.Verdicts == nil {
			d.Services[i].Verdicts = []Verdict{}
		}
		slices.SortStableFunc(s.Verdicts, func(a, b Verdict) int { return cmp.Compare(a.Clause, b.Clause) })
		d.Services[i].age(day)
	}
	return d
}

func sortBy[T any](list []T, key func(T) []string) {
	slices.SortStableFunc(list, func(a, b T) int { return slices.Compare(key(a), key(b)) })
}
