// Package payloads compares the types that lint finds as the payloads of events with
// the events' schemas, and the fields that consumers decode with their contracts. It finds the names
// that a published type loses in a change, and writes the schemas of a type.
package payloads

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/schema/eventtype"
	"github.com/evctl/evctl/internal/schema/jsonschema"
	"github.com/evctl/evctl/internal/text/suggest"
	"github.com/evctl/evctl/lint/link"
	"github.com/evctl/evctl/lint/rules"
)

// A Checker compares payloads with the schemas of one registry.
type Checker struct {
	Types *eventtype.Index // finds the subject of an event type; may be nil

	registry  *sources.Catalog
	semantics evctl.Semantics
	views     map[*evctl.Schema]view
	hasJSON   *bool
	subjects  map[string][]string // by their names and by their topics
}

// New returns a checker.
func New(registry *sources.Catalog, semantics evctl.Semantics) *Checker {
	return &Checker{registry: registry, semantics: semantics, views: map[*evctl.Schema]view{}}
}

// A Result is what one payload shows.
type Result struct {
	Findings []evctl.Finding   // lint/undecided among them
	Proof    string            // set if there is no finding
	Reads    []Read            // of a consumer, sorted
	Payload  codefacts.Payload // with the event and the type of a message as the schemas tell them

	types *eventtype.Index
}

// IsAbout reports whether the payload has an event type or a subject.
func (r *Result) IsAbout(name string) bool {
	return slices.Contains(r.Payload.Events, r.types.Subject(name))
}

// Unchecked returns the result for a payload that cannot be compared.
func Unchecked(p codefacts.Payload, reason, remedy string) Result {
	r := Result{Payload: p}
	r.undecided(place{}, reason, remedy)
	return r
}

func unknown(p codefacts.Payload) Result {
	remedy := "name the event on the Go type: " + directive(p)
	if typed := cmp.Or(p.Inner, &p); typed.Shapes == nil {
		remedy += "; lint does not see the type here, so then file an exception"
	}
	if !isJVM(p) {
		return Unchecked(p, p.Unknown, remedy)
	}
	switch class := namedShape(p); {
	case p.Shapes == nil:
		remedy = "no class was found for the message; if it is JSON, let Jackson write it from a class"
	case class.Writes != codefacts.Struct: // no directive tells the JSON
		remedy = validateInstead
	default:
		remedy = "name the event on the class " + class.Name + ": " + directive(p)
	}
	return Unchecked(p, p.Unknown, remedy)
}

// IsAboutName reports whether a mismatch is a name that only the type or only the schema has.
func IsAboutName(f evctl.Finding) bool {
	kind, _, _ := strings.Cut(f.Key, " ")
	return kind == "name" || kind == "required"
}

const validateInstead = "validate the encoded event in a test and file an exception"

func isJVM(p codefacts.Payload) bool {
	return strings.HasSuffix(p.Position.File, ".java") || strings.HasSuffix(p.Position.File, ".kt")
}

// typeNoun returns what messages call the type of a payload.
func typeNoun(p codefacts.Payload) string {
	if isJVM(p) {
		return "class"
	}
	return "Go type"
}

