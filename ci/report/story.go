package report

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
	textfmt "github.com/evctl/evctl/internal/text"
)

// A line is one labelled piece of what a finding has to say below its message.
type line struct {
	label, text string
	place       evctl.Position // whose source shows what the text speaks of
	mark        *span          // the part of the text in question
}

// A span is a range of a text, in bytes.
type span struct{ start, end int }

// prose reports whether the text is a sentence, and not an event or a place.
func (l line) prose() bool {
	return slices.Contains([]string{"also", "causes", "breaks", "hits", "fix", "reason", "waived", "ignored", "known"}, l.label)
}

// story returns what a finding says below its message, in reading order: the
// evidence of each direction, then the way out. The writers differ only in how
// they set it.
func story(f evctl.Finding) []line {
	var lines []line
	add := func(label, text string) {
		if text != "" {
			lines = append(lines, line{label: label, text: text})
		}
	}
	if f.Old != nil && was(f.Old) != "" {
		lines = append(lines, line{label: "was", text: was(f.Old), place: f.Old.Position})
	}
	sides := []evctl.Finding{f}
	if f.Sides != nil {
		sides = f.ByDirection()
	}
	for _, side := range sides {
		if side.Message != f.Message && f.Subject+": "+side.Message != f.Message {
			add("also", side.Message)
		}
		add("breaks", breaks(side))
		if w := side.Witness; w != nil {
			if text := event(w); text != "" {
				lines = append(lines, line{label: "event", text: text, mark: inQuestion(w, text)})
			}
			add("writes", w.Written)
			add("reads", reads(w))
			if w.Error != side.Message {
				add("because", w.Error)
			}
		}
	}
	for _, r := range f.Related {
		add("see", strings.TrimPrefix(pointAt(r.Position)+": "+r.Message, ": "))
	}
	add("hits", hits(f))
	if f.Accepted == nil {
		add("fix", f.Remedy)
	}
	return append(lines, waivers(f)...)
}

// without returns the lines that have none of the labels.
func without(lines []line, labels ...string) []line {
	return slices.DeleteFunc(lines, func(l line) bool { return slices.Contains(labels, l.label) })
}

// told is the message and the story in plain lines.
func told(f evctl.Finding) string {
	text := escape.Line(message(f))
	for _, l := range story(f) {
		if !l.prose() {
			l.text = cut(l.text)
		}
		text += "\n" + l.label + ": " + escape.Lines(l.text)
	}
	return text
}

// pointAt writes file:line:col; a line without a column is meant from its start.
func pointAt(p evctl.Position) string {
	if p.Line > 0 {
		p.Column = max(1, p.Column)
	}
	return p.String()
}

func was(old *evctl.OldPosition) string {
	switch {
	case old.Version == 0:
		return old.Position.String()
	case old.File == "":
		return fmt.Sprintf("version %d", old.Version)
	}
	return fmt.Sprintf("%s (version %d)", old.Position, old.Version)
}

// breaks says who can no longer read whose events. An undecided finding proves no break.
func breaks(f evctl.Finding) string {
	if f.Rule == "compat/undecided" {
		return ""
	}
	versions := "the old schema"
	if len(f.Breaks) > 0 {
		versions = textfmt.Plural(len(f.Breaks), "version", "versions") + " " + numbers(f.Breaks)
	}
	var text string
	switch f.Direction {
	case evctl.Forward:
		text = "readers with " + versions + " cannot read the new events"
	case evctl.Backward:
		text = "the new reader cannot read events of " + versions
	case evctl.Both:
		text = "readers with " + versions + " and the new reader cannot read each other's events"
	}
	return text
}

// hits names who is broken of those who declare what they read.
func hits(f evctl.Finding) string {
	switch {
	case f.Consumers == nil:
		return ""
	case len(f.Consumers) == 0:
		return "no declared consumer; it counts all the same, since others may read it"
	}
	names := slices.Clone(f.Consumers)
	for i, name := range names {
		if owner := f.Owners[name]; owner != "" {
			names[i] += " (" + owner + ")"
		}
	}
	return strings.Join(names, ", ")
}

