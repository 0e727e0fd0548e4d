// Package eventdoc reads the documents that hold the schemas of several events: AsyncAPI
// 2.x and 3.x, AsyncAPI message files, and the OpenAPI form of Amazon EventBridge.
//
// Each message yields schemas that contain whatever they refer to, and no descriptions or
// examples. So a schema's text changes only with the message, wherever its parts are
// written; Schema.Extract leads back to these places. The rest of a document is not validated.
//
// registry/dir makes each sent message a subject that is edited in place, so no engine or command
// knows about documents. Schema.Extract maps lines back to the files, and internal/app/decide
// moves findings there.
//
// Traits are merged in their order. A trait overrides the message in AsyncAPI 2, and the message
// overrides a trait in AsyncAPI 3. A trait at a URL counts as one optional header. Keywords beside
// $ref count from draft 2019-09 on. In OpenAPI 3.0, nullable beside type allows null.
package eventdoc

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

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
}

// A Message is one kind of event.
type Message struct {
	Name       string // letters, digits, '.', '_' and '-'
	Definition evctl.Position
	Topics     []Topic
	// Payload and Headers are nil if they cannot be read; the document has a Gap then.
	Payload, Headers *evctl.Schema
	HasPayload       bool // otherwise Payload accepts everything
	HasHeaders       bool // otherwise Headers is an object without properties
	// ContentType is the media type without parameters, in lower case; empty if none is declared.
	ContentType   string
	ContentTypeAt evctl.Position

	label    string // Name before it was made distinct
	declared string // the value of name
	key      string // its messageId or key; empty if that is generated
	distinct bool   // no other message of the document has the label, which is not the channel's
}

// SharedName returns the name that the message declares, and whether another one of its document declares it too.
func (m *Message) SharedName() (name string, shared bool) {
	return m.declared, m.declared != "" && !m.distinct
}

// A Topic is where a message is sent: a channel's address, or the source of an EventBridge event.
type Topic struct {
	Name     string
	Position evctl.Position
}

// Same reports whether two topics differ at most in the names of their parameters.
// A parameter that moves to the place of another is a difference.
func (t Topic) Same(other Topic) bool {
	if t.Name == other.Name || !strings.Contains(t.Name, "{") {
		return t.Name == other.Name
	}
	parameter := regexp.MustCompile(`\$?\{+[^{}]*\}+`) // also ${…} and {{…}}, which are part of the name
	own, others := parameter.FindAllString(t.Name, -1), parameter.FindAllString(other.Name, -1)
	if len(own) != len(others) || !slices.Equal(parameter.Split(t.Name, -1), parameter.Split(other.Name, -1)) {
		return false
	}
	for i, name := range own {
		if name != others[i] && (name[0] == '$' || others[i][0] == '$' || name[1] == '{' || others[i][1] == '{' || slices.Contains(others, name)) {
			return false
		}
	}
	return true
}

// A Gap is a part of a document that yields no schema.
type Gap struct {
	Name          string // of the message or channel; empty for the whole document
	Position      evctl.Position
	Cause, Remedy string
	Received      bool              // the part can be read, but the application does not send it
	Dangling      bool              // a local reference leads nowhere
	Hides         bool              // the part may send messages whose names or topics are not known
	Content       [sha256.Size]byte // changes with the part, as far as it was read

	url *node // the value of a $ref, if the cause is that it leads outside the repository
}

// Read returns the document in a file, or nil if the file is well formed and of another
// kind. read returns a file by its slash-separated path from the repository's root; locate
// returns the file that has an absolute $id, or "". With allSent, every message counts as sent.
func Read(file string, allSent bool, read func(file string) ([]byte, error), locate func(id string) string) *Document {
	r := &reader{read: read, locate: locate, files: map[string]*source{}, texts: map[string][]byte{}, doc: &Document{File: file, Position: evctl.Position{File: file}}}
	r.allSent = allSent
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
	read        func(file string) ([]byte, error)
	locate      func(id string) string
	files       map[string]*source
	texts       map[string][]byte // of the files
	doc         *Document
	v2          bool // traits override the message
	allSent     bool
	uses        []*use
	contentType *node // the default
	values      int   // written for all schemas
}

