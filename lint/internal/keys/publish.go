package keys

import (
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/gotype"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// This file finds the messages that a call publishes, itself or through its callees.

// maxPublishCalls bounds the calls that are followed from one site.
const maxPublishCalls = 200

// Publishes reports whether a site itself hands a message to a broker, or starts a named execution.
func Publishes(s *link.Site) bool {
	isOwnPublish := func(e *link.Effect) bool { return e.Next == nil && (e.Kind == catalog.Publish || e.MayPublish()) }
	return s.Sends && (s.Notes[note.IDField] != "" || slices.ContainsFunc(s.Effects, isOwnPublish))
}

// Messages returns a message for each path from a site to a publish.
func (t *Tracer) Messages(from *link.Site, repeat Repeat) (messages []*Message) {
	calls := 0
	var visit func(s *link.Site, frame *trace.Frame, path []hop)
	visit = func(s *link.Site, frame *trace.Frame, path []hop) {
		// A retry around a loop or a goroutine restarts a worker, and repeats no event.
		startsWorker := repeat.retries() && s != from && (s.How == effects.Go || s.InLoop && s.Notes[note.RetryLoop] == "")
		recurses := slices.ContainsFunc(path, func(h hop) bool { return h.site == s })
		if !s.Sends || startsWorker || recurses || calls > maxPublishCalls {
			return
		}
		calls++
		node, found := frame.Calls[s]
		call := trace.Ref{Frame: frame, Node: node}
		path = append(slices.Clip(path), hop{s, call})
		if len(frame.Graph) == 0 { // the function exceeds a limit, which lint/incomplete reports
			messages = append(messages, &Message{path: path, mayHaveID: true})
			return
		}
		if Publishes(s) {
			messages = append(messages, t.published(path))
			return
		}
		for _, target := range s.Targets {
			next := t.Root(target.Func)
			if found && target.Arg < 0 {
				next = t.Enter(call, target.Key)
			} else if next.Declaration == frame.Declaration { // a literal that is passed as a callback
				next = frame
			}
			for _, inner := range target.Sites {
				visit(inner, next, path)
			}
		}
	}
	visit(from, t.Root(from.In), nil)
	return messages
}

// Returned returns the messages that a handler returns for its router to publish. The handler stands in for the site.
func (t *Tracer) Returned(handler *link.Func) *Message {
	end := returnOf(t.Root(handler))
	m := t.newMessage([]hop{{&link.Site{Site: &effects.Site{Pos: handler.Pos}, In: handler}, end}})
	if len(end.Frame.Graph) > 0 {
		m.search(whole(end.To(end.Frame.Find(lineage.Return, handler.Key, 0))), inBody)
	}
	return m
}

// A hop is a call on the path to a publish. The call has node 0 if the graph lacks it.
type hop struct {
	site *link.Site
	call trace.Ref
}

// published searches the operands of the last call of a path.
func (t *Tracer) published(path []hop) *Message {
	m, last := t.newMessage(path), path[len(path)-1]
	body := gotype.CallOf(last.call.Def()).Data
	m.mayHaveID = body == 0 || !last.site.Has(catalog.Publish) // an unknown callee may add an id
	for i := 1; i < len(last.call.Def().In); i++ {
		switch operand, field := whole(last.call.In(i)), last.site.Notes[note.IDField]; {
		case field != "":
			m.ids = append(m.ids, messageID{name: field, value: operand.Field(field)})
		case i < body:
			m.search(operand, inDetail)
		case i == body:
			m.search(operand, inBody)
		default:
			m.search(operand, inHeaders)
		}
	}
	if last.site.Notes["channel"] != "" { // producer.Input() <- message
		for _, n := range last.call.Frame.Graph {
			if n.Op == lineage.Store && n.Key == "" {
				m.search(whole(last.call.To(n.In[0])), inBody)
			}
		}
	}
	return m
}

// Innermost returns the last site on the path to the publish that passes a test, or else the first site.
func (m *Message) Innermost(test func(*link.Site) bool) *link.Site {
	for _, h := range slices.Backward(m.path) {
		if !h.site.In.Dependency && test(h.site) {
			return h.site
		}
	}
	return m.path[0].site
}
