package sameschema

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/jsonschema"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A Classifier finds the versions that differ only in descriptions, comments, spacing, or in ids
// that change the target of no reference. The zero value is ready, and safe for concurrent use.
type Classifier struct {
	mu       sync.Mutex
	outlines map[[3]string]*outline // by format, address and text: many versions refer to one document
	bytes    int                    // of those texts
	scratch  []byte                 // reused by outline
	uses     map[string]int         // reused by key
}

// An outline is a document without descriptions, and with its addresses set apart.
type outline struct {
	text      []byte   // replaced by its digest when it is complete
	addresses []string // what each id and reference may mean, under any draft
	isUnknown bool
}

// LastEquals returns the last equal of each version. The references of a JSON Schema with a later equal
// resolve or are opaque. Equal Protobuf versions are adjacent, since a version in between can show a reused number.
func (c *Classifier) LastEquals(versions []*evctl.Schema, sem evctl.Semantics) []*evctl.Schema {
	equals, last, resolves := slices.Clone(versions), map[Digest]*evctl.Schema{}, map[Digest]bool{}
	for i := len(versions) - 1; i >= 0 && len(versions) > 1; i-- {
		s, key := versions[i], c.key(versions[i])
		dangles := func(r jsonschema.BrokenRef) bool { return !slices.Contains(s.Opaque, strings.Split(r.URI, "#")[0]) }
		if last[key] == nil || s.Format == evctl.Protobuf && last[key] != equals[i+1] {
			last[key] = s
		} else if resolves[key] || s.Format != evctl.JSON || !slices.ContainsFunc(jsonschema.BrokenRefs(s, sem), dangles) {
			equals[i], resolves[key] = last[key], true
		}
	}
	return equals
}

// key replaces each address by the place of its previous use, because only the equality of addresses decides a target.
func (c *Classifier) key(s *evctl.Schema) Digest {
	c.mu.Lock()
	defer c.mu.Unlock()
	key, addresses := fmt.Appendf(make([]byte, 0, 512), "%s%q%q", s.Format, s.Message, s.Opaque), append(make([]string, 0, 64), s.Opaque...)
	add := func(document *evctl.Schema, address string) {
		o := c.outline(s.Format, address, document.Text)
		if key, addresses = append(key, o.text...), append(addresses, o.addresses...); o.isUnknown || document != s && len(document.Refs) > 0 {
			key = fmt.Appendf(key, "%p", s) // equals no other version
		}
	}
	add(s, s.BaseURI())
	names := slices.AppendSeq(make([]string, 0, 16), maps.Keys(s.Refs))
	slices.Sort(names)
	for _, name := range names {
		ref := s.Refs[name]
		if key, addresses = append(key, ref.File...), append(addresses, name); s.Format != evctl.JSON || !strings.Contains(name, ":") {
			key, name = fmt.Appendf(key, "%q", name), ref.BaseURI()
		}
		add(ref, name)
	}
	clear(c.uses)
	for i, address := range addresses {
		key = binary.AppendUvarint(key, uint64(c.uses[address]))
		c.uses[address] = i + 1
	}
	return sha256.Sum256(key)
}

func (c *Classifier) outline(format evctl.Format, address string, text []byte) *outline {
	const maxBytes = 16 << 20
	if known := c.outlines[[3]string{string(format), address, string(text)}]; known != nil {
		return known
	}
	if c.bytes += len(text); c.outlines == nil || c.bytes > maxBytes {
		c.outlines, c.uses, c.bytes = map[[3]string]*outline{}, map[string]int{}, len(text)
	}
	o := &outline{text: c.scratch[:0], addresses: []string{address}}
	if format == evctl.Protobuf {
		o.text = protobufTokens(text)
	} else if doc, err := jsondoc.Borrow("", text, nil); err != nil {
		o.isUnknown = true
	} else {
		isSchema := make([]bool, doc.Values) // by ordinal
		jsonschema.Walk(doc, jsonschema.Draft2020, func(n *jsondoc.Node) { isSchema[n.Ordinal] = format == evctl.JSON })
		o.write("", doc.Root, []string{address}, isSchema, format == evctl.Avro)
	}
	c.scratch, o.text = o.text, new(sha256.Sum256(o.text))[:]
	c.outlines[[3]string{string(format), address, string(text)}] = o
	return o
}

// write also collects the addresses outside schemas, because a reference can make any value a schema.
func (o *outline) write(name string, n *jsondoc.Node, bases []string, isSchema []bool, isAvro bool) {
	if o.text = append(o.text, byte(n.Kind)); n.Bool {
		o.text[len(o.text)-1] = 't' // true is a kind of its own
	}
	for _, text := range []string{name, n.Text} {
		o.text = append(binary.AppendUvarint(o.text, uint64(len(text))), text...)
	}
	for _, keyword := range []string{"$id", "id", "$ref", "$dynamicRef", "$recursiveRef", "$schema"} {
		if address, _, _ := strings.Cut(strings.Clone(n.TextOf(keyword)), "#"); address != "" && !o.isUnknown {
			meanings := append(make([]string, 0, 4), address)
			for _, base := range bases {
				meanings = append(meanings, jsonschema.Join(base, address))
			}
			if o.addresses = append(o.addresses, meanings...); strings.HasSuffix(keyword, "id") {
				bases, o.isUnknown = slices.Compact(slices.Concat(bases, meanings[1:])), len(bases) > 32 // each relative id doubles the bases
			}
			if isSchema != nil && isSchema[n.Ordinal] && keyword != "$schema" && !strings.Contains(address, "json-schema.org") { // a metaschema is known by its address
				n.Get(keyword).Text = "address" + n.TextOf(keyword)[len(address):]
			}
		}
	}
	for _, item := range n.Items {
		o.write("", item, bases, isSchema, isAvro)
	}
	for _, m := range n.Members {
		describes := isAvro && m.Name == "doc" || isSchema != nil && isSchema[n.Ordinal] && (m.Name == "description" || m.Name == "title" || m.Name == "$comment")
		if m.Name == "default" || m.Name == "const" {
			o.write(m.Name, m.Value, bases, nil, false)
		} else if !describes || m.Value.Kind != jsondoc.String {
			o.write(m.Name, m.Value, bases, isSchema, isAvro)
		}
	}
	o.text = append(o.text, ')')
}
