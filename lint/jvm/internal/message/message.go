// Package message finds the classes that JVM code sends to a broker or stores in an outbox, and their topics.
//
// It starts at each send, and follows the body back through variables, builders, mappers and the project's
// methods. If the answer depends on a parameter, it is sought again for each caller. So each call of this
// method is a message of its own:
//
//	void publish(String topic, Object event) { kafka.send(topic, mapper.writeValueAsString(event)); }
package message

import (
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/jvm/internal/classfile"
	"github.com/evctl/evctl/lint/jvm/internal/flow"
	"github.com/evctl/evctl/lint/jvm/internal/frameworks"
	"github.com/evctl/evctl/lint/jvm/internal/project"
)

// A Message is one object that the code may send.
type Message struct {
	Content
	Module     *project.Module
	Client     string           // the class whose method sends; empty for a method's result
	Function   string           // that holds the first of Calls
	Calls      []evctl.Position // from the outermost call to the send
	Topics     []string         // the names that may stand for the event, the most specific first
	KafkaTopic string           // the topic, if an API of Kafka surely takes it as one
	Settings   []string         // the names of the fields and properties on the way to those
}

type finder struct {
	*flow.Program
	configured func(*project.Module) map[string]string
	mentions   map[callee][]method // the methods that call each
	graphs     map[method]*graph
	called     map[method][]ref
	settings   map[*project.Module]map[string]string
	queries    int // for the current send
	found      []Message
}

// A callee is a called method. Only a constructor has an owner, because other methods are inherited.
type callee classfile.Member

func calleeOf(m classfile.Member) callee {
	if m.Name != "<init>" {
		m.Owner = ""
	}
	return callee(m)
}

// The limits of one send: the depth of its wrappers, and its chains of callers.
const (
	maxCallers = 8
	maxQueries = 500
)

// Find returns the messages of a program. The classes must still have their code.
// The function configured returns the properties of a module's application.
func Find(classes []*project.Class, program *flow.Program, configured func(*project.Module) map[string]string) []Message {
	f := &finder{
		Program: program, configured: configured, mentions: map[callee][]method{},
		graphs: map[method]*graph{}, called: map[method][]ref{}, settings: map[*project.Module]map[string]string{},
	}
	var senders []method
	for _, class := range classes {
		for _, m := range class.Methods {
			if class.Module != nil && m.HasCode() && f.index(method{m, class}) {
				senders = append(senders, method{m, class})
			}
		}
	}
	for _, m := range senders {
		f.readSends(f.graph(m))
	}
	return f.found
}

// index notes what a method calls, and reports whether it may send.
func (f *finder) index(m method) (maySend bool) {
	code, _ := m.Code() // package flow reports damaged code
	for _, in := range code.Instructions {
		if isMethod := strings.HasPrefix(in.Member.Descriptor, "("); !isMethod || strings.HasPrefix(in.Member.Owner, "java/lang/") {
			continue
		}
		key := calleeOf(in.Member)
		if callers := f.mentions[key]; len(callers) == 0 || callers[len(callers)-1] != m {
			f.mentions[key] = append(callers, m)
		}
		maySend = maySend || f.readerOf(in.Member, m.class.Module) != nil
	}
	_, sendsResult := f.resultTopic(m)
	return maySend || sendsResult
}

// A reader returns what a send holds.
type reader func(q *query, send ref) []Content

// readerOf returns the reader for the calls of a method, or nil if the method sends nothing.
func (f *finder) readerOf(called classfile.Member, from *project.Module) reader {
	if strings.HasPrefix(called.Owner, "java/") || called.Name == "<init>" {
		return nil
	}
	switch f.Effect(called, from) {
	case frameworks.Publish, frameworks.PublishAsync:
		return (*query).sentContents
	case frameworks.Save, frameworks.Insert, frameworks.Execute:
		return (*query).rowContents
	}
	return nil
}

func (q *query) sentContents(send ref) []Content {
	q.noteTopics(send, true)
	if arguments, _ := send.arguments(); len(arguments) == 1 && len(send.operands) == 2 { // an emitter knows its channel
		q.addTopic(q.text(send.to(send.operands[0])))
	}
	return orUnknown(q.passed(send, asObject))
}

