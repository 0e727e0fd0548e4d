package report

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/text/alike"
)

var arrayIndex = regexp.MustCompile(`/\d+\b`)

// byField makes one problem of the many events that break one rule at one field.
func byField(all []problem) (problems []problem) {
	for _, group := range alike.Group(all, func(p problem) (eventField, bool) { return fieldOf(p.Finding), true }) {
		group[0].elsewhere = group[1:]
		problems = append(problems, group[0])
	}
	return problems
}

type eventField struct {
	rule, subject, path, key string
	message                  string
	severity                 evctl.Severity
	waived                   bool
}

// fieldOf treats the items of an array as one field, and so a field of the envelope in all event types.
func fieldOf(f evctl.Finding) eventField {
	field := eventField{rule: f.Rule, path: arrayIndex.ReplaceAllString(f.Path, "/*"), severity: f.Severity, waived: f.Waived()}
	isAboutSchema := strings.HasPrefix(f.Rule, "envelope/payload-") || f.Rule == "envelope/schema-known"
	if isAboutSchema {
		field.subject = f.Subject
	}
	if isAboutSchema || f.Path == "" { // the key names a missing field; in other findings it names an aggregate
		field.key = f.Key
	}
	if f.Rule == "envelope/schema-known" && f.Key == "" { // only the message names a CloudEvent's unknown type
		field.message = f.Message
	}
	return field
}

// otherPlaces counts and lists the other places that have the problem.
func (p problem) otherPlaces(name func(evctl.Finding) string) string {
	places := alike.Names(p.elsewhere, func(other problem) string { return name(other.Finding) }, false)
	return fmt.Sprintf("%d times in all; also at %s", len(p.elsewhere)+1, places)
}
