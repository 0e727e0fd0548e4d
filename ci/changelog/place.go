package changelog

import (
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A place is the values that a sub-schema speaks of.
type place struct {
	name       string   // as people write it: lines[].sku; #money is a definition
	conditions []string // under which it does
	via        string   // pointer to the reference that leads out of the version's own text
}

// below returns the place of a statement's sub-schema.
func (p place) below(k key, s statement) place {
	switch condition := s.holder.Get("if"); {
	case k.keyword == "properties":
		p.name = join(p.name, k.name)
	case k.keyword == "patternProperties":
		p.name = join(p.name, "{"+k.name+"}")
	case k.keyword == "additionalProperties" || k.keyword == "unevaluatedProperties":
		p.name = join(p.name, "*")
	case k.keyword == "items" || k.keyword == "additionalItems" || k.keyword == "unevaluatedItems":
		p.name += "[]"
	case isDefinitions(k.keyword):
		p.name += "#" + k.name
	case k.keyword == "then" && condition != nil:
		return p.under("if " + about(s.part(condition)))
	case k.keyword == "else" && condition != nil:
		return p.under("unless " + about(s.part(condition)))
	case k.entry:
		return p.under("beside " + strconv.Quote(k.name))
	default:
		return p.under("inside " + k.keyword)
	}
	return p
}

func (p place) item(i int) place {
	p.name += "[" + index(i) + "]"
	return p
}

// defined returns the place of a definition that both versions refer to: what
// changes there does so wherever it is used.
func (p place) defined(ref string) place {
	if !strings.HasPrefix(ref, "#/") {
		return p
	}
	return place{name: "#" + jsondoc.UnescapePointer(path.Base(ref)), via: p.via}
}

func (p place) under(condition string) place {
	p.conditions = append(slices.Clip(p.conditions), condition)
	return p
}

// condition ends the words for a change at the place.
func (p place) condition() string {
	if len(p.conditions) == 0 {
		return ""
	}
	return " (" + strings.Join(p.conditions, ", ") + ")"
}

// turned reports whether what allows less here may allow more of the event.
func (p place) turned() bool {
	return slices.Contains(p.conditions, "inside not") || slices.Contains(p.conditions, "inside if")
}

func join(place, name string) string {
	if place == "" {
		return name
	}
	return place + "." + name
}
