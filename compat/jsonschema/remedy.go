package jsonschema

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/jsonschema/compile"
	"github.com/evctl/evctl/compat/jsonschema/logic"
	"github.com/evctl/evctl/compat/jsonschema/reasons"
	"github.com/evctl/evctl/compat/jsonschema/value"
	"github.com/evctl/evctl/compat/rules"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// remedy says what to do, true under the questions asked and the policy.
func (c *cause) remedy(rule string) string {
	switch rule {
	case rules.EnumValueAdded.ID, rules.EnumRemoved.ID:
		return c.openEnum()
	case rules.UnionWidened.ID:
		if values, _ := known(c.Part); values != nil {
			return c.openEnum()
		}
	case rules.EnumValueRemoved.ID:
		return "keep the value in the enum, whether or not anyone still writes it"
	case rules.RequiredFieldAdded.ID:
		return fmt.Sprintf("leave %q optional", c.Part.Name)
	case rules.RequiredFieldRemoved.ID:
		return fmt.Sprintf("keep %q required", c.Part.Name)
	case rules.FieldTypeChanged.ID:
		return "leave the type as published and " + c.newProperty()
	case rules.PropertyRemoved.ID:
		if slices.Contains(c.dirs, evctl.Forward) { // published readers reject an open object's events
			return fmt.Sprintf("keep %q declared", c.Name)
		}
		return fmt.Sprintf("keep %q declared, or allow additional properties", c.Name)
	case rules.PropertyAdded.ID:
		return "the published schema rejects undeclared properties: use a new subject, or first merge a switch to the lenient policy"
	}
	return c.leave()
}

// leave names the direction in which the keyword may still move.
func (c *cause) leave() string {
	keyword := c.Part.Keyword
	if holder := c.holder(); keyword == "false" && holder != nil {
		keyword = holder.Keyword
	}
	text := "leave " + keyword + " as published"
	if keyword == "" {
		text = "leave the schema as published"
	}
	full := slices.Contains(c.dirs, evctl.Backward) && slices.Contains(c.dirs, evctl.Forward)
	switch {
	case full && c.direction == evctl.Forward && c.sem.Policy != evctl.Strict && c.ofProperty():
		return text + ", and put the new data in a new optional property"
	case full:
		return text
	case c.direction == evctl.Backward:
		return text + ", or relax it"
	}
	return text + ", or tighten it"
}

// ofProperty reports whether the reason speaks of the value of one property,
// which another one may stand beside.
func (c *cause) ofProperty() bool {
	if len(c.Path) == 0 || c.Path[len(c.Path)-1].Region == nil {
		return false
	}
	_, single := c.Path[len(c.Path)-1].Region.Single()
	return single
}

func (c *cause) newProperty() string {
	if c.sem.Policy == evctl.Strict {
		return "publish the new type under a new subject"
	}
	return "add an optional property with the new type"
}

// openEnum prints the way out of an enumeration that cannot grow: the whole
// sub-schema as it may be published, since readers that know it open take any
// string.
func (c *cause) openEnum() string {
	values, types := known(c.Part)
	if c.sem.Policy == evctl.Strict {
		return "write only the values that published readers know, or publish the others under a new subject"
	}
	if values == nil || c.mayDiscriminate() {
		return "write only the values that published readers know, and add an optional property that carries the new ones"
	}
	return "open the enum with the values that published readers know:\n" + c.opened(values, types) +
		"\nproducers must use that list and readers accept any string, so the list can grow once the versions with a closed enum are retired"
}

// mayDiscriminate reports whether an enumeration may be what keeps the branches of
// a oneOf apart: if it is opened, an event satisfies two.
func (c *cause) mayDiscriminate() bool {
	for i, branch := range c.Trail {
		if branch.Keyword != "oneOf" {
			continue
		}
		own, way := logic.String, steps(c.Trail[i:])
		if len(way) > 0 {
			if tag := reasons.TagOf(branch.Sub); tag != "" && !strings.HasPrefix(tag, way[0].Name+" ") {
				continue
			}
			if own = logic.Object; way[0].Step.Items {
				own = logic.Array
			}
		}
		if slices.ContainsFunc(parent(branch).Items, func(other *jsondoc.Node) bool {
			of, named := logic.TypeNamed(other.TextOf("type"))
			return other != branch.Node() && (!named || of == own)
		}) {
			return true
		}
	}
	return false
}

// listed returns the values of enum or const, or of a union of nothing but const:
// so an enumeration is written whose values have titles.
func listed(p *compile.Part) (values []*jsondoc.Node) {
	switch p.Keyword {
	case "const":
		return []*jsondoc.Node{p.Node()}
	case "enum":
		return p.Node().Items
	}
	for _, branch := range p.Node().Items {
		if values = append(values, branch.Get("const")); branch.Get("const") == nil {
			return nil
		}
	}
	return values
}

// known lists the strings of an enumeration and the types of its values, as
// JSON; nothing if there are others than strings and null.
func known(p *compile.Part) (values []string, types string) {
	types = `"string"`
	for _, item := range listed(p) {
		switch item.Kind {
		case jsondoc.String:
			values = append(values, value.String(item.Text).Key())
		case jsondoc.Null:
			types = `["string", "null"]`
		default:
			return nil, ""
		}
	}
	return values, types
}

// opened writes the new schema's sub-schema with an open list in the place of
// what it says of the values, under its name.
func (c *cause) opened(values []string, types string) string {
	part := cmp.Or(c.other, c.Part)
	doc, at := part.Doc, part.Pointer()
	at = at[:strings.LastIndexByte(at, '/')]
	schema, _ := doc.Root.At(at)
	members := []string{`"type": ` + types}
	for _, m := range schema.Members {
		switch m.Name {
		case "type", "enum", "const", "x-extensible-enum", "default", part.Keyword:
		default:
			members = append(members, value.String(m.Name).Key()+": "+string(m.Value.Canonical()))
		}
	}
	members = append(members, `"x-extensible-enum": [`+strings.Join(values, ", ")+"]")
	text := "{" + strings.Join(members, ", ") + "}"
	parent := at[:max(0, strings.LastIndexByte(at, '/'))]
	if n, _ := doc.Root.At(parent); at != "" && n.Kind == jsondoc.Object {
		text = value.String(jsondoc.UnescapePointer(at[len(parent)+1:])).Key() + ": " + text
	}
	return text
}
