package protobuf

import (
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"
)

// linkKey returns a digest of all that linking a published file depends on: its text, and
// the declarations of its imports that have a name from that text. A history links one text with
// many states of its imports, and most states differ in other things.
//
// A shared link still points to the imports that it was made with. So a file has no key if
// the linker looks through the file at its imports, or into an imported message.
func (j job) linkKey() (_ digest, ok bool) {
	if j.role != published || j.opaque != nil || j.tree.words["public"] || j.tree.words["extend"] {
		return digest{}, false
	}
	key := j.tree.key.appendTo(make([]byte, 0, 1024))
	for _, dep := range j.imports {
		key = append(key, '\n')
		switch u := dep.unit; {
		case u == nil:
		case u.public || u.tree == nil || u.file.Package() == "google.protobuf": // which defines the options
			key = u.digest.appendTo(key)
		default:
			options, _ := u.file.Options().(*descriptorpb.FileOptions)
			key = append(appendText(key, string(u.file.Package())), byte(options.GetOptimizeFor()))
			key = appendNamed(key, u.file, j.tree.words)
			for i := range u.file.Services().Len() {
				key = appendName(key, "service", u.file.Services().Get(i), j.tree.words)
			}
		}
	}
	return j.compiler.digest(key), true
}

// scope is a file or a message.
type scope interface {
	Enums() protoreflect.EnumDescriptors
	Messages() protoreflect.MessageDescriptors
	Extensions() protoreflect.ExtensionDescriptors
}

// appendNamed appends the declarations whose names are among words, with what the linker checks of each.
func appendNamed(key []byte, in scope, words map[string]bool) []byte {
	for i := range in.Enums().Len() {
		e, kind := in.Enums().Get(i), "open enum"
		if e.IsClosed() {
			kind = "closed enum"
		}
		if e.Values().Len() > 0 && e.Values().Get(0).Number() == 0 {
			kind += " from 0"
		}
		key = appendName(key, kind, e, words)
		for j := range e.Values().Len() {
			key = appendName(key, string(e.Name()), e.Values().Get(j), words)
		}
	}
	for i := range in.Extensions().Len() {
		key = appendName(key, "extension", in.Extensions().Get(i), words)
	}
	for i := range in.Messages().Len() {
		m, kind := in.Messages().Get(i), "message"
		if m.IsMapEntry() {
			kind = "map entry"
		}
		key = appendNamed(appendName(key, kind, m, words), m, words)
	}
	return key
}

func appendName(key []byte, kind string, d protoreflect.Descriptor, words map[string]bool) []byte {
	if !words[string(d.Name())] {
		return key
	}
	return appendText(appendText(key, string(d.FullName())), kind)
}

// words returns the names and keywords of a text.
func words(text []byte) map[string]bool {
	found := map[string]bool{}
	for word := range strings.FieldsFuncSeq(string(text), func(c rune) bool { return c == '.' || c < 0x80 && !isLetter(byte(c)) }) {
		found[word] = true
	}
	return found
}

// share takes over the link of another unit, which may be nil, and reports whether it fits.
func (u *unit) share(other *unit) bool {
	if other == nil {
		return false
	}
	if u.tree = other.tree; u.describe() != nil {
		u.tree = nil
		return false // the linker says why, with a position
	}
	u.linked, u.missing, u.dropped, u.shared = other.tree, other.missing, other.dropped, true
	return true
}

// link returns a unit that was linked under a key, or nil.
func (c *Compiler) link(key digest) *unit {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.recent.links[key]
}

func (c *Compiler) keepLink(key digest, u *unit) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.recent.links[key] = u
}