// A use is a message with what the document does with it.
type use struct {
	Message
	sent             bool
	unused           bool // no operation that can be read names it
	hidden           bool // its definition or a trait cannot be read
	payload, headers func() (*evctl.Schema, *Gap)
}

func (r *reader) refuse(s *source, g *Gap) {
	g.Content, g.Hides = r.digestUnparsed(s), true
	r.doc.Broken, r.doc.Gaps = true, []Gap{*g}
}

// skip records a part whose messages are not known.
func (r *reader) skip(name string, g *Gap) {
	gap := *g
	if gap.Name, gap.Hides = name, true; !slices.Contains(r.doc.Gaps, gap) {
		r.doc.Gaps = append(r.doc.Gaps, gap)
	}
}

// add records a use. Uses of one definition under one name are one message.
func (r *reader) add(u *use, topic Topic) {
	u.sent = u.sent || r.allSent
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
	skipped := len(r.doc.Gaps) > 0
	for _, u := range r.uses {
		if u.Name = u.label; !u.sent {
			r.receive(u, skipped)
			continue
		}
		if u.distinct = !u.unnamed() && labels[u.label] == 1; !u.unnamed() && !u.distinct && len(u.Topics) > 0 {
			u.Name = legal(u.Topics[0].Name) + "." + u.label
		}
		if taken[u.Name]++; taken[u.Name] > 1 {
			u.Name = fmt.Sprintf("%s.%d", u.Name, taken[u.Name])
		}
		r.extract(u)
		m := u.Message // without the functions, which hold the parsed files
		r.doc.Messages = append(r.doc.Messages, &m)
	}
}

// extract gives a message its schemas, or records their gaps.
func (r *reader) extract(u *use) {
	record := func(name string, gap Gap, parts ...[]byte) {
		gap.Name, gap.Hides, gap.Content = name, u.hidden, sha256.Sum256(slices.Concat(append(parts, gap.Content[:])...))
		r.doc.Gaps = append(r.doc.Gaps, gap)
	}
	payload, gap := u.payload()
	headers, headersGap := u.headers()
	if u.hidden { // a trait may change either schema
		record(u.Name, *gap, payload.Text, headers.Text)
		return
	}
	if u.Payload = payload; gap != nil {
		u.Payload = nil
		record(u.Name, *gap, payload.Text)
	}
	if u.Headers = headers; headersGap != nil {
		u.Headers = nil
		record(u.Name+HeadersSuffix, *headersGap, headers.Text)
	}
}

// receive records a message that is not sent. If parts of the document were skipped,
// an unused message counts as content of the first, which may send it.
func (r *reader) receive(u *use, skipped bool) {
	payload, _ := u.payload()
	headers, _ := u.headers()
	if u.unused && skipped {
		first := &r.doc.Gaps[0]
		first.Content = sha256.Sum256(slices.Concat(first.Content[:], payload.Text, headers.Text))
		return
	}
	verb := "an operation with action: send"
	if r.v2 {
		verb = "subscribe, which in AsyncAPI 2 means that others may subscribe"
	}
	r.doc.Gaps = append(r.doc.Gaps, Gap{
		Name: u.Name, Position: u.Definition, Received: true, Content: sha256.Sum256(slices.Concat(payload.Text, headers.Text)),
		Cause: "the application does not send this message, so it has no published versions",
		Remedy: "check the change against the sender's document; if the application sends the message, list it under " + verb +
			"; asyncapi: {messages: all} in evctl.yaml compares every message",
	})
}

// legal returns a name that a subject can have. A topic's slashes become dots.
func legal(name string) string {
	name = strings.NewReplacer("/", ".", "{", "", "}", "").Replace(name)
	parts := strings.FieldsFunc(name, func(c rune) bool {
		return c > unicode.MaxASCII || !unicode.IsLetter(c) && !unicode.IsDigit(c) && !strings.ContainsRune("._-", c)
	})
	return cmp.Or(strings.Trim(strings.Join(parts, "_"), "._-"), "message")
}
