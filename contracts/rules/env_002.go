package rules

import (
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/jsondoc"
)

// Env002 asks for the fields that regions and failovers need.
var Env002 = evctl.Rule{
	ID:       "rfc/env-002",
	Severity: evctl.Error,
	Aliases:  []string{"ENV-002"},
	Doc: `A service declares envelope version 2 but publishes events without its fields.

Consumers need ` + "`writer_epoch`" + ` to tell the writer before a failover from the one after it, ` + "`origin_region`" + ` to tell an
event from its replica, and ` + "`schema_ref`" + ` to find the schema.

Set ` + "`schema_ref`" + `, ` + "`writer_epoch`" + ` (an integer, at least 1) and ` + "`origin_region`" + ` on every event of a ` + "`publishes`" + ` entry with
` + "`envelope: v2`" + `. A missing ` + "`traceparent`" + ` is a warning. The rule checks the events in the entry's ` + "`samples`" + `. Problems that
the envelope rules report for the same file are not reported twice.

- Clause: ENV-002, DESIGN ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#supporting-clauses))
- Inputs: contract, sample events
- Confidence: exact for the samples`,
}

func checkEnv002(s *service.Service, v *verdict.Sheet) {
	if len(s.Spec.Publishes) == 0 {
		v.NotApplicable(s.Position("spec", "publishes"), "the service publishes no events")
	}
	for i, p := range s.Spec.Publishes {
		v.On(p.Topic, s.MoneyMoving())
		at := s.Position("spec", "publishes", i)
		switch {
		case p.Envelope != "v2":
			v.NotApplicable(s.Position("spec", "publishes", i, "envelope"), "the contract does not declare envelope: v2")
		case len(p.Samples) == 0:
			v.Inconclusive(at, "the publishes entry for %s lists no samples", p.Topic)
		default:
			samples(s, v, p, s.Position("spec", "publishes", i, "samples"))
		}
	}
}

func samples(s *service.Service, v *verdict.Sheet, p service.Publication, at evctl.Position) {
	looked, untraced := 0, evctl.Position{}
	for _, name := range p.Samples {
		file := s.Resolve(name)
		events, ok := s.Samples[file]
		if !ok {
			v.Broken(at, "%s cannot be read", name)
			return
		}
		for _, e := range events {
			if !published(p, e.Root) {
				continue
			}
			looked++
			if missing := lacks(e.Root); len(missing) > 0 {
				failed := v.Fail(e.Position, "event of type %s lacks %s, required by envelope version 2", p.Topic, strings.Join(missing, ", "))
				if slices.Contains(s.Org.Judged, file) && len(missing) < len(fields) {
					failed.View("envelope/field-required") // which takes the event for version 2, too
				}
				return
			}
			if e.Root.Get("traceparent") == nil && untraced.File == "" {
				untraced = e.Position
			}
		}
	}
	switch {
	case looked == 0:
		v.Inconclusive(at, "the samples contain no event of %s", strings.Join(p.Events, ", "))
	case untraced.File != "":
		v.Warn(untraced, "event of type %s has no traceparent; copy it from the request", p.Topic)
	default:
		v.Pass(at, "%d sample events have all required fields", looked)
	}
}

// published reports whether an event is one that the publication names.
func published(p service.Publication, event *jsondoc.Node) bool {
	kind := event.Get("event_type")
	return len(p.Events) == 0 || kind == nil || slices.Contains(p.Events, kind.Text)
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
