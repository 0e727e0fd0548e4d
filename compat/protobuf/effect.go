package protobuf

import (
	"cmp"
	"fmt"
	"reflect"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/rules"
	"github.com/evctl/evctl/internal/text/newvalue"
)

// levels is a set of answers that a change turns into no.
type levels uint8

const (
	wire levels = 1 << iota
	json
	value
	source
	frame // a Confluent frame names a message by its index in the file

	// tolerated is no answer. It marks a break that the policy permits: a warning at most.
	tolerated
	// precaution is no answer either. It marks a break with which every event still decodes.
	// Among the deciding answers, it says that such breaks count.
	precaution
)

// names lists the answers, for programs.
func (l levels) names() []string {
	var names []string
	for i, name := range []string{"wire", "json", "value", "source", "frame"} {
		if l&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	return names
}

// String lists them for people.
func (l levels) String() string {
	names := l.names()
	for i, name := range names {
		switch name {
		case "json":
			names[i] = "JSON"
		case "frame":
			names[i] = "readers with a hard-coded message index"
		}
	}
	text := strings.Join(names, ", ")
	if at := strings.LastIndex(text, ", "); at >= 0 {
		text = text[:at] + " and" + text[at+1:]
	}
	return text
}

// deciding returns the answers that the configured level makes errors.
func deciding(sem evctl.Semantics) levels {
	switch {
	case sem.Profile == evctl.Generated:
		return wire
	case sem.Level == evctl.Wire:
		return wire | precaution
	case sem.Level == evctl.SourceLevel:
		return wire | json | source | precaution
	}
	return wire | json | precaution
}

// severity weighs broken answers against those that decide.
func (l levels) severity(deciding levels) evctl.Severity {
	answers := deciding &^ precaution
	switch {
	case l&answers != 0 && l&(tolerated|precaution)&^deciding == 0:
		return evctl.Error
	case l&(answers|value) != 0:
		return evctl.Warning
	}
	return evctl.Info
}

// An effect is what a change does in one direction.
type effect struct {
	breaks  levels
	witness *evctl.Witness
}

// effects holds the effect of a change in each direction that it breaks.
type effects map[evctl.Direction]effect

// both is the effect of a change that breaks either side alike.
func both(breaks levels, w *evctl.Witness) effects {
	return effects{evctl.Backward: {breaks, w}, evctl.Forward: {breaks, w}}
}

// An issue is a change as found, before it is known which directions are asked.
type issue struct {
	rule    evctl.Rule
	in      protoreflect.Descriptor // the element in the new version, or its nearest parent there
	was     protoreflect.Descriptor // in the old version
	path    string
	oldPath string // if it differs
	key     string
	message string
	value   string // what the element is set to, if anything
	excerpt string // see newvalue.SetQuoted; empty if it is the value
	remedy  string
	effects effects
	former  *issue // see evctl.Finding.Former
}

// report turns an issue into findings: one, if both directions are asked, weigh
// the same and are shown by the same event, else one a direction.
func (c *comparer) report(is issue) {
	b, f := is.effects[evctl.Backward], is.effects[evctl.Forward]
	both := b.breaks != 0 && f.breaks != 0 && c.asked[evctl.Backward] && c.asked[evctl.Forward]
	if both && b.breaks.severity(c.deciding) == f.breaks.severity(c.deciding) && reflect.DeepEqual(b.witness, f.witness) {
		c.find(is, evctl.Both, effect{b.breaks | f.breaks, b.witness})
		return
	}
	for _, dir := range []evctl.Direction{evctl.Backward, evctl.Forward} {
		if e := is.effects[dir]; e.breaks != 0 && c.asked[dir] {
			c.find(is, dir, e)
		}
	}
}

// Limits for the errors of one comparison, and again for its other findings.
const (
	maxFindings      = 100_000 // one error stands for the rest
	maxEnumWitnesses = 1_000   // later findings about enum values have no witness
)

// count returns the number of findings so far that weigh like these answers.
func (c *comparer) count(breaks levels) int {
	return c.found[breaks.severity(c.deciding) == evctl.Error]
}

// admit counts a finding, and reports whether it is listed.
func (c *comparer) admit(breaks levels) bool {
	c.found[breaks.severity(c.deciding) == evctl.Error]++
	return c.count(breaks) <= maxFindings
}

func (c *comparer) find(is issue, dir evctl.Direction, e effect) {
	if !c.admit(e.breaks) {
		return
	}
	f := c.finding(is)
	f.Message = fmt.Sprintf("%s (breaks %s)", is.message, e.breaks)
	f.Severity = e.breaks.severity(c.deciding)
	f.Levels = e.breaks.names()
	f.Direction, f.Witness, f.Remedy = dir, e.witness, is.remedy
	if is.former != nil {
		f.Former = new(c.finding(*is.former))
	}
	c.findings = append(c.findings, f)
}

// finding returns what identifies an issue: its rule, places, key and value.
func (c *comparer) finding(is issue) evctl.Finding {
	f := evctl.Finding{Rule: is.rule.ID, Position: c.new.Position(is.in), Path: is.path, Key: is.key}
	if is.value != "" {
		newvalue.SetQuoted(&f, is.value, cmp.Or(is.excerpt, is.value))
	}
	if is.was != nil {
		f.Old = &evctl.OldPosition{Position: c.old.Position(is.was), Path: is.oldPath}
		if f.Old.Path == "" {
			f.Old.Path = is.path
		}
		f.Old.Element = strings.TrimPrefix(f.Old.Path, "/"+string(c.old.Package())+".")
	}
	return f
}

// more says what is not listed.
func (c *comparer) more() {
	for _, errors := range []bool{true, false} {
		if n := c.found[errors] - maxFindings; n > 0 {
			f := rules.MoreReasons.At(c.new.Position(c.new), "%d more %s are not listed", n, map[bool]string{true: "breaks", false: "remarks"}[errors])
			f.Key, f.Remedy = fmt.Sprint(errors), "fix the listed changes, then run again"
			c.findings = append(c.findings, f)
		}
	}
}

func (c *comparer) verdict() evctl.Verdict {
	if c.found[true] > 0 {
		return evctl.Incompatible
	}
	if c.undecided {
		return evctl.Undecided
	}
	return evctl.Compatible
}
