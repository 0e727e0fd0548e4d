package envelope

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/envelope/wire"
	"github.com/evctl/evctl/internal/syntax/textenc"
)

// isCopyOf reports whether c has the texts of a numbered version.
func (c *compiledSchema) isCopyOf(version *compiledSchema) bool {
	same := func(a, b *evctl.Schema) bool { return bytes.Equal(textenc.ToLF(a.Text), textenc.ToLF(b.Text)) }
	return !version.isRemoteOnly() && same(c.schema, version.schema) && maps.EqualFunc(c.schema.Refs, version.schema.Refs, same)
}

// reviewedVersion returns the other version whose reader must accept a writer's record of c, or nil.
// That is the version which the topic pins, or else the latest bundled one. c may be nil.
func (r *recordReader) reviewedVersion(c *compiledSchema) *compiledSchema {
	if c == nil || !r.hasLocalSource || r.role.reads {
		return nil
	}
	reviewed := r.store.compiled[evctl.SchemaRef{Subject: c.subject(), Version: r.rule.subject.Version}]
	if reviewed == nil || reviewed == c || reviewed.err != nil {
		return nil
	}
	return reviewed
}

// isReadable reports whether the reviewed version reads a plain record that c accepts.
func (r *recordReader) isReadable(c *compiledSchema, format wire.Format, text []byte) bool {
	switch reviewed := r.reviewedVersion(c); {
	case reviewed == nil:
		return true
	case c.bytes == nil:
		return reviewed.bytes == nil && reviewed.accepts(Role{reads: true}, text)
	default:
		pair, data, err := c.bytes.readBy(reviewed).behind(format, text)
		return err == nil && pair.read(data, true) == nil && (!c.unbundled || pair.logical == nil || pair.logical(data) == nil)
	}
}

// mustBeReadable reports whether the subject's mode promises that the reviewed version, which
// must exist, reads the records of c. A schema that the bundle lacks counts as a later version.
func (r *recordReader) mustBeReadable(c *compiledSchema) bool {
	reviewed := r.reviewedVersion(c)
	mode, isSet := r.options.Modes[c.subject()]
	if !isSet && reviewed.schema.Message == c.subject() { // a message has the mode of its file, which loads first
		file := slices.IndexFunc(r.store.loaded.versions, reviewed.isCopyOf)
		mode, isSet = r.options.Modes[r.store.loaded.versions[file].subject()]
	}
	if c.unbundled || c.schema.Version > reviewed.schema.Version {
		return !isSet || mode.Forward
	}
	return !isSet || mode.Backward
}

// checkReviewed is checkSubject, after which the reviewed version reads a record of an unbundled schema.
func (r *recordReader) checkReviewed(ctx context.Context, file string, text []byte, h *wireHeader) (result, error) {
	found, err := r.checkSubject(ctx, file, text, h)
	reviewed := r.reviewedVersion(found.unbundled)
	if err != nil || reviewed == nil || found.fails() {
		return found, err
	}
	reader := *r
	reader.role = Reader(reviewed.schema.SchemaRef)
	read, err := reader.checkSubject(ctx, file, text, h)
	read.findings = slices.DeleteFunc(read.findings, func(f evctl.Finding) bool { return f.Severity < evctl.Error && f.Rule != rules.PayloadValid.ID })
	if pair := found.unbundled.readBy(reviewed).bytes; pair != nil && pair.logical != nil && pair.read(found.unbundledData, true) == nil {
		j := fullValidator{options: r.options, file: file} // a reader ignores logical types, but they bind a writer
		j.binaryRecord(&compiledSchema{schema: reviewed.schema, bytes: &codec{check: pair.check, resolve: pair.logical}}, wire.Confluent, found.unbundledData)
		for _, f := range j.findings {
			if f.Path = strings.TrimPrefix(f.Path, "/payload"); !found.plain {
				f.Path = "/data" + f.Path
			}
			read.findings = append(read.findings, f)
		}
	}
	if len(read.findings) == 0 {
		return found, err
	}
	found.breach = fmt.Sprintf("the serializer's schema %s allows a record that the bundled %s rejects: correct the record, or merge that schema and update the bundle",
		found.unbundled.schema.SchemaRef, reviewed.schema.SchemaRef)
	read.findings[0].Message += "; " + found.breach
	for _, f := range read.findings {
		if !r.mustBeReadable(found.unbundled) && r.options.Rules[rules.PayloadValid.ID] < evctl.Error {
			f.Rule, f.Severity = rules.PayloadValid.ID, evctl.Warning
		}
		found.findings = append(found.findings, f)
	}
	return found, err
}
