package jsonschema

import (
	"bytes"
	"cmp"
	"maps"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/rules"
	"github.com/evctl/evctl/internal/schema/jsonschema"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// uncompared reports the definitions that changed or went where no comparison leads.
func (cache *compileCache) uncompared(p *pairing, dirs []evctl.Direction, sem evctl.Semantics) (findings []evctl.Finding) {
	before, after := cache.entry(p.old).doc, cache.entry(p.new).doc
	if before == nil || after == nil {
		return nil
	}
	is := map[string]jsonschema.Definition{}
	for _, d := range jsonschema.AllDefinitions(after.Root) {
		is[d.Name] = d
	}
	had, sameFiles := map[string]bool{}, maps.EqualFunc(p.old.Refs, p.new.Refs, sameFile)
	throughFile := func(d jsonschema.Definition) bool { return !sameFiles && refersOutside(d.Node) }
	changed := slices.DeleteFunc(jsonschema.AllDefinitions(before.Root), func(d jsonschema.Definition) bool {
		had[d.Name] = true
		return is[d.Name].Node != nil && before.Source(d.Node) == after.Source(is[d.Name].Node) && !throughFile(d)
	})
	if len(changed) == 0 {
		return nil
	}
	old, oldErr := jsonschema.NewUsage(p.old, before, sem)
	new, err := jsonschema.NewUsage(p.new, after, sem)
	if cmp.Or(oldErr, err) != nil {
		return nil // the comparison reports it
	}
	appeared := map[string]int{} // by what they say
	for name, d := range is {
		if !had[name] {
			appeared[new.Says(d)]++
		}
	}
	for _, d := range changed {
		now, kept := is[d.Name]
		if old.Reaches(d) && (!kept || new.Reaches(now)) || kept && old.Says(d) == new.Says(now) && !throughFile(d) {
			continue
		}
		add := func(f evctl.Finding) {
			f.Path = cmp.Or(now.Pointer, d.Pointer)
			f.Position, f.Old = after.PositionOf(f.Path), &evctl.OldPosition{Position: before.PositionOf(d.Pointer), Path: d.Pointer}
			f.Position.File, f.Old.File = p.new.File, p.old.File
			findings = append(findings, f)
		}
		switch says := old.Says(d); {
		case kept && says == new.Says(now):
			add(ignoredDefinition(d, "may have changed through a file that it refers to"))
		case kept:
			add(ignoredDefinition(d, "changed"))
		case appeared[says] > 0:
			appeared[says]--
			add(ignoredDefinition(d, "was probably renamed"))
		case p.was.pointers[d.Name] == "":
			add(ignoredDefinition(d, "was removed"))
		default:
			for _, dir := range dirs {
				add(removedDefinition(d, dir))
			}
		}
	}
	return findings
}

func sameFile(a, b *evctl.Schema) bool { return bytes.Equal(a.Text, b.Text) }

// refersOutside reports whether a schema has a reference to another file.
func refersOutside(n *jsondoc.Node) bool {
	ref := n.TextOf("$ref")
	return ref != "" && ref[0] != '#' || slices.ContainsFunc(n.Items, refersOutside) ||
		slices.ContainsFunc(n.Members, func(m jsondoc.Member) bool { return refersOutside(m.Value) })
}

func ignoredDefinition(d jsonschema.Definition, change string) evctl.Finding {
	f := rules.IgnoredChange.At(evctl.Position{}, "definition %q %s, which is not compared: the top level does not lead to it", d.Name, change)
	f.Key, f.Remedy = rules.OtherEvent, "if the definition describes an event, give it a subject whose top level is a $ref to it"
	return f
}

func removedDefinition(d jsonschema.Definition, dir evctl.Direction) evctl.Finding {
	f := rules.MessageRemoved.At(evctl.Position{}, "definition %q was removed", d.Name)
	f.Key, f.Direction = rules.OtherEvent, dir
	f.Witness = &evctl.Witness{Error: "any event of " + d.Name + ": the new side has no definition to read it with"}
	f.Remedy = "keep the definition: the top level accepts every event, so each definition is a contract"
	return f
}
