package rules

import (
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// Env002 asks for the fields that regions and failovers need.
var Env002 = evctl.Rule{
	ID:       "rfc/env-002",
	Severity: evctl.Error,
	Aliases:  []string{"ENV-002", "ENV-001", "ENV-003", "ENV-004", "ENV-005", "ENV-006", "ENV-007", "ENV-008", "ENV-011", "OBX-004"},
	Doc: `A service's sample events are invalid, or lack the fields of envelope version 2.

The samples must pass ` + "`evctl validate`" + `: its envelope and stream rules and, with a registry, its payload rules. An
invalid payload blocks a consumer, and a reused aggregate version makes it drop an event.

Consumers need ` + "`writer_epoch`" + ` to tell the writer before a failover from the one after it, ` + "`origin_region`" + ` to tell an
event from its replica, and ` + "`schema_ref`" + ` to find the schema.

Set ` + "`schema_ref`" + `, ` + "`writer_epoch`" + ` (an integer, at least 1) and ` + "`origin_region`" + ` on every event of a ` + "`publishes`" + ` entry with
` + "`envelope: v2`" + `. A missing ` + "`traceparent`" + ` is a warning. The rule checks the events in the entry's ` + "`samples`" + `. Problems that
the envelope rules report for the same file are not reported twice.

- Clause: ENV-002, DESIGN ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#supporting-clauses))
- Inputs: contract, sample events, registry
- Confidence: exact for the samples`,
}

func checkEnv002(s *target, v *verdict.Sheet) {
	if len(s.Spec.Publishes) == 0 {
		v.NotApplicable(s.Position("spec", "publishes"), "the service publishes no events")
	}
	for i, p := range s.Spec.Publishes {
		v.On(p.Topic, s.MoneyMoving())
		at := s.Position("spec", "publishes", i)
		switch {
		case p.Envelope != "v2" && (len(p.Samples) == 0 || s.run.Validate == nil):
			v.NotApplicable(s.Position("spec", "publishes", i, "envelope"), "the contract does not declare envelope: v2")
		case len(p.Samples) == 0:
			v.Inconclusive(at, "the publishes entry for %s lists no samples", p.Topic)
		default:
			samples(s, v, p, s.Position("spec", "publishes", i, "samples"))
		}
	}
}

func samples(s *target, v *verdict.Sheet, p service.Publication, at evctl.Position) {
	looked, untraced := 0, evctl.Position{}
	for _, name := range p.Samples {
		file := s.Resolve(name)
		events, ok := s.Samples[file]
		if !ok {
			v.Broken(at, "%s cannot be read", name)
			return
		}
		for _, e := range events {
			if !published(s, p, e.Root) {
				continue
			}
			looked++
			if missing := lacks(e.Root); len(missing) > 0 && p.Envelope == "v2" {
				failed := v.Fail(e.Position, "event of type %s lacks %s, required by envelope version 2", p.Topic, strings.Join(missing, ", "))
				if slices.Contains(s.Org.Judged, file) && len(missing) < len(fields) {
					failed.View("envelope/field-required") // which takes the event for version 2, too
				}
				return
			}
			if e.Root.Get("traceparent") == nil && untraced.File == "" && p.Envelope == "v2" {
				untraced = e.Position
			}
		}
		if !validSample(s, v, file, at) {
			return
		}
	}
	switch {
	case looked == 0:
		v.Inconclusive(at, "the samples contain no event of %s", strings.Join(p.Events, ", "))
	case untraced.File != "":
		v.Warn(untraced, "event of type %s has no traceparent; copy it from the request", p.Topic)
	case s.run.Validate != nil && s.Org.Subjects == nil:
		v.PassRead(at, "%d sample events have valid envelopes; without a registry, payloads are not checked", looked)
	case s.run.Validate != nil:
		v.PassRead(at, "%d sample events are valid", looked)
	default:
		v.Pass(at, "%d sample events have all required fields", looked)
	}
}

// validSample reports whether a file passes evctl validate, and records a verdict if not.
func validSample(s *target, v *verdict.Sheet, file string, at evctl.Position) bool {
	validate := s.run.Validate
	if validate == nil {
		return true
	}
	found, err := validate(file)
	if err != nil {
		v.Inconclusive(at, "%s cannot be validated: %v", file, err)
		return false
	}
	found = slices.DeleteFunc(found, func(f evctl.Finding) bool { return f.Severity != evctl.Error })
	if len(found) == 0 {
		return true
	}
	var seen, problems []string // the first finding of each rule
	for _, f := range found {
		if !slices.Contains(seen, f.Rule) {
			seen, problems = append(seen, f.Rule), append(problems, "line "+strconv.Itoa(f.Position.Line)+": "+f.Message)
		}
	}
	failed := v.Fail(found[0].Position, "%s fails evctl validate: %s", file, strings.Join(problems, "; "))
	if slices.Contains(s.Org.Judged, file) {
		failed.View(found[0].Rule)
	}
	return false
}

// published reports whether an event is one that the publication names.
func published(s *target, p service.Publication, event *jsondoc.Node) bool {
	kind := event.Get("event_type")
	return len(p.Events) == 0 || kind == nil || slices.Contains(s.run.Types.Subjects(p.Events), s.run.Types.Subject(kind.Text))
}

var fields = []string{"schema_ref", "writer_epoch", "origin_region"}

// lacks returns the fields of version 2 that an event does not have, or has
// with a value that cannot be one.
func lacks(event *jsondoc.Node) []string {
	var out []string
	for _, name := range fields {
		value := event.Get(name)
		ok := value != nil && value.Kind == jsondoc.String && value.Text != ""
		if name == "writer_epoch" {
			ok = value != nil && value.Kind == jsondoc.Number
			if ok {
				n, err := strconv.ParseInt(value.Text, 10, 64)
				ok = err == nil && n >= 1
			}
		}
		if !ok {
			out = append(out, name)
		}
	}
	return out
}
