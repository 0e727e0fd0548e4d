package readable

import (
	"slices"

	"github.com/evctl/evctl/compat/jsonschema/reasons"
	"github.com/evctl/evctl/compat/jsonschema/value"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

const (
	maxCandidates = 6
	maxSize       = 120 // of a candidate, in bytes
)

// candidates lists what the texts offer for a leaf: declared examples and
// defaults, then samples of its format. Fixed says that it is the value in question.
func candidates(v *value.Value, at *spot, fixed bool) []*value.Value {
	c := collector{original: v, fixed: fixed}
	for _, offer := range at.offers() {
		c.add(offer)
	}
	if v.Kind == jsondoc.String && len(c.list) < maxCandidates {
		c.samples(at.writer.Location)
	}
	return c.list
}

type collector struct {
	original *value.Value
	fixed    bool // the value in question: another kind would be another question
	list     []*value.Value
}

func (c *collector) add(v *value.Value) {
	same := func(o *value.Value) bool { return o.Key() == v.Key() }
	if c.fixed && v.Kind != c.original.Kind || same(c.original) || len(c.list) == maxCandidates || slices.ContainsFunc(c.list, same) {
		return
	}
	c.list = append(c.list, v)
}

// samples offers strings of the format that a location names; where it has a
// pattern of some length instead, strings that such patterns mostly mean.
func (c *collector) samples(at reasons.Location) {
	for _, s := range at.Sites() {
		n := s.Node()
		if format := n.Get("format"); format != nil && format.Kind == jsondoc.String {
			if text := sample(format.Text); text != "" {
				c.add(value.String(text))
			}
			continue
		}
		if n.Get("pattern") != nil && len(c.original.Text) >= shapely {
			for _, format := range []string{"uuid", "date-time", "date"} {
				c.add(value.String(sample(format)))
			}
		}
	}
}

// shapely is the length from which the shortest match of a pattern says that
// the pattern means a well-known shape, in bytes.
const shapely = 10

func sample(format string) string {
	switch format {
	case "date-time":
		return "2026-11-30T12:00:00Z"
	case "date":
		return "2026-11-30"
	case "time":
		return "12:00:00Z"
	case "duration":
		return "PT15M"
	case "uuid":
		return "0190d3a0-7b1c-7c3e-8a2b-0123456789ab"
	case "email", "idn-email":
		return "jo@example.com"
	case "hostname", "idn-hostname":
		return "example.com"
	case "ipv4":
		return "192.0.2.1"
	case "ipv6":
		return "2001:db8::1"
	case "uri", "iri", "uri-reference", "iri-reference", "url":
		return "https://example.com/1"
	}
	return ""
}