// Check compares a producer's type with the version that its event names, and a consumer's with all versions.
func (c *Checker) Check(ctx context.Context, p codefacts.Payload) Result {
	if p.Message && !c.HasJSON(ctx) {
		return Result{Payload: p}
	} else if p.Message {
		if p.Events = c.eventsOf(p.Names); p.Events == nil && p.Unknown == "" {
			p.Events = c.namesakes(p)
		}
		if p.Events == nil && p.Unknown == "" {
			p.Unknown = "no constant event type or topic names one schema for the message"
			r := unknown(p)
			r.Findings[0].UnnamedType = eventType(p)
			return r
		}
	}
	if p.Unknown != "" {
		return unknown(p)
	}
	asWritten := p // with the event's name as the directive spells it
	p.Events = c.Types.Subjects(p.Events)
	r := Result{Payload: p, types: c.Types}
	var views []view
	for _, event := range p.Events {
		views = append(views, c.versions(ctx, &r, event)...)
	}
	if len(r.Findings) > 0 {
		return r
	}
	if p.Message {
		if p = c.described(p, views); p.Unknown != "" {
			return unknown(p)
		}
		r.Payload = p
	}
	w := compare(p, views)
	// No check of compatibility stops an update of an upstream subject, so a message must fit the newest version.
	isUpstream := c.registry.Upstream[p.Events[0]] != ""
	if !p.Consumer && p.Version == 0 && !p.Declared && (!p.Message || w.failed() && !isUpstream) {
		failures := 0
		for i := range views {
			if compare(p, views[:i+1]).failed() {
				failures++
			}
		}
		if 0 < failures && failures < len(views) {
			remedy := "make the version a constant, or name it on the Go type of a message: " + directive(p)
			if isJVM(p) {
				remedy = "name the version on the class: " + directive(p)
			}
			r.undecided(place{}, "the schema version is not a constant, and the payload's type fits only some versions of "+p.Events[0], remedy)
			return r
		}
	}
	followsNewest := p.Version == 0 && (p.Declared || isJVM(p))
	for _, m := range w.remarks {
		command := nextVersionCommand(asWritten, views[len(views)-1].schema)
		switch {
		case m.kind == undecided && isJVM(p):
			r.undecided(m.place, m.message, "use a concrete class with Jackson's own serializers, or "+validateInstead)
		case m.kind == undecided:
			r.undecided(m.place, m.message, "use a struct or a type with MarshalText and UnmarshalText, or "+validateInstead)
		case p.Consumer:
			r.add(rules.DecodedFieldMismatch, m.place, m.kind, m.message, `correct the field, or tag it json:"-" if no event fills it`)
		case isUpstream:
			r.add(rules.PayloadMismatch, m.place, m.kind, m.message, "make the "+typeNoun(p)+" fit the schema, or change the schema in "+c.nextFile(views[0].schema))
		case command != "" && m.kind == "name":
			r.add(rules.PayloadMismatch, m.place, m.kind, m.message, "give a renamed field its old JSON name; for a new field, write the next version: "+command)
		case command != "":
			r.add(rules.PayloadMismatch, m.place, m.kind, m.message, "restore the field, or write the next version, which may break consumers: "+command)
		case followsNewest && m.kind == "name":
			r.add(rules.PayloadMismatch, m.place, m.kind, m.message, c.newNameRemedy(views[len(views)-1].schema))
		case followsNewest:
			r.add(rules.PayloadMismatch, m.place, m.kind, m.message, "restore the field, or change the schema too; evctl check then says whom the change breaks")
		default:
			r.add(rules.PayloadMismatch, m.place, m.kind, m.message, "correct the "+typeNoun(p)+", or add a schema version that fits it and name that version")
		}
	}
	slices.SortStableFunc(w.reads, func(a, b Read) int { return cmp.Or(cmp.Compare(a.Event, b.Event), cmp.Compare(a.Path, b.Path)) })
	if r.Reads = slices.Compact(w.reads); !p.Consumer {
		r.Reads = nil
	}
	relation := "are those of"
	if !p.Consumer && w.isPartial {
		relation = "are some of those of"
	}
	if root, _ := p.Resolve(p.Shape); len(r.Findings) == 0 {
		r.Proof = fmt.Sprintf("the names and JSON types that %s %s %s %s", root.Name, w.verb(), relation, w.against)
	}
	return r
}

// nextVersionCommand returns the command that writes the version after newest from a payload's type.
// The result is "" unless a directive binds the type to that version, and the command can edit the file.
func nextVersionCommand(p codefacts.Payload, newest *evctl.Schema) string {
	if !p.Declared || p.Version > 0 || !isJSONFile(newest) {
		return ""
	}
	name := p.Function
	if strings.HasSuffix(name, "._") { // the directive of a generated type stands on a blank alias
		root, _ := p.Resolve(p.Shape)
		name = root.Type
	}
	return fmt.Sprintf("evctl registry new %s --from-type %s", p.Events[0], name)
}

// newNameRemedy is for a type that follows the newest schema, and writes a name that this schema lacks.
func (c *Checker) newNameRemedy(newest *evctl.Schema) string {
	return `give a renamed field its old JSON name; add a new field to "properties", and not to "required", in ` + c.nextFile(newest)
}

// nextFile says where the version after a schema is written.
func (c *Checker) nextFile(s *evctl.Schema) string {
	if place := c.registry.Upstream[s.Subject]; place != "" {
		return "its owner's repository and update " + place
	}
	if c.registry.InPlace(s.Subject) {
		return s.File
	}
	return "a copy of " + s.File + " with the next version number"
}

// compare walks a consumer's type with all views, and a producer's with the last.
func compare(p codefacts.Payload, views []view) *walk {
	w := &walk{Payload: p, against: strings.Join(p.Events, " or ")}
	if !p.Consumer || p.Version > 0 {
		views = views[len(views)-1:]
		w.against = fmt.Sprintf("%s@%d", w.against, views[0].schema.Version)
	}
	root, _ := p.Resolve(p.Shape)
	w.value(p.Shape, views, place{name: root.Name})
	return w
}