// numbers writes ascending numbers, runs of three and more as 1–3.
func numbers(ns []int) string {
	var parts []string
	for i := 0; i < len(ns); {
		j := i
		for j+1 < len(ns) && ns[j+1] == ns[j]+1 {
			j++
		}
		if j-i < 2 {
			parts = append(parts, strconv.Itoa(ns[i]))
			i++
			continue
		}
		parts = append(parts, fmt.Sprintf("%d–%d", ns[i], ns[j]))
		i = j + 1
	}
	return strings.Join(parts, ", ")
}

func event(w *evctl.Witness) string {
	var text string
	switch {
	case w.Event != nil:
		text = compact(w.Event)
	case w.Value != nil:
		text = compact(w.Value)
	case w.Datum != nil:
		text = compact(w.Datum)
	case w.Hex != "":
		text = "hex " + w.Hex
	}
	if w.Unverified && text != "" {
		text += unverified
	}
	return text
}

// inQuestion returns the part of the event that the reader refuses, or nil
// where it is not known, or the event as a whole.
func inQuestion(w *evctl.Witness, text string) *span {
	at := w.At
	switch {
	case w.Event != nil && w.Value == nil: // bytes
		return nil
	case w.Event != nil:
		at = "/payload" + at
	}
	if at == "" {
		return nil
	}
	doc, err := jsondoc.Parse("", []byte(strings.TrimSuffix(text, unverified)))
	if err != nil {
		return nil
	}
	n, ok := doc.Root.At(at)
	if !ok {
		return nil
	}
	if n.End-n.Start > maxMark && (n.Kind == jsondoc.Object || n.Kind == jsondoc.Array) {
		return &span{n.Start, n.Start + 1}
	}
	return &span{n.Start, n.End}
}

// maxMark is how long an object or array is, in bytes, that is underlined whole.
const maxMark = 48

const unverified = " (unverified)"

// reads is what the reader makes of the event, where that differs from it.
func reads(w *evctl.Witness) string {
	if w.Projected != nil && compact(w.Projected) != compact(w.Value) {
		return compact(w.Projected)
	}
	return w.Read
}

func compact(raw json.RawMessage) string {
	var b bytes.Buffer
	if json.Compact(&b, raw) != nil { // not JSON: as it came
		return string(raw)
	}
	return b.String()
}

// waivers says why an exception does not waive a finding, and last what does.
func waivers(f evctl.Finding) []line {
	if f.Accepted != nil {
		return []line{{label: "reason", text: reason(f.Accepted)}}
	}
	var lines []line
	add := func(label, format string, args ...any) {
		lines = append(lines, line{label: label, text: fmt.Sprintf(format, args...)})
	}
	switch e := f.Exception; {
	case e == nil:
	case e.Waives:
		add("waived", "by %s until %s", e.ID, e.Expires)
		return lines
	case e.State == "pending":
		add("waived", "not yet: %s is waiting", e.ID)
	case e.State == "approved":
		add("waived", "not yet: the approval of %s is not in force", e.ID)
	case e.State == "expired" && f.Digest != "":
		add("waived", "no longer: %s is expired; if the break is intended: %s %s", e.ID, acceptCommand, f.ID())
	default:
		add("waived", "no longer: %s is %s", e.ID, e.State)
	}
	if f.Ignored() {
		add("ignored", "%q", f.Ignore.Reason)
	} else if f.Ignore != nil && f.Ignore.Refusal != "" {
		add("ignored", "no: %s", f.Ignore.Refusal)
	}
	switch b := f.Baseline; {
	case b == nil:
	case b.Commit != "":
		add("known", "inherited from commit %.7s of %s", b.Commit, b.Since)
	default:
		add("known", "since %s", strings.TrimSuffix(b.Since+", "+b.Owner, ", "))
		if f.Due != "" && f.Outcome == "" { // the message of a clause has the date
			add("due", "needs a fix or an exception after %s", f.Due)
		}
	}
	return lines
}

// canBeFiled reports whether an exception for the finding would say something
// new: it fails or may fail, and none waits for a decision.
func canBeFiled(f evctl.Finding) bool {
	pending := f.Exception != nil && f.Exception.State == "pending"
	knownUntilDue := f.Baseline != nil && f.Due != ""
	return (!f.Waived() || knownUntilDue) && !pending && f.Severity > evctl.Info
}

// filing returns the command that files an exception for a finding.
func filing(f evctl.Finding) string {
	return "evctl exceptions add " + f.ID() + " --reason TEXT --owner TEAM"
}
