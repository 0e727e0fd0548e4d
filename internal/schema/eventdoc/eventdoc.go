// Package eventdoc reads the documents that hold the schemas of several events: AsyncAPI
// 2.x and 3.x, AsyncAPI message files, and the OpenAPI form of Amazon EventBridge.
//
// Each message yields schemas that contain whatever they refer to, and no descriptions or
// examples. So a schema's text changes only with the message, wherever its parts are
// written; Schema.Extract leads back to these places. The rest of a document is not validated.
package eventdoc

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl"
)

// A Document is what one file says about events.
type Document struct {
	File     string
	Position evctl.Position // of the part that lists the messages
	Messages []*Message     // that the application sends, with distinct names
	Gaps     []Gap
	Files    []string // that were read or looked for, the document first
	// Broken says that the file cannot be read, so its messages are not known.
	Broken bool
	// Library says that the file has no operations, so all its messages count as sent.
	Library bool
	// Uses holds the Definition of each message that is sent or received.
	Uses []evctl.Position
}

// A Message is one kind of event.
type Message struct {
	Name       string // letters, digits, '.', '_' and '-'
	Definition evctl.Position
	Topics     []Topic
	// Payload and Headers are nil if they cannot be read; the document has a Gap then.
	Payload, Headers *evctl.Schema
	HasHeaders       bool // otherwise Headers is an object without properties

	label  string // Name before it was made distinct
	naming naming
}

// A naming says where the name of a message comes from.
type naming int

const (
	byChannel naming = iota
	byKey
	declared
)

// A Topic is where a message is sent: a channel's address, or the source of an EventBridge event.
type Topic struct {
	Name     string
	Position evctl.Position
}

var parameter = regexp.MustCompile(`(^|[^${])\{[^{}]*\}`)

// Same reports whether two topics differ at most in the names of their parameters.
func (t Topic) Same(other Topic) bool {
	return parameter.ReplaceAllString(t.Name, "$1{}") == parameter.ReplaceAllString(other.Name, "$1{}")
}

// A Gap is a part of a document that yields no schema.
type Gap struct {
	Name          string // of the message or channel; empty for the whole document
	Position      evctl.Position
	Cause, Remedy string
	Received      bool              // the part can be read, but the application does not send it
	Content       [sha256.Size]byte // changes with the part, as far as it was read
}

// Read returns the document in a file, or nil if the file is well formed and of another
// kind. read returns a file by its slash-separated path from the repository's root.
func Read(file string, read func(file string) ([]byte, error)) *Document {
	r := &reader{read: read, files: map[string]*source{}, texts: map[string][]byte{}, doc: &Document{File: file, Position: evctl.Position{File: file}}}
	s := r.open(file)
	switch root := s.root; {
	case s.gap != nil:
		r.refuse(s, s.gap)
	case root.get("asyncapi") != nil:
		r.asyncAPI(root)
	case root.get("openapi") != nil:
		if !r.eventBridge(root) {
			return nil
		}
	case !r.messageFile(root):
		return nil
	}
	r.finish()
	return r.doc
}

// A reader reads one document.
type reader struct {
	read   func(file string) ([]byte, error)
	files  map[string]*source
	texts  map[string][]byte // of the files
	doc    *Document
	v2     bool // traits override the message
	uses   []*use
	values int // written for all schemas
}

// A use is a message with what the document does with it.
type use struct {
	Message
	sent             bool
	payload, headers func() (*evctl.Schema, *Gap)
}

func (r *reader) refuse(s *source, g *Gap) {
	g.Content = sha256.Sum256(s.raw)
	r.doc.Broken, r.doc.Gaps = true, []Gap{*g}
}

// skip records a part whose messages are not known.
func (r *reader) skip(name string, g *Gap) {
	if gap := (Gap{Name: name, Position: g.Position, Cause: g.Cause, Remedy: g.Remedy, Content: g.Content}); !slices.Contains(r.doc.Gaps, gap) {
		r.doc.Gaps = append(r.doc.Gaps, gap)
	}
}

