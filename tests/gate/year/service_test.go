package year

import (
	"fmt"
	"math/rand/v2"
	"slices"
)

// A service is the model of a team's code. The templates in testdata render the exported fields.
type service struct {
	Sources   [2]source
	Comments  []string // in the body of each handler
	Fields    []string // the optional fields of the event's type
	HasSchema bool     // the event's type has the directive that evctl registry new writes
	random    *rand.Rand
}

// A source is a file in Go and Python, and a class in Java.
type source struct {
	Name     string
	Handlers []*handler
}

// A handler writes a row and publishes an event. By default, the publish follows the commit.
type handler struct {
	Name                       string
	PublishesInTx, IsUndecided bool
}

// A codeStep is the content of one pull request to a service.
type codeStep struct {
	name        string
	change      func(*service)
	changesType bool // the author runs evctl registry new --from-type
}

var codeSteps = []codeStep{
	{name: "a comment", change: (*service).addComment},
	{name: "a moved function", change: (*service).moveHandler},
	{name: "a repair", change: (*service).publishAfterCommit},
	{name: "an optional field", change: (*service).addField, changesType: true},
}

// newService returns a service with an undecided call and a dual write in each source,
// and one publish inside a transaction for each repair.
func newService(seed, repairs int) *service {
	s := &service{
		random: rand.New(rand.NewPCG(uint64(seed), 0)),
		Sources: [2]source{
			{Name: "Checkout", Handlers: []*handler{{Name: "Place"}, {Name: "Archive", IsUndecided: true}}},
			{Name: "Support", Handlers: []*handler{{Name: "Reorder"}, {Name: "Restore", IsUndecided: true}}},
		},
	}
	for i := range repairs {
		s.Sources[i%2].add(&handler{Name: fmt.Sprintf("Import%d", i), PublishesInTx: true})
	}
	return s
}

// add puts a handler first, so that the lines of the other handlers shift.
func (s *source) add(h *handler) { s.Handlers = slices.Concat([]*handler{h}, s.Handlers) }

func (s *service) addComment() {
	s.Comments = append(s.Comments, fmt.Sprintf("Note %d.", len(s.Comments)))
}

func (s *service) addField() { s.Fields = append(s.Fields, fmt.Sprintf("field%d", len(s.Fields))) }

// moveHandler moves a handler from the longer source to the other source.
func (s *service) moveHandler() {
	from, to := &s.Sources[0], &s.Sources[1]
	if len(from.Handlers) < len(to.Handlers) {
		from, to = to, from
	}
	i := s.random.IntN(len(from.Handlers))
	to.add(from.Handlers[i])
	from.Handlers = slices.Delete(from.Handlers, i, i+1)
}

// publishAfterCommit makes the usual first repair, which leaves a dual write.
func (s *service) publishAfterCommit() {
	handlers := slices.Concat(s.Sources[0].Handlers, s.Sources[1].Handlers)
	unrepaired := slices.DeleteFunc(handlers, func(h *handler) bool { return !h.PublishesInTx })
	pick(s.random, unrepaired).PublishesInTx = false
}

// withDualWrite returns a copy with a new handler, which differs from a known dual write only in its name.
func (s *service) withDualWrite(name string) *service {
	planted := *s
	planted.Sources[s.random.IntN(2)].add(&handler{Name: name})
	return &planted
}
