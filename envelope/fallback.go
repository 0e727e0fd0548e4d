package envelope

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/envelope/wire"
)

// triesVersions reports whether a Validator accepts a plain record without a known id by any version
// of the topic's subject. A bundle is older than the ids of its latest versions, and a producer
// may still write an earlier version.
func (r *recordReader) triesVersions(format wire.Format) bool {
	switch {
	case r.store.loaded == nil || r.rule.subject.Subject == "":
		return false
	case format == wire.Bare:
		return !(r.hasLocalSource && r.role.reads) && !r.role.names() && r.rule.subject.Version == 0
	}
	return r.hasLocalSource && !r.role.reads
}

// acceptingVersion returns the latest unretired version of the topic's subject that accepts a
// record without a known id. It returns nil if there is none, or unless triesVersions holds.
func (r *recordReader) acceptingVersion(format wire.Format, text []byte) *compiledSchema {
	if !r.triesVersions(format) || len(r.store.indexes) == 0 {
		return nil
	}
	versions := r.store.indexes[0].versions // of all registries
	ofSubject := versions[r.rule.subject.Subject]
	if ofSubject == nil {
		ofSubject = versions[r.store.resolve(r.rule.subject).Subject]
	}
	for _, c := range slices.Backward(ofSubject) {
		fits := c != r.rejecting && !c.deleted && !c.schema.Retired && r.isWellFormed(c, format, text)
		if fits && (r.isReadable(c, format, text) || format != wire.Bare && !r.mustBeReadable(c)) {
			return c
		}
	}
	return nil
}

// guessWriter stands in for the id that a Validator ignores. It returns a bundled schema that
// accepts the value and may be on the topic, or nil.
func (r *recordReader) guessWriter(format wire.Format, text []byte) *compiledSchema {
	if !r.ignoresIDs || format == wire.Bare || r.store.loaded == nil {
		return nil
	}
	for _, c := range slices.Backward(r.store.loaded.versions) {
		mayBeSent := r.rule.plain && r.expects(c.schema) && !c.isRemoteOnly() || c.bytes != nil && r.eventCodec(c.bytes) != nil
		if mayBeSent && r.isWellFormed(c, format, text) {
			return c
		}
	}
	return nil
}

// isWellFormed reports whether a schema accepts a plain record, apart from logical values.
func (r *recordReader) isWellFormed(c *compiledSchema, format wire.Format, text []byte) bool {
	if c.bytes == nil {
		return c.err == nil && c.accepts(r.role, text)
	}
	selected, data, err := c.bytes.behind(format, text)
	return err == nil && r.allowsMessage(c, selected) && !malformed(selected.check(data, r.role.reads))
}

const unknownIDHint = "set the registry option to the serializer's registry (--registry, or WithRegistry in Go)"

// reportUnknownID adds the finding for the unknown id of a plain record whose value has been checked.
func (r *recordReader) reportUnknownID(j *fullValidator, name wire.Name) {
	rule, hint := rules.HeaderKnown, unknownIDHint
	if r.store.asksRegistry || j.fails() || !r.triesVersions(name.Format) {
		rule.Severity = evctl.Error
	}
	if r.store.asksRegistry {
		hint = "check that the registry option names the serializer's registry"
	}
	unknownID := rule.At(j.start(), "the %s refers to unknown %s", name.Format, name.Schema())
	// The hint goes with the first error, since a caller may show no other.
	if i := slices.IndexFunc(j.findings, func(f evctl.Finding) bool { return f.Severity >= evctl.Error }); i >= 0 {
		j.findings[i].Message += "; " + name.Schema() + " is unknown, so " + hint
	} else {
		unknownID.Message += "; " + hint
	}
	j.add(unknownID)
}

// failsBeyondID reports whether a record has an error other than an unknown id.
func (r *result) failsBeyondID() bool {
	return slices.ContainsFunc(r.findings, func(f evctl.Finding) bool {
		return f.Severity >= evctl.Error && f.Rule != rules.HeaderKnown.ID
	})
}

// passesInOutage reports whether a record needs no answer of the registry to pass.
func (r *recordReader) passesInOutage(found *result) bool {
	isAccepted := found.usedSchema != nil && !found.failsBeyondID() && r.options.Rules[rules.HeaderKnown.ID] < evctl.Error
	return found.exempt || r.isJoined && !r.role.reads && isAccepted
}

// inOutage returns the verdict for a record whose schema could not be fetched. A writer with
// a bundle gets the verdict of the bundle alone.
func (r *recordReader) inOutage(found result, reason error) result {
	passes := r.passesInOutage(&found)
	isRefused := r.isJoined && !r.role.reads && found.plain && r.options.Mode == Enforce
	if !passes && !isRefused {
		return r.notFetched(found, reason)
	}
	for i := range found.findings {
		switch f := &found.findings[i]; {
		case f.Rule != rules.HeaderKnown.ID:
		case passes:
			f.Severity = min(f.Severity, evctl.Warning)
		default:
			f.Message += ": " + reason.Error()
		}
	}
	return found
}
