package report

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl"
)

// A change is what the findings have in common that one edit of a shared file causes
// in the subjects that import it. Findings that weigh differently have none in common.
type change struct {
	rule, key           string
	origin, path, below string
	at                  evctl.Position

	severity  evctl.Severity
	waived    bool
	accepted  evctl.AcceptedBreak
	exception evctl.ExceptionState
	baseline  evctl.BaselineState
}

func changeOf(f evctl.Finding) change {
	c := change{
		rule: f.Rule, key: f.Key, origin: f.Origin,
		severity: f.Severity, waived: f.Waived(), accepted: orZero(f.Accepted),
	}
	if f.Origin == "" {
		c.at, c.path, c.below = f.Position, f.Path, f.Below
	}
	if f.Accepted == nil {
		c.exception, c.baseline = orZero(f.Exception), orZero(f.Baseline)
	}
	return c
}

func orZero[T any](p *T) (value T) {
	if p != nil {
		value = *p
	}
	return value
}

// byChange makes one problem of each change to a shared file. The finding of the file's
// own subject stands for the problem, or else that of the first importer.
func byChange(findings []evctl.Finding) []problem {
	heads := map[change]int{}
	for i, f := range findings {
		if f.Imported {
			if _, known := heads[changeOf(f)]; !known {
				heads[changeOf(f)] = i
			}
		}
	}
	for i, f := range findings {
		if head, known := heads[changeOf(f)]; known && isCloser(f, findings[head]) {
			heads[changeOf(f)] = i
		}
	}
	all := make([]problem, len(findings))
	joined := make([]bool, len(findings))
	for i, f := range findings {
		all[i].Finding = f
		if head := heads[changeOf(f)]; f.Imported && head != i {
			all[head].repeats, joined[i] = append(all[head].repeats, f), true
		}
	}
	problems := all[:0]
	for i, p := range all {
		if !joined[i] {
			problems = append(problems, p)
		}
	}
	return problems
}

// isCloser reports whether a finding stands in the edited file, and another does not.
func isCloser(f, other evctl.Finding) bool {
	heldElement := func(f evctl.Finding) bool { return strings.HasPrefix(f.Origin, f.Position.File+"#") }
	return other.Imported && (!f.Imported || heldElement(f) && !heldElement(other))
}

// lead is the finding that stands for the problem, with the consumers of all its subjects.
// Its message loses the subject's name, if the subjects are listed.
func (p problem) lead() evctl.Finding {
	f := p.Finding
	if len(p.repeats)+len(p.further) == 0 {
		return f
	}
	if f.Cause != "" {
		f.Message = p.causeMessage()
		return f
	}
	if p.importers(false) != "" {
		f.Message = strings.TrimPrefix(f.Message, f.Subject+": ")
	}
	if values := p.enumValues(); values != nil {
		f.Message += fmt.Sprintf(" (1 of %d values)", len(values))
	}
	f.Consumers = slices.Clone(f.Consumers)
	f.Owners = maps.Collect(maps.All(f.Owners))
	for _, other := range p.findings()[1:] {
		maps.Copy(f.Owners, other.Owners)
		f.Consumers = append(f.Consumers, other.Consumers...)
	}
	slices.Sort(f.Consumers)
	f.Consumers = slices.Compact(f.Consumers)
	return f
}

// maxImporters is how many importers a problem names without Style.Verbose. Those in
// which it hits a declared consumer are always named.
const maxImporters = 5

// importers lists the subjects that have the problem through a file which they import,
// or "" if the problem has one subject.
func (p problem) importers(verbose bool) string {
	all := p.findings()
	if !slices.ContainsFunc(all, func(f evctl.Finding) bool { return f.Subject != p.Subject }) {
		return ""
	}
	hit := map[string][]string{}
	for _, f := range all {
		if f.Imported {
			hit[f.Subject] = append(hit[f.Subject], f.Consumers...)
		}
	}
	var hitting, others []string
	for subject, consumers := range hit {
		if slices.Sort(consumers); len(consumers) > 0 {
			hitting = append(hitting, subject+" (hits "+strings.Join(slices.Compact(consumers), ", ")+")")
		} else {
			others = append(others, subject)
		}
	}
	slices.Sort(hitting)
	slices.Sort(others)
	names := append(hitting, others...)
	if shown := max(maxImporters, len(hitting)); !verbose && len(names) > shown+1 {
		return fmt.Sprintf("%s and %d more (-v lists them)", strings.Join(names[:shown], ", "), len(names)-shown)
	}
	return strings.Join(names, ", ")
}

// filings returns the commands that file an exception for each finding of one change.
func (p problem) filings(style Style) (commands []string, more string) {
	if !canBeFiled(p.Finding) || !style.offersException(p) {
		return nil, ""
	}
	commands = []string{filing(p.Finding)}
	for _, other := range p.elsewhere {
		commands = append(commands, filing(other.Finding))
	}
	if p.Cause != "" || p.Digest != "" { // one exception lists all operations, or all breaks
		return commands, ""
	}
	if len(p.repeats) > 0 && !style.Verbose {
		others := "importers"
		if p.enumValues() != nil {
			others = "other values"
		} else if p.UnnamedType != "" {
			others = "other messages"
		}
		return commands, fmt.Sprintf("and %d more for the %s (-v lists them)", len(p.repeats), others)
	}
	for _, f := range p.repeats {
		commands = append(commands, filing(f))
	}
	return commands, ""
}
