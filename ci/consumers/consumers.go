// Package consumers is internal to evctl: it lists the consumers of each event. Service
// contracts declare the consumers, in the repository and in the places that the
// configuration lists under consumers.
//
// Call [Read], then [Declared.Of] for one subject. [NewTable] lays out what a
// proposed schema would do to each. What a change breaks compat/impact decides.
package consumers

import (
	"cmp"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/impact"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/consumergroups"
)

// A Consumer is what one service declares to read of one subject from one topic.
type Consumer struct {
	Service  string           `json:"service"`
	Owner    string           `json:"owner,omitempty"`
	Subject  string           `json:"subject"` // empty: all subjects of the topic; see [Declared.Join]
	Topic    string           `json:"topic"`
	Group    string           `json:"group,omitempty"`
	Versions []int            `json:"versions"`        // none means all
	Reads    []string         `json:"reads,omitempty"` // fields; none means all
	Replays  bool             `json:"replays,omitempty"`
	Window   service.Duration `json:"-"` // how far back its replays reach, as far as the contract says it

	// EventType is the declared name, if Subject is this repository's other name for it.
	EventType string `json:"eventType,omitempty"`

	Position evctl.Position `json:"declared"` // of the versions in its contract

	Own    bool `json:"-"` // a contract of this repository declares it
	Listed bool `json:"-"` // it comes from a list, and not from a contract
	// Mismatches say what a fleet's report has found wrong with this declaration; nil if none has compared it.
	Mismatches []string `json:"-"`

	repository string // as a report names it
}

func (c Consumer) isSameDeclaration(other Consumer) bool {
	sameEvents := c.Topic == other.Topic && c.Subject == other.Subject && slices.Equal(c.Versions, other.Versions)
	sameReader := c.Service == other.Service && c.Group == other.Group && c.Replays == other.Replays
	return sameEvents && sameReader && slices.Equal(c.Reads, other.Reads)
}

// Declared is what contracts declare. The zero value is of nobody.
type Declared struct {
	Contracts []*service.Contract   // by service
	Consumers []Consumer            // by subject, service and topic
	Unasked   []string              // places that were not asked
	Unread    []evctl.Finding       // about contracts that cannot be read: what they declare is not known
	Published []service.Publication // by the repository's own contracts
	Notes     []string              // about the lists, such as their dates
	Lists     [][]byte              // the texts of the lists that were read
	// Unjoined has a note for each subject whose consumers may be missing because its topic is unknown.
	Unjoined map[string]string
	// Groups are the Kafka consumer groups in the lists. They are no declarations, and decide nothing.
	Groups []consumergroups.Group
	// Undeclared has notes for each subject, on the groups that no consumer accounts for.
	Undeclared map[string][]string
}

// Join adds an entry for each subject that a consumer of a whole topic reads.
// The entry without a subject stays, since other repositories may publish on the topic too.
func (d *Declared) Join(subjectsByTopic map[string][]string) {
	for _, c := range d.Of("") {
		for _, c.Subject = range subjectsByTopic[c.Topic] {
			if !slices.ContainsFunc(d.Consumers, c.isSameDeclaration) {
				d.Consumers = append(d.Consumers, c)
			}
		}
	}
	order(d.Consumers)
}

// Of returns the consumers of a subject.
func (d *Declared) Of(subject string) []Consumer {
	var out []Consumer
	for _, c := range d.Consumers {
		if c.Subject == subject {
			out = append(out, c)
		}
	}
	return out
}

// Readers returns them as compat/impact wants them. They are nil if no contract
// declares a consumer of anything: then nobody knows who reads.
func (d *Declared) Readers(subject string) []impact.Consumer {
	if len(d.Consumers) == 0 {
		return nil
	}
	return Readers(d.Of(subject))
}

// Readers turns consumers into what compat/impact wants, never nil.
func Readers(list []Consumer) []impact.Consumer {
	out := []impact.Consumer{}
	for _, c := range list {
		out = append(out, impact.Consumer{Name: c.Service, Versions: c.Versions, Reads: c.Reads, Replays: c.Replays})
	}
	return out
}

// Unknown says why somebody may read who is not declared here, or "".
func (d *Declared) Unknown() string {
	switch {
	case len(d.Unasked) > 0:
		return d.Unasked[0] + " was not queried"
	case len(d.Unread) > 0:
		return d.Unread[0].Position.File + " cannot be read"
	case len(d.Consumers) == 0:
		return "no contract declares a consumer"
	}
	return ""
}

// Publications returns what services publish of a subject.
func (d *Declared) Publications(subject string) []service.Publication {
	var out []service.Publication
	for _, c := range d.Contracts {
		for _, p := range c.Spec.Publishes {
			if slices.Contains(p.Events, subject) {
				out = append(out, p)
			}
		}
	}
	return out
}

// Contract returns the contract of a service, or nil.
func (d *Declared) Contract(name string) *service.Contract {
	i := slices.IndexFunc(d.Contracts, func(c *service.Contract) bool { return c.Metadata.Name == name })
	if i < 0 {
		return nil
	}
	return d.Contracts[i]
}

// add takes contracts over, except of services that are known already.
func (d *Declared) add(contracts []*service.Contract) {
	for _, c := range contracts {
		if d.Contract(c.Metadata.Name) != nil {
			continue
		}
		d.Contracts = append(d.Contracts, c)
		d.Consumers = append(d.Consumers, declarations(c)...)
	}
}

// Of returns the subjects that one contract names under consumes.
func Of(c *service.Contract) []Consumer {
	return slices.DeleteFunc(declarations(c), func(one Consumer) bool { return one.Subject == "" })
}

func declarations(c *service.Contract) []Consumer {
	var out []Consumer
	for i, s := range c.Spec.Consumes {
		one := Consumer{
			Service: c.Metadata.Name, Owner: c.Metadata.Owner, Topic: s.Topic, Group: s.Group,
			Versions: []int{}, Reads: s.Reads, Replays: s.Replays, Window: s.ReplayWindow,
			Position: c.Position("spec", "consumes", i),
		}
		if len(s.Events) == 0 {
			out = append(out, one)
		}
		for subject, versions := range s.Events {
			one.Subject = subject
			one.Versions = slices.Sorted(slices.Values(versions))
			one.Position = c.Position("spec", "consumes", i, "events", subject)
			out = append(out, one)
		}
	}
	order(out)
	return out
}

func order(list []Consumer) {
	slices.SortStableFunc(list, func(a, b Consumer) int {
		return cmp.Or(strings.Compare(a.Subject, b.Subject), strings.Compare(a.Service, b.Service),
			strings.Compare(a.Topic, b.Topic), strings.Compare(a.Group, b.Group))
	})
}