// versions returns the versions of an event that a payload may have, or adds a finding.
func (c *Checker) versions(ctx context.Context, r *Result, event string) (views []view) {
	p := r.Payload
	all, err := c.registry.Versions(ctx, event)
	if err != nil {
		r.undecided(place{}, fmt.Sprintf("the schemas of %s cannot be read: %v", event, err), "evctl check --all shows what is wrong with them")
		return nil
	}
	named := slices.DeleteFunc(slices.Clone(all), func(s *evctl.Schema) bool { return p.Version > 0 && s.Version != p.Version })
	if len(named) == 0 {
		message := fmt.Sprintf("the repository has no schema of %s%s", event, cmp.Or(c.Types.Advice(event), suggest.Hint(event, c.registry.Subjects())))
		if len(all) > 0 {
			message = fmt.Sprintf("%s has no version %d: its newest is %d", event, p.Version, all[len(all)-1].Version)
		}
		const remedy = "correct the name or the version, or add the schema; if another repository owns it, list a current bundle or submodule under upstream in evctl.yaml"
		switch {
		case len(all) > 0 && c.registry.InPlace(event): // its numbers depend on the history of this clone
			r.undecided(place{}, message, remedy)
		case p.Declared:
			r.add(rules.BadDirective, place{}, "schema", message, remedy)
		case len(all) > 0:
			r.add(rules.PayloadMismatch, place{}, "version", message, remedy)
		default:
			r.undecided(place{}, message, remedy)
		}
	}
	plural := "Go types"
	if isJVM(p) {
		plural = "classes"
	}
	for _, s := range named {
		v := c.view(s)
		switch {
		case s.Format != evctl.JSON:
			r.undecided(place{}, fmt.Sprintf("the schema of %s is %s, and %s are compared with JSON Schema only", event, s.Format, plural),
				"generate the "+typeNoun(p)+" from the schema, and file an exception")
			return nil
		case v.schema == nil:
			r.undecided(place{}, fmt.Sprintf("the schema %s@%d does not compile", event, s.Version), "evctl check --all shows what is wrong with it")
			return nil
		}
		views = append(views, v)
	}
	return views
}

// view returns the root of a schema, or the zero view unless the schema is a JSON Schema that compiles.
func (c *Checker) view(s *evctl.Schema) view {
	v, known := c.views[s]
	if !known && s.Format == evctl.JSON && len(jsonschema.BrokenRefs(s, c.semantics)) == 0 {
		if projection, err := jsonschema.NewProjection(s, c.semantics); err == nil {
			v = view{Projection: projection, schema: s, at: projection.Root()}
		}
	}
	c.views[s] = v
	return v
}

func directive(p codefacts.Payload) string {
	if p.Consumer {
		return "//evctl:event NAME consumer"
	}
	return "//evctl:event NAME@VERSION"
}

func (r *Result) add(rule evctl.Rule, at place, kind, message, remedy string) *evctl.Finding {
	p := r.Payload
	f := rule.At(cmp.Or(at.position, p.Position), "%s", message)
	f.Subject, f.Path, f.Remedy, f.Confidence = p.Function, at.path, remedy, link.High.String()
	if f.Key = kind; p.Unknown == "" {
		root, _ := p.Resolve(p.Shape)
		f.Subject, f.Key = cmp.Or(root.Type, p.Function), kind+" "+strings.Join(p.Events, " ")
	}
	if f.Position != p.Position {
		events := cmp.Or(strings.Join(p.Events, " or "), "an unnamed event")
		f.Related = []evctl.Related{{Position: p.Position, Message: "the payload of " + events}}
	}
	r.Findings, r.Proof = append(r.Findings, f), ""
	return &r.Findings[len(r.Findings)-1]
}

func (r *Result) undecided(at place, reason, remedy string) {
	f := r.add(rules.Undecided, at, at.path, "undecided: "+reason, remedy)
	f.Path = string(link.PayloadQuestion)
	addFormer(f, r.Payload.Chain)
}

// addFormer gives a finding the fingerprints that it would have in the other functions of its chain.
// These cover only the calls that the base branch has.
func addFormer(f *evctl.Finding, chain []string) {
	for _, function := range chain {
		if function == f.Subject {
			continue
		}
		former := evctl.Finding{Rule: f.Rule, Subject: function, Path: f.Path}
		f.Site = f.ID()
		f.FormerIDs = append(f.FormerIDs, former.ID(), codefacts.Spell(former))
		f.FormerSubjects = append(f.FormerSubjects, function)
	}
}
