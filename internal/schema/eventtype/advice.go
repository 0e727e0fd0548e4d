package eventtype

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Advice returns the end of a message about a type without a schema: a semicolon, and the setting
// that joins the type with a subject. It is empty if each subject's name is a legal type.
func (x *Index) Advice(name string) string {
	if x == nil || name == "" || len(name) > maxName {
		return ""
	}
	switch subjects := x.Candidates(name); {
	case len(subjects) > 1:
		return fmt.Sprintf("; the type matches the subjects %s; to choose the first, %s", strings.Join(subjects, " and "), x.setting(name, subjects[0]))
	case len(subjects) == 1 && x.named[subjects[0]] == nil:
		return fmt.Sprintf("; event-types in evctl.yaml gives %s the subject %s, and evctl registry ls lists the subjects", name, subjects[0])
	case len(subjects) == 1, len(x.byWords) == 0:
		return ""
	}
	switch nearest := x.nearest(name); len(nearest) {
	case 0:
		return "; if the type means a subject that evctl registry ls lists, " + x.setting(name, "SUBJECT")
	case 1:
		return fmt.Sprintf("; if the type means the subject %s, %s", nearest[0], x.setting(name, nearest[0]))
	default:
		return fmt.Sprintf("; if the type means a subject such as %s or %s, %s", nearest[0], nearest[1], x.setting(name, "SUBJECT"))
	}
}

// AdviceForSubject is [Index.Advice] for an illegal type. It is empty unless the type is a subject's name.
func (x *Index) AdviceForSubject(subject string) string {
	if !slices.Contains(x.Candidates(subject), subject) {
		return ""
	}
	if name := x.Type(subject); name != subject {
		return "; the type " + name + " names that subject"
	}
	name := dottedWords(subject)
	if !IsLegal(name) || x.named[name] != nil {
		name = "TYPE"
	}
	return "; to give that subject such a type, " + x.setting(name, subject)
}

// nearest returns the subjects of byWords that share the most words with a type, and at least one, sorted.
func (x *Index) nearest(name string) (nearest []string) {
	dotted := dottedWords(name)
	if subjects := x.byWords[dotted]; subjects != nil {
		return subjects
	}
	wanted, most := strings.Split(dotted, "."), 0
	for words, subjects := range x.byWords {
		shared := 0
		for word := range strings.SplitSeq(words, ".") {
			if slices.Contains(wanted, word) {
				shared++
			}
		}
		if shared > most {
			nearest, most = nil, shared
		}
		if shared == most && shared > 0 {
			nearest = append(nearest, subjects...)
		}
	}
	slices.Sort(nearest)
	return nearest
}

func (x *Index) setting(name, subject string) string {
	entry := yamlString(name) + ": " + yamlString(subject)
	if len(x.settings.Types) > 0 { // YAML allows a key once
		return "add to event-types in evctl.yaml: " + entry
	}
	return "add to evctl.yaml: event-types: {" + entry + "}"
}

var plainScalar = regexp.MustCompile(`^[A-Za-z][\w./-]*$`)

func yamlString(text string) string {
	isKeyword := slices.Contains([]string{"null", "true", "false"}, strings.ToLower(text))
	if isKeyword || !plainScalar.MatchString(text) {
		return strconv.Quote(text)
	}
	return text
}
