package payloads

import (
	"cmp"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A Loss is a published type that no longer writes some names. Losses are found from shapes alone,
// so the language of the type does not matter.
type Loss struct {
	Fields      []LostField
	before, now publication
}

// A LostField is a name that only the former type has.
type LostField struct {
	Owner     string         // the base name of the struct that had the field
	Former    evctl.Position // of the field before the change
	at        place          // with the position of a renamed field, or else of the field around it
	steps     []step         // from the published type to the name
	isRenamed bool           // the field remains under another name
}

// A step leads to a member of an object, or to all elements of a collection.
type step struct {
	from codefacts.JSONKind // Struct, Array or Map
	name string             // of a member
}

// Payload returns the payload that publishes the type after the change.
func (l Loss) Payload() codefacts.Payload { return l.now.payload }

// A publication is one type in a payload: the body, or the content of a team's own envelope.
type publication struct {
	payload codefacts.Payload // with the shapes of the format
	format  evctl.Format
	isInner bool
}

// publications returns the known types that producers write.
func publications(all []codefacts.Payload) (found []publication) {
	for _, p := range all {
		if p.Consumer {
			continue
		}
		isAvro := p.AvroShapes != nil && !p.Declared // the schema tells the format of a declared type
		if p.Shapes != nil && !isAvro {
			found = append(found, publication{payload: p, format: evctl.JSON})
		}
		if hasTypedInner(p) && !p.EnvelopeOnly {
			found = append(found, publication{payload: p, format: evctl.JSON, isInner: true})
		}
		if p.AvroShapes != nil {
			p.Shapes, p.Shape, p.Member, p.Inner = p.AvroShapes, 0, "", nil
			found = append(found, publication{payload: p, format: evctl.Avro})
		}
	}
	return found
}

func hasTypedInner(p codefacts.Payload) bool {
	if p.Inner == nil || p.Inner.Shapes == nil {
		return false
	}
	_, kind := p.Inner.Resolve(p.Inner.Shape)
	return kind == codefacts.Struct
}

// typed returns the part of the payload that has the publication's shapes.
func (p publication) typed() codefacts.Payload {
	if p.isInner {
		return *p.payload.Inner
	}
	return p.payload
}

func (p publication) root() codefacts.Shape {
	root, _ := p.typed().Resolve(p.typed().Shape)
	return root
}

// hasTypeOf reports whether two publications have one named type, or unnamed types in one function.
func (p publication) hasTypeOf(other publication) bool {
	a, b := p.root(), other.root()
	if p.format != other.format || a.Type != b.Type {
		return false
	}
	if a.Type == "" {
		return p.isInner == other.isInner && p.payload.Function == other.payload.Function
	}
	return a.Name == b.Name // the instances of a generic type differ
}

// hasEventOf reports whether the code gives two publications the same event types and topics.
func (p publication) hasEventOf(other publication) bool {
	return slices.Equal(namesInCode(p.payload), namesInCode(other.payload))
}

// Losses compares the published types of the former and the current code.
func Losses(former, current []codefacts.Payload) (losses []Loss) {
	before, now := publications(former), publications(current)
	newTypes := filter(now, func(p publication) bool { return !slices.ContainsFunc(before, p.hasTypeOf) })
	for _, old := range before {
		successors := filter(now, old.hasTypeOf)
		if len(successors) == 0 {
			successors = filter(newTypes, old.mayBeRenamedTo)
		}
		if len(successors) == 0 {
			continue
		}
		successors = prefer(successors, old.hasEventOf)
		successors = prefer(successors, func(p publication) bool { return p.payload.Version == old.payload.Version })
		if loss := smallestLoss(old, successors); len(loss.Fields) > 0 {
			losses = append(losses, loss)
		}
	}
	return losses
}

// mayBeRenamedTo reports whether a new type takes the place of a type that is gone. Several events
// may share a topic, so without an event type half of the names must remain.
func (p publication) mayBeRenamedTo(next publication) bool {
	hasSameRole := p.format == next.format && p.isInner == next.isInner
	if !hasSameRole || !p.hasEventOf(next) {
		return false
	}
	names := fieldNames(p.root())
	kept := common(names, fieldNames(next.root()))
	return p.payload.Events != nil || 2*len(kept) >= len(names)
}

func smallestLoss(before publication, successors []publication) Loss {
	var losses []Loss
	for _, now := range successors {
		d := shapeDiff{before: before.typed(), now: now.typed()}
		if !before.isInner && hasTypedInner(before.payload) {
			d.skipped = before.payload.Member
		}
		d.compare(shapePair{d.before.Shape, d.now.Shape}, nil, place{})
		losses = append(losses, Loss{Fields: d.lost, before: before, now: now})
	}
	return slices.MinFunc(losses, func(a, b Loss) int { return len(a.Fields) - len(b.Fields) })
}

// A shapeDiff walks the former and the current shapes of a type in step.
type shapeDiff struct {
	before, now codefacts.Payload
	skipped     string // the member whose content is a publication of its own
	stack       []shapePair
	visits      int
	lost        []LostField
}

type shapePair struct{ before, now int }

// compare collects the lost names below a place. It stops where the kind of a value has changed.
func (d *shapeDiff) compare(pair shapePair, steps []step, at place) {
	before, formerKind := d.before.Resolve(pair.before)
	now, kind := d.now.Resolve(pair.now)
	d.visits++
	if kind != formerKind || d.visits > maxVisits || slices.Contains(d.stack, pair) {
		return
	}
	d.stack = append(d.stack, pair)
	switch kind {
	case codefacts.Struct:
		d.compareFields(before, now, steps, at)
	case codefacts.Array, codefacts.Map:
		at.path += "/*"
		d.compare(shapePair{before.Elem, now.Elem}, append(slices.Clip(steps), step{from: kind}), at)
	}
	d.stack = d.stack[:len(d.stack)-1]
}

func (d *shapeDiff) compareFields(before, now codefacts.Shape, steps []step, at place) {
	for _, old := range before.Fields {
		fieldSteps := append(slices.Clip(steps), step{codefacts.Struct, old.Name})
		field := place{now.Name, at.path + "/" + jsondoc.EscapePointer(old.Name), at.position}
		kept := slices.IndexFunc(now.Fields, func(f codefacts.Field) bool { return f.Name == old.Name })
		isSkipped := len(steps) == 0 && old.Name == d.skipped
		switch {
		case kept < 0:
			renamed := declaredAt(now, old.Go)
			field.position = cmp.Or(renamed, at.position)
			d.lost = append(d.lost, LostField{Owner: before.BaseName(), Former: old.Position, at: field, steps: fieldSteps, isRenamed: renamed.File != ""})
		case !isSkipped:
			field.position = cmp.Or(now.Fields[kept].Position, at.position)
			d.compare(shapePair{old.Shape, now.Fields[kept].Shape}, fieldSteps, field)
		}
	}
}

// declaredAt returns the position of the field that has a name in the source, or zero.
func declaredAt(s codefacts.Shape, sourceName string) evctl.Position {
	for _, f := range s.Fields {
		if f.Go == sourceName {
			return f.Position
		}
	}
	return evctl.Position{}
}

func fieldNames(s codefacts.Shape) (names []string) {
	for _, f := range s.Fields {
		names = append(names, f.Name)
	}
	return names
}

func common(a, b []string) []string {
	return filter(a, func(name string) bool { return slices.Contains(b, name) })
}

func filter[T any](all []T, keep func(T) bool) (kept []T) {
	for _, item := range all {
		if keep(item) {
			kept = append(kept, item)
		}
	}
	return kept
}

// prefer returns the items that pass a test, or all items if none does.
func prefer[T any](all []T, isBetter func(T) bool) []T {
	if better := filter(all, isBetter); len(better) > 0 {
		return better
	}
	return all
}