// add records a use. Uses of one definition under one name are one message.
func (r *reader) add(u *use, topic Topic) {
	at := slices.IndexFunc(r.uses, func(other *use) bool { return other.Definition == u.Definition && other.label == u.label })
	if at < 0 {
		at, r.uses = len(r.uses), append(r.uses, u)
	}
	known := r.uses[at]
	known.sent = known.sent || u.sent
	if u.sent && topic.Name != "" && !slices.ContainsFunc(known.Topics, topic.Same) {
		known.Topics = append(known.Topics, topic)
	}
}

// HeadersSuffix follows the name of a message in the name of its headers.
const HeadersSuffix = ".headers"

// finish names the messages, and extracts their schemas.
func (r *reader) finish() {
	labels, taken := map[string]int{}, map[string]int{}
	for _, u := range r.uses {
		if u.sent {
			labels[u.label]++
		}
	}
	for _, u := range r.uses {
		r.doc.Uses = append(r.doc.Uses, u.Definition)
		if u.Name = u.label; !u.sent {
			r.receive(u)
			continue
		}
		if labels[u.label] > 1 && u.naming != byChannel && len(u.Topics) > 0 {
			u.Name = legal(u.Topics[0].Name) + "." + u.label
		}
		if taken[u.Name]++; taken[u.Name] > 1 {
			u.Name = fmt.Sprintf("%s.%d", u.Name, taken[u.Name])
		}
		u.Payload, u.Headers = r.extracted(u.Name, u.payload), r.extracted(u.Name+HeadersSuffix, u.headers)
		m := u.Message // without the functions, which hold the parsed files
		r.doc.Messages = append(r.doc.Messages, &m)
	}
}

func (r *reader) extracted(name string, extract func() (*evctl.Schema, *Gap)) *evctl.Schema {
	schema, gap := extract()
	if gap == nil {
		return schema
	}
	whole := *gap
	whole.Content = sha256.Sum256(append(schema.Text, gap.Content[:]...))
	r.skip(name, &whole)
	return nil
}

func (r *reader) receive(u *use) {
	payload, _ := u.payload()
	headers, _ := u.headers()
	headers = cmp.Or(headers, payload)
	verb := "an operation with action: send"
	if r.v2 {
		verb = "subscribe, which in AsyncAPI 2 means that others may subscribe"
	}
	r.doc.Gaps = append(r.doc.Gaps, Gap{
		Name: u.Name, Position: u.Definition, Received: true, Content: sha256.Sum256(slices.Concat(payload.Text, headers.Text)),
		Cause:  "the application does not send this message, so it has no published versions",
		Remedy: "check the change against the sender's document; if the application sends the message, list it under " + verb,
	})
}

var illegal = regexp.MustCompile(`[^A-Za-z0-9._-]+`)

// legal returns a name that a subject can have. A topic's slashes become dots.
func legal(name string) string {
	name = strings.NewReplacer("/", ".", "{", "", "}", "").Replace(name)
	return cmp.Or(strings.Trim(illegal.ReplaceAllString(name, "_"), "._-"), "message")
}

// Find returns the message of a name, or nil. d may be nil.
func (d *Document) Find(name string) *Message {
	if d != nil {
		for _, m := range d.Messages {
			if m.Name == name {
				return m
			}
		}
	}
	return nil
}

// Match returns the message of d that stands for a message of another state of the
// document, or nil. A name that the message does not declare may change, as it does
// between AsyncAPI 2 and 3: then the topic and the payload tell. d may be nil.
func (d *Document) Match(other *Document, m *Message) *Message {
	if same := d.Find(m.Name); same != nil || d == nil {
		return same
	}
	if found := d.renamed(other, m); found != nil && other.renamed(d, found) == m {
		return found
	}
	return nil
}

// renamed returns the only message under a new name that may be m, or nil.
func (d *Document) renamed(other *Document, m *Message) *Message {
	var equal, possible []*Message
	for _, c := range d.Messages {
		if other.Find(c.Name) != nil || !slices.ContainsFunc(c.Topics, func(t Topic) bool { return slices.ContainsFunc(m.Topics, t.Same) }) {
			continue
		}
		weakest := min(c.naming, m.naming)
		if c.label == m.label || weakest != declared && samePayload(c, m) {
			equal = append(equal, c)
		} else if weakest == byChannel {
			possible = append(possible, c)
		}
	}
	if len(equal) == 0 {
		equal = possible
	}
	if len(equal) != 1 {
		return nil
	}
	return equal[0]
}