// resultTopic returns the topic, the channel or the binding to which a framework sends the result of a method.
func (f *finder) resultTopic(m method) (topic string, isSent bool) {
	module := m.class.Module
	if a, sends := f.Annotation(m.Annotations, frameworks.SendsResult, module); sends {
		_, isReply := f.Annotation(m.Annotations, frameworks.Reply, module)
		return a.Value("value"), !isReply
	}
	_, isBean := f.Annotation(m.Annotations, frameworks.Bean, module)
	isFunction := strings.HasSuffix(m.Descriptor, "/Function;") || strings.HasSuffix(m.Descriptor, "/Supplier;")
	return m.Name + "-out-0", isBean && isFunction && module.HasCloudStream()
}

func (f *finder) readSends(g *graph) {
	for _, n := range g.actions {
		if !n.isCall() && n.Op != classfile.Lambda {
			continue
		}
		if read := f.readerOf(n.Member, g.class.Module); read != nil {
			f.queries = 0
			f.follow(read, []ref{{n, &frame{graph: g}}})
		}
	}
	topic, isSent := f.resultTopic(g.method)
	if !isSent || len(g.results) == 0 {
		return
	}
	result := oneOf("", g.results...)
	result.Line = g.lastLine
	read := func(q *query, send ref) []Content {
		q.addTopic(topic)
		return q.contents(send, asObject)
	}
	f.queries = 0
	f.follow(read, []ref{{result, &frame{graph: g}}})
}

// follow records the messages of a chain of calls, the outermost first, or of its longer chains.
func (f *finder) follow(read reader, chain []ref) {
	f.queries++
	outermost := chain[0].frame.method
	q := &query{finder: f, module: outermost.class.Module, busy: map[ref]bool{}}
	var send ref
	for i, call := range chain {
		send = ref{call.node, &frame{graph: call.frame.graph, caller: send, isRoot: i == 0}}
	}
	contents := read(q, send)
	var callers []ref
	if q.needsCaller && len(chain) < maxCallers && f.queries < maxQueries {
		isRecursive := func(caller ref) bool {
			return slices.ContainsFunc(chain, func(call ref) bool { return call.frame.graph == caller.frame.graph })
		}
		callers = slices.DeleteFunc(slices.Clone(f.callers(outermost)), isRecursive)
	}
	for _, caller := range callers {
		f.follow(read, slices.Concat([]ref{caller}, chain))
	}
	if len(callers) == 0 {
		q.record(contents, chain)
	}
}

func (q *query) record(contents []Content, chain []ref) {
	m := Message{Module: q.module, Client: chain[len(chain)-1].Member.Owner, Topics: q.topics, KafkaTopic: q.kafkaTopic, Settings: q.settings}
	for _, call := range slices.Backward(chain) {
		if class := call.frame.class; class.Source != nil && !call.frame.Flags.Has(classfile.Bridge) {
			name, _, _ := strings.Cut(strings.TrimPrefix(call.frame.Name, "lambda$"), "$")
			m.Function = strings.ReplaceAll(flow.ClassName(class.Name), "/", ".") + "." + name
			m.Calls = slices.Insert(m.Calls, 0, evctl.Position{File: class.Source.File, Line: call.Line})
		}
	}
	for _, m.Content = range contents {
		if m.Calls != nil && !m.isForwarded {
			q.found = append(q.found, m)
		}
	}
}

func (f *finder) graph(m method) *graph {
	if f.graphs[m] == nil {
		f.graphs[m] = newGraph(m)
	}
	return f.graphs[m]
}

// targets returns the project's methods that a call or a lambda may run.
func (f *finder) targets(call *node, from *project.Module) (found []method) {
	owner := f.Class(call.Member.Owner, from)
	if owner == nil || !call.isCall() && call.Op != classfile.Lambda {
		return nil
	}
	receivers := []*project.Class{owner}
	if call.Op == classfile.Invoke || call.Op == classfile.Lambda && call.Site.Call == classfile.Invoke {
		receivers = f.Instances(owner, from)
	}
	for _, receiver := range receivers {
		if m, class := f.Body(receiver, call.Member); m != nil && !slices.Contains(found, method{m, class}) {
			found = append(found, method{m, class})
		}
	}
	return found
}

// callers returns the calls and the lambdas that may run a method.
func (f *finder) callers(m method) []ref {
	found, isKnown := f.called[m]
	if isKnown {
		return found
	}
	for _, caller := range f.mentions[calleeOf(classfile.Member{Owner: m.class.Name, Name: m.Name, Descriptor: m.Descriptor})] {
		g := f.graph(caller)
		for _, n := range g.actions {
			if n.Member.Name == m.Name && slices.Contains(f.targets(n, caller.class.Module), m) {
				found = append(found, ref{n, &frame{graph: g}})
			}
		}
	}
	f.called[m] = found
	return found
}
