package payloads

import (
	"context"
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
	"github.com/evctl/evctl/lint/rules"
)

// CheckLosses returns a result for each loss that is worth a finding. A lost name is an error if the
// version that the type writes still has the name, and a warning if no schema describes the name.
// The earlier results are those of [Checker.Check]: a fault that they report is not repeated.
func (c *Checker) CheckLosses(ctx context.Context, losses []Loss, earlier []Result) (results []Result) {
	var judged []judgedLoss
	for _, loss := range losses {
		if j := c.findSchema(ctx, loss); !j.hasUnusedNames() {
			judged = append(judged, j)
		}
	}
	for _, loss := range judged {
		isBetterKnown := func(other judgedLoss) bool {
			return other.evidence > loss.evidence && other.now.root().Name == loss.now.root().Name
		}
		if slices.ContainsFunc(judged, isBetterKnown) {
			continue
		}
		r := loss.newResult()
		for _, field := range loss.Fields {
			field = loss.inSchema(field)
			if !isReported(field, loss.subject, r.Payload, earlier) {
				c.checkLostField(&r, loss, field)
			}
		}
		if len(r.Findings) > 0 {
			results = append(results, r)
		}
	}
	return results
}

// An evidence says how the subject of a type is known. A greater value is more certain.
type evidence int

const (
	noSubject evidence = iota
	byFields
	byName
)

// A judgedLoss is a loss with the schema of its type.
type judgedLoss struct {
	Loss
	evidence evidence
	subject  string
	versions []outlined // none if the subject has no readable JSON Schema or Avro schema
	member   string     // of the envelope that holds the type, if the schema covers that envelope
}

// findSchema looks for the subject of a loss: by the names in the code, or else by the former fields.
func (c *Checker) findSchema(ctx context.Context, loss Loss) judgedLoss {
	before := loss.before.payload
	j := judgedLoss{Loss: loss, evidence: byName, subject: c.namedSubject(ctx, loss)}
	if j.subject == "" {
		j.evidence, j.subject = byFields, c.subjectByFields(ctx, before)
	}
	if j.subject == "" && loss.before.isInner {
		j.subject = c.subjectByFields(ctx, *before.Inner)
	}
	if j.subject == "" {
		return judgedLoss{Loss: loss}
	}
	j.versions = c.outlines(ctx, j.subject)
	coversEnvelope := j.everHas([]step{{codefacts.Struct, before.Member}})
	isEnvelope := !loss.before.isInner && hasTypedInner(before)
	switch {
	case loss.before.isInner && coversEnvelope:
		j.member = before.Member
	case isEnvelope && !coversEnvelope && j.evidence == byName:
		return judgedLoss{Loss: loss}
	}
	return j
}

// namedSubject returns the subject that the code names for a loss, or "". The former message must not
// look like something else, such as a record about the event.
func (c *Checker) namedSubject(ctx context.Context, loss Loss) string {
	now, before := loss.now.payload, loss.before.payload
	events := c.Types.Subjects(now.Events)
	if now.Message {
		events = c.messageEvents(now)
	}
	if len(events) != 1 || !slices.Contains(c.registry.Subjects(), events[0]) {
		return ""
	}
	before.Events, before.Unknown = events, ""
	views := c.versions(ctx, &Result{Payload: before}, events[0])
	if before.Message && len(views) > 0 && c.described(before, views).Unknown != "" {
		return ""
	}
	return events[0]
}

// hasUnusedNames reports whether a declared type has names for two formats, and the loss is not in
// the format of its schema.
func (j judgedLoss) hasUnusedNames() bool {
	version, exists := j.written()
	hasTwoFormats := j.now.payload.Declared && j.now.payload.AvroShapes != nil
	return hasTwoFormats && exists && version.Format != j.now.format
}

// inSchema returns a field with its path from the root of the schema.
func (j judgedLoss) inSchema(field LostField) LostField {
	if j.member != "" {
		field.steps = slices.Concat([]step{{codefacts.Struct, j.member}}, field.steps)
		field.at.path = "/" + jsondoc.EscapePointer(j.member) + field.at.path
	}
	return field
}

func (j judgedLoss) everHas(steps []step) bool {
	return slices.ContainsFunc(j.versions, func(version outlined) bool { return version.has(steps) })
}

// written returns the version that the type writes: the version in the code, or else the newest.
func (j judgedLoss) written() (version outlined, ok bool) {
	number := j.now.payload.Version
	for _, version := range slices.Backward(j.versions) {
		if number == 0 || version.Version == number {
			return version, true
		}
	}
	return outlined{}, false
}

// newResult returns an empty result, whose findings are about the type and the subject of the loss.
func (j judgedLoss) newResult() Result {
	p, typed := j.now.payload, j.now.typed()
	p.Shapes, p.Shape, p.Inner, p.Unknown, p.Events = typed.Shapes, typed.Shape, nil, "", nil
	if j.subject != "" {
		p.Events = []string{j.subject}
	}
	return Result{Payload: p}
}

// isReported reports whether a mismatch with the same subject already stands for a lost field: the name
// is required, or the renamed field writes a name that the schema lacks.
func isReported(field LostField, subject string, p codefacts.Payload, earlier []Result) bool {
	isAboutField := func(f evctl.Finding) bool {
		isRenamed := field.isRenamed && f.Position == field.at.position
		return f.Rule == rules.PayloadMismatch.ID && (f.Path == field.at.path || isRenamed)
	}
	root, _ := p.Resolve(p.Shape)
	return slices.ContainsFunc(earlier, func(r Result) bool {
		_, types, _ := r.Payload.Parts()
		return r.IsAbout(subject) && slices.Contains(types, root.BaseName()) && slices.ContainsFunc(r.Findings, isAboutField)
	})
}

// checkLostField adds the finding for one name. A name that has left the schema too is left to compat.
func (c *Checker) checkLostField(r *Result, loss judgedLoss, field LostField) {
	if loss.subject == "" {
		r.warnOfLoss(field)
		return
	}
	steps := field.steps
	version, exists := loss.written()
	switch {
	case !exists: // Check reports a schema that cannot be compared
	case version.has(steps):
		message := fmt.Sprintf("%s no longer writes %s, which %s@%d still has and consumers may read", field.at.name, field.at.path, loss.subject, version.Version)
		remedy := "keep writing the field under that name, or remove the field in " + c.nextFile(loss.versions[len(loss.versions)-1].Schema)
		if r.Payload.Version > 0 {
			remedy += ", and name the new version in the code"
		} else if command := nextVersionCommand(r.Payload, version.Schema); command != "" && c.registry.Upstream[loss.subject] == "" {
			remedy = "keep writing the field under that name, or write the next version, which may break consumers: " + command
		}
		f := r.add(rules.PayloadMismatch, field.at, "lost", message, remedy)
		if loss.evidence == byFields {
			why := evctl.Related{Position: r.Payload.Position, Message: "before this change, the type had the fields of " + loss.subject}
			f.Related = []evctl.Related{why}
		}
	case len(version.parent(steps).names()) == 0 && !loss.everHas(steps): // the schema leaves the object open
		r.warnOfLoss(field)
	}
}

func (r *Result) warnOfLoss(field LostField) {
	message := fmt.Sprintf("%s no longer writes %s, which consumers may read; no schema of the field is known", field.at.name, field.at.path)
	const remedy = "keep writing the field under that name, unless no consumer reads it"
	r.add(rules.PayloadMismatch, field.at, "lost", message, remedy).Severity = evctl.Warning
}
