package eventdoc

import (
	"bytes"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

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
// document, or nil. Each message has at most one counterpart. d may be nil.
func (d *Document) Match(other *Document, m *Message) *Message {
	if same := d.Find(m.Name); d == nil || same != nil && unmoved(same, m) {
		return same
	}
	own, others := slices.Clone(d.Messages), slices.Clone(other.Messages)
	for _, alike := range []func(a, b *Message) bool{ // the best evidence first
		unmoved,
		func(a, b *Message) bool { return shareTopic(a, b) && sameContent(a, b) },
		func(a, b *Message) bool {
			return a.key != "" && a.key == b.key && (shareTopic(a, b) || a.distinct && b.distinct)
		},
		func(a, b *Message) bool { return shareTopic(a, b) && sameText(a.Payload, b.Payload) },
		func(a, b *Message) bool { return a.Name == b.Name },
		func(a, b *Message) bool {
			return shareTopic(a, b) && (a.label == b.label || a.unnamed() || b.unnamed())
		},
	} {
		for i, b := range others {
			at := slices.IndexFunc(own, func(a *Message) bool {
				return b != nil && (a.declared == b.declared || a.declared == "" || b.declared == "") && alike(a, b)
			})
			if at >= 0 && b == m {
				return own[at]
			} else if at >= 0 {
				own, others[i] = slices.Delete(own, at, at+1), nil
			}
		}
	}
	return nil
}

func (m *Message) unnamed() bool { return m.declared+m.key == "" }

// unmoved reports whether two messages have one name that does not just come from their order.
func unmoved(a, b *Message) bool {
	return a.Name == b.Name && (a.distinct && b.distinct || sameContent(a, b))
}

func shareTopic(a, b *Message) bool {
	return slices.ContainsFunc(a.Topics, func(t Topic) bool { return slices.ContainsFunc(b.Topics, t.Same) })
}

func sameContent(a, b *Message) bool {
	return sameText(a.Payload, b.Payload) && sameText(a.Headers, b.Headers)
}

func sameText(a, b *evctl.Schema) bool {
	if a == nil || b == nil {
		return false
	} else if bytes.Equal(a.Text, b.Text) {
		return true
	}
	x, err := jsondoc.Canonical(a.Text)
	y, _ := jsondoc.Canonical(b.Text)
	return err == nil && bytes.Equal(x, y)
}
