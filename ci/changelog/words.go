package changelog

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
	"github.com/evctl/evctl/internal/text"
	"github.com/evctl/evctl/internal/text/excerpt"
)

// A wording says in words what a change is, such as `optional property "note"
// added`. Values are the element before and after; one is nil if it came or went.
type wording func(kind report.ChangeKind, path []string, old, new *node) string

// tokens splits a JSON pointer.
func tokens(pointer string) []string {
	if pointer == "" {
		return nil
	}
	list := strings.Split(pointer[1:], "/")
	for i, token := range list {
		list[i] = jsondoc.UnescapePointer(token)
	}
	return list
}

// of names the place that a keyword belongs to: ` of "note"`, or nothing for
// the whole event.
func of(place string) string {
	if place == "" {
		return ""
	}
	return " of " + strconv.Quote(place)
}

// fromTo says what became of a value.
func fromTo(kind report.ChangeKind, what string, old, new *node) string {
	switch {
	case kind == report.Added:
		return fmt.Sprintf("%s added: %s", what, brief(new))
	case kind == report.Removed:
		return fmt.Sprintf("%s removed: %s", what, brief(old))
	}
	was, is := brief(old), brief(new)
	if was == is {
		was, is = excerpt.Apart(old.String(), new.String())
		was, is = text.Clip(was, maxBrief), text.Clip(is, maxBrief)
	}
	return fmt.Sprintf("%s changed from %s to %s", what, was, is)
}

// maxBrief bounds what words quote of a value, in characters.
const maxBrief = 60

// brief is a value in short: a list of types as one reads it, text as it is.
func brief(n *node) string {
	value := n.String()
	if n.set != nil {
		parts := make([]string, len(n.set))
		for i, member := range n.set {
			parts[i] = unquote(member)
		}
		value = strings.Join(parts, " or ")
	} else if n.parts == nil && len(value) <= maxBrief && !strings.ContainsAny(value, " \\") {
		value = unquote(value)
	}
	return text.Clip(value, maxBrief)
}
